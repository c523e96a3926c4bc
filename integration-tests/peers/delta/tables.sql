-- Spark runs these statements. It records the rows of each SELECT, and Nyala must give the same rows.
-- Lines that begin with "!" are steps of WriteDeltaTables.

create table types (Id int, b boolean, i8 tinyint, i16 smallint, i64 bigint, f float, d double,
  small decimal(5,2), big decimal(38,10), s string comment 'any text', v varchar(5), bin binary, day date,
  ts timestamp, ntz timestamp_ntz, a array<int>, m map<string,int>, r struct<X:int,y:array<struct<z:string>>>)
  using delta comment 'all types';
insert into types select /*+ coalesce(1) */ * from values
  (1, true, -128, 32767, 9223372036854775807, 0.1, 1e100, -999.99, 1234567890123456789012345678.0123456789, 'größe',
   'abc', x'4142', date '2024-02-29', timestamp '2024-03-31 01:30:00.123456', timestamp_ntz '2024-03-31 02:30:00.654321',
   array(1, null), map('k', 1), named_struct('X', 1, 'y', array(named_struct('z', 'deep')))),
  (2, false, 0, 0, 0, float('NaN'), -0.5, 0, 0, '', '', x'', date '1500-01-01', timestamp '1969-12-31 23:59:59.5',
   timestamp_ntz '1500-01-01 00:00:00', array(), map(), named_struct('X', null, 'y', null)),
  (3, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null);
alter table types add column later string;
select id, b, i8, i16, i64, f, d, small, big, s, v, cast(bin as string), day, ntz, later from types;
select id, cast(ts as timestamp), a, m, r from types;
select id, r.x, r.y[0].z from types where ts > '2024-03-31 01:30:00.123455';
select id from types where ntz >= '2024-03-31 02:30:00.654321';
select id from types where f > 1;
select id from types where big >= 1234567890123456789012345678.0123456789;
select id from types where later is null and day < '1600-01-01';

create table sales (id int, Region string, amount int, dt string, card string) using delta partitioned by (dt, Region);
insert into sales values (1, 'EU', 10, '2024-01-01', '1111'), (2, 'US', 20, '2024-01-01', '2222'),
  (3, 'a b/c=d%e+f:', 30, '2024-02-01', '3333'), (4, null, 40, '2024-02-02', null);
insert into sales values (5, 'EU', 50, '2024-03-01', '5555'), (6, 'US', 60, null, '6666');
delete from sales where id = 1;
select * from sales;
select count(*) from sales;
select region, count(*) from sales group by region;
select id from sales where region is null or dt is null;
select id from sales where month(dt) = 2 and amount > 30;
select id from sales where region <> 'EU' or amount = 50;
select id from sales where region not in ('EU', 'US');
select * from sales for system_version as of 1;
select * from sales for system_version as of 0;

create table keys (id int, i int, day date, ts timestamp, ntz timestamp_ntz, n decimal(7,2), b boolean, d double, f float)
  using delta partitioned by (i, day, ts, ntz, n, b, d, f);
insert into keys values
  (1, -5, date '2024-02-29', timestamp '2024-07-01 12:00:00.123456', timestamp_ntz '2024-07-01 12:00:00.5', 12.5, true, 1e10, 0.1),
  (2, null, null, null, null, null, null, null, null);
select id, i, day, cast(ts as timestamp), ntz, n, b, d, f from keys;
select id from keys where ts = '2024-07-01 12:00:00.123456' and n > 12.49 and b and day = '2024-02-29';

create table ranges (id bigint, s string, d double) using delta;
insert into ranges select /*+ coalesce(1) */ id, concat(repeat('a', 40), id), id from range(0, 10);
insert into ranges select /*+ coalesce(1) */ id, concat(repeat('b', 31), '😀', id), double('NaN') from range(10, 20);
insert into ranges select /*+ coalesce(1) */ id, null, null from range(20, 30);
select id from ranges where s = concat(repeat('a', 40), '9') or s > concat(repeat('b', 31), '😀18');
select count(*) from ranges where d > 100;
select count(*) from ranges where s is null;
select id from ranges where id in (9, 10, 40);

set parquet.block.row.count.limit=2000;
create table vectors (id bigint, s string) using delta tblproperties ('delta.enableDeletionVectors'='true');
insert into vectors select /*+ coalesce(1) */ id, concat('s', id % 7) from range(0, 5000);
reset parquet.block.row.count.limit;
delete from vectors where id % 10 = 3 or id between 1990 and 4010;
update vectors set s = 'changed' where id in (0, 4999);
select count(*), sum(id), min(id), max(id) from vectors;
select count(*) from vectors;
select * from vectors where id > 4990 or id < 5;
select * from vectors where id between 4005 and 4015;
select s, count(*) from vectors group by s;
select count(*), sum(id) from vectors for system_version as of 2;

create table mapped (id int, secret string, r struct<a:int,b:string>, l array<struct<c:int>>, p string) using delta
  partitioned by (p);
insert into mapped values (1, 'one', named_struct('a', 1, 'b', 'x'), array(named_struct('c', 1)), 'p1');
alter table mapped set tblproperties ('delta.columnMapping.mode'='name');
alter table mapped rename column secret to `hidden text`;
alter table mapped rename column p to part;
alter table mapped rename column r.a to renamed;
alter table mapped drop column r.b;
alter table mapped add columns (secret string, r.b string, l.element.d int);
insert into mapped values (2, 'two', named_struct('renamed', 2, 'b', 'y'), array(named_struct('c', 2, 'd', 3)), 'p2', 'new');
select * from mapped;
select id from mapped where secret is null and part = 'p1' and `hidden text` = 'one';
select r.b, r.renamed from mapped;
select * from mapped for system_version as of 1;

create table by_id (a int, b int, m map<string,struct<x:int>>, p int) using delta partitioned by (p)
  tblproperties ('delta.columnMapping.mode'='id', 'delta.enableDeletionVectors'='true',
    'delta.randomizeFilePrefixes'='true');
insert into by_id select /*+ coalesce(1) */ id, id * 100, map('k', named_struct('x', id)), 7 from range(1, 4);
alter table by_id drop column a;
alter table by_id rename column b to a;
alter table by_id rename column m.value.x to y;
delete from by_id where a = 200;
select * from by_id;
select m['k'].y from by_id where a > 100 and p = 7;

create table widened (i tinyint, f float, n int, k int, l bigint, d decimal(5,2), day date, r struct<x:smallint,f:float,day:date>,
  a array<int>, p int) using delta partitioned by (p) tblproperties ('delta.enableTypeWidening'='true',
    'delta.feature.timestampNtz'='supported');
insert into widened values (1, 0.1, 2147483647, 7, 9223372036854775807, 1.25, date '2024-02-29',
  named_struct('x', 1, 'f', 0.1, 'day', date '1500-01-01'), array(1), 1);
alter table widened alter column i type bigint;
alter table widened alter column f type double;
alter table widened alter column n type double;
alter table widened alter column k type decimal(12,2);
alter table widened alter column l type decimal(25,2);
alter table widened alter column d type decimal(22,4);
alter table widened alter column day type timestamp_ntz;
alter table widened alter column r.x type int;
alter table widened alter column r.f type double;
alter table widened alter column r.day type timestamp_ntz;
alter table widened alter column a.element type bigint;
alter table widened alter column p type bigint;
insert into widened values (5000000000, 0.1, 0.5, 0.25, 0.25, 1.2345, timestamp_ntz '2024-02-29 12:00:00',
  named_struct('x', 70000, 'f', 0.1, 'day', timestamp_ntz '2024-02-29 12:00:00'), array(5000000000), 5000000000);
select * from widened;
select i from widened where n > 1 and k = 7 and d = 1.25 and day = '2024-02-29 00:00:00' and l > 1;
select i from widened where i < 4000000000 and day < '2024-02-29 00:00:01' and d < 1.2501 and k > 6.99;

create table classic (id int) using delta tblproperties ('delta.checkpointInterval'='2');
insert into classic values (1);
insert into classic values (2);
insert into classic values (3);
delete from classic where id = 1;
insert into classic values (4);
! remove-commits classic 2;
select * from classic;
select * from classic for system_version as of 3;

set spark.databricks.delta.checkpoint.partSize=2;
create table multipart (id int, p int) using delta partitioned by (p) tblproperties ('delta.checkpointInterval'='1');
insert into multipart values (1, 1), (2, 2), (3, 3);
! remove-commits multipart 1;
select * from multipart where p > 1;

create table v2_json (id int, p int) using delta partitioned by (p) tblproperties ('delta.checkpointInterval'='1',
  'delta.checkpointPolicy'='v2');
insert into v2_json values (1, 1), (2, 2), (3, 3);
! remove-commits v2_json 1;
select * from v2_json;
reset spark.databricks.delta.checkpoint.partSize;

set spark.databricks.delta.checkpointV2.topLevelFileFormat=parquet;
create table v2_parquet (id int) using delta tblproperties ('delta.checkpointInterval'='2', 'delta.checkpointPolicy'='v2',
  'delta.enableDeletionVectors'='true', 'delta.checkpoint.writeStatsAsJson'='false',
  'delta.checkpoint.writeStatsAsStruct'='true');
insert into v2_parquet select /*+ coalesce(1) */ id from range(1, 4);
delete from v2_parquet where id = 2;
! remove-commits v2_parquet 2;
select * from v2_parquet where id > 1;

create table compacted (id int) using delta;
insert into compacted values (1);
insert into compacted values (2);
delete from compacted where id = 1;
insert into compacted values (3);
! compact-log compacted 1 3;
select * from compacted;

create table stamped (id int, note string default 'none') using delta cluster by (id)
  tblproperties ('delta.enableInCommitTimestamps'='true', 'delta.enableChangeDataFeed'='true',
    'delta.enableRowTracking'='true', 'delta.feature.allowColumnDefaults'='supported');
insert into stamped (id) values (1);
insert into stamped (id) values (2);
update stamped set note = 'changed' where id = 1;
select * from stamped;

create table padded (c char(4), p char(3)) using delta partitioned by (p);
insert into padded values ('ab', 'x');
select trim(c), trim(p) from padded where c = 'ab' and p = 'x';

create table variants (id int, v variant) using delta;
insert into variants select 1, parse_json('{"a": 1}');
select id from variants;

create table voids using delta as select 1 as id, null as nothing;
select * from voids;

create table cloned shallow clone classic;
