-- The tables and views that SparkRecorder lets Spark create. A step continues on indented lines. Besides SQL there are:
--   file PATH [CHARSET]                    writes the following lines; <CR>, <SP>, <TAB>, <BOM> and <NONE> are replaced
--   stream TABLE FORMAT [PARTITION COLUMN]  streams the files in stream_input into a table, one batch for each file
-- Tables whose names end in _zoned are also read in the time zone of Paris. Nyala must refuse those named refused_*.

create temporary view flat as select * from values
  (1, 1Y, 2S, 3L, 1.5F, 2.5D, 12.34, 12345678901234567890.123, true, 'a,"b" \\ é', date'2020-02-29',
    timestamp'2020-07-01 10:20:30.123', 'x'),
  (2, -128Y, null, -9223372036854775808L, float('NaN'), double('-Infinity'), -0.01, null, false, '', date'1500-03-01',
    timestamp'1969-12-31 23:59:58', 'a b/c'),
  (3, null, null, null, null, null, null, null, null, null, null, null, null)
  t(Id, Tiny, Small, Big, Flo, Dbl, Amount, Wide, Flag, Txt, Dt, Ts, Part)
create temporary view nested as select *, x'00ff' Bin, array(Id, null) Xs, map('K', Txt) M,
  named_struct('Inner', Id, 'At', Ts, 'Ys', array(named_struct('Z', Dt))) S from flat
create temporary view local as select Id, Ts, cast(Ts as timestamp_ntz) Ntz, array(cast(Ts as timestamp_ntz)) Ntzs,
  named_struct('A', Ts, 'B', cast(Ts as timestamp_ntz)) Both, map('K', Ts) M from flat

-- Both layouts
create table parquet_all using parquet as select * from nested
create table orc_all using orc as select * from nested
create table json_all using json as select * from nested
create table csv_all using csv as select * from flat
create table parquet_zoned using parquet as select * from local
create table orc_local using orc location '@root/orc_local' as select * from local
create table json_zoned using json options (compression 'gzip') as select * from local
create table csv_zoned using csv options (compression 'bzip2', header 'true') as select Id, Ts, Ntz from local
set spark.sql.parquet.outputTimestampType=TIMESTAMP_MICROS
create table parquet_micros_zoned using parquet as select Id, Ts from flat
reset spark.sql.parquet.outputTimestampType
set spark.sql.parquet.writeLegacyFormat=true
set spark.sql.parquet.datetimeRebaseModeInWrite=LEGACY
set spark.sql.parquet.int96RebaseModeInWrite=LEGACY
create table parquet_legacy using parquet as select *, timestamp'1000-01-01 01:02:03' Old from nested
reset spark.sql.parquet.writeLegacyFormat
reset spark.sql.parquet.datetimeRebaseModeInWrite
reset spark.sql.parquet.int96RebaseModeInWrite
create table csv_chars (C char(4), V varchar(3), N int comment 'a number') using csv
insert into csv_chars values ('abcd', 'xy', 1)
create table json_renamed_before using json location '@root/json_renamed' as select Id from flat
alter table json_renamed_before rename to json_renamed
create table orc_written using orc location '@root/orc_reordered' as select Id, Txt, S from nested
create table orc_reordered (s struct<At:timestamp, Inner:int>, txt string, Missing int, ID int) using orc
  location '@root/orc_reordered'
drop table orc_written

-- Partitions and buckets
create table parquet_parts using parquet partitioned by (Part, Dt) as select Id, Part, Dt from flat
create table csv_parts using csv partitioned by (Part) location '@root/csv_parts' as select Id, Txt, Part from flat
file elsewhere/1.csv
  9,moved
alter table csv_parts add partition (Part = 'moved') location '@root/elsewhere'
file csv_parts/Part=unregistered/1.csv
  8,not in the catalog
file csv_parts/Part=x/deeper/1.csv
  7,in a subdirectory
file csv_parts/Part=x/1.csv._COPYING_
  6,unfinished
set spark.sql.hive.manageFilesourcePartitions=false
create table parquet_found using parquet partitioned by (Part, Dt) as select Id, Part, Dt from flat
create table json_found using json partitioned by (Flag, Amount, Ts) as select Id, Flag, Amount, Ts from flat
reset spark.sql.hive.manageFilesourcePartitions
create table parquet_buckets using parquet clustered by (Id) sorted by (Id) into 4 buckets as select Id, Txt from flat
create table csv_buckets using csv clustered by (Id) into 4 buckets as select Id, Txt from flat

-- Default values
create table parquet_defaults (Id int) using parquet
insert into parquet_defaults values (1)
alter table parquet_defaults add columns (N bigint default 42, S string default 'it\'s \\', D date default date'2020-01-02',
  T timestamp default timestamp'2020-01-02 03:04:05', M decimal(5,2) default -1.5, F float default 1.5,
  W double default 2e10, B boolean default true, Z int default null, Y tinyint default 1 + 2)
insert into parquet_defaults (Id, N, S) values (2, null, 'given')
create table orc_defaults (Id int) using orc
insert into orc_defaults values (1)
alter table orc_defaults add columns (N int default 42)
insert into orc_defaults values (2, null)
alter table orc_defaults alter column N set default 43
file csv_defaults/1.csv
  1
  2,
  3,bad
  4,5
create table csv_defaults (Id int, N int default 42) using csv location '@root/csv_defaults'
file json_defaults/1.json
  {"Id": 1}
  {"Id": 2, "N": null}
  {"Id": 3, "N": "bad"}
  {"Id": "bad"}
  bad
create table json_defaults (Id int, N int default 42) using json location '@root/json_defaults'
create table refused_default (Id int, Xs array<int> default array(1)) using parquet

-- Streams
file stream_input/1.csv
  1,a
file stream_input/2.csv
  2,a
  3,b c
file stream_input/3.csv
  4,
set spark.sql.streaming.fileSink.log.compactInterval=2
stream json_stream json
stream parquet_stream parquet Part
file warehouse/json_stream/part-uncommitted.json
  {"id": 99}
file warehouse/parquet_stream/Part=a/part-uncommitted.parquet
  half a file

-- CSV
file csv_odd/1.csv
  <BOM>1,plain,1.5
  <NONE>
  <SP><SP>
  2,"quoted, with \"escape\"",2
  3,"doubled ""quotes"" here",3
  4,un"quoted,4
  5,"open,5
  6,"closed"trailing,6
  7,,
  8,"",""
  9
  10,more,1,2
  <SP>11, spaced ,<SP>1.0<SP>
  x,bad,y
  #12,comment,1<CR>
  +13,NA,"1,234.565"
  14.0,back\slash,1e2
  2147483648,"\\",123456789
  15, "late quote",.5
create table csv_odd (N int, S string, D decimal(6,2)) using csv location '@root/csv_odd'
create table csv_dropping (N int, S string, D decimal(6,2)) using csv options (mode 'dropMalformed') location '@root/csv_odd'
create table csv_failing (N int, S string, D decimal(6,2)) using csv options (mode 'FAILFAST') location '@root/csv_odd'
create table csv_corrupt (N int, _corrupt_record string, S string, D decimal(6,2)) using csv location '@root/csv_odd'
create table csv_options (N int, S string, D string) using csv options (path '@root/csv_odd', HEADER 'true', comment '#',
  nullValue 'NA', emptyValue 'EMPTY', escape '"', ignoreLeadingWhiteSpace 'true', ignoreTrailingWhiteSpace 'true')
create table csv_unquoted (N int, S string, D string) using csv options (path '@root/csv_odd', quote '', nullValue 'NA')
create table csv_skipping (N int, S string, D string) using csv
  options (path '@root/csv_odd', unescapedQuoteHandling 'skip_value')
file csv_lines/1.csv ISO-8859-1
  n;s<CR>
  1;'two<CR>
  lines'<CR>
  <CR>
  2;é<CR>
create table csv_lines (N int, S string) using csv
  options (path '@root/csv_lines', multiLine 'true', header 'true', sep ';', quote "'", encoding 'ISO-8859-1')
create table csv_latin (N string, S string) using csv options (path '@root/csv_lines', delimiter ';', charset 'ISO-8859-1')
file csv_utf16/1.csv UTF-16
  1<TAB>é
create table csv_utf16 (N int, S string) using csv options (path '@root/csv_utf16', multiLine 'true', sep '\\t', encoding 'UTF-16')
file csv_separators/1.csv
  1||a|b~2||"c||d"~3||e
create table csv_separators (N int, S string) using csv options (path '@root/csv_separators', sep '||', lineSep '~')
file csv_values/1.csv
  TRUE,127,NaN,Inf,ab
  false,128,-Inf,1d,é
  1,-0,Infinity, 1 ,
  yes,٣,nan,0x1p3,""
create table csv_values (B boolean, T tinyint, F float, D double, X binary) using csv location '@root/csv_values'
file csv_times/1.csv
  2020-01-02,2020-01-02,2020-01-02
  2020-1-2,2020-1-2 3:4:5,2020-1-2 3:4:5
  2020,2020,2020
  2020-03,2020-03-04T05,2020-03-04T05
  2020-01-02 03:04:05,2020-01-02 03:04:05.1234567,2020-01-02 03:04:05.1234567
  2020-01-02T03,2020-01-02T03:04:05Z,2020-01-02T03:04:05Z
  2020-02-30,2020-01-02T03:04:05+05:30,2020-01-02 03:04
  <SP>2020-01-02 ,2020-07-02 03:04:05 America/New_York,2020-02-30
  20200102,2020-01-02 03:04:05-0800,1577934245
  02/01/2020,02/01/2020 03:04 PM,02.01.2020 03:04:05.12
  2/1/2020,2020-03-29 02:30:00,02.01.2020 03:04:05.123
  2020-01-02x,2020-01-02 24:00:00,2020-01-02 03:04:05.
  +12020-01-02,2020-01-02T03:04:05GMT+01:00,2020-01-02 03:04:05+1
create table csv_times_zoned (D date, T timestamp, L timestamp_ntz) using csv location '@root/csv_times'
create table csv_formats_zoned (D date, T timestamp, L timestamp_ntz) using csv options (path '@root/csv_times',
  dateFormat 'dd/MM/yyyy', timestampFormat 'dd/MM/yyyy hh:mm a', timestampNTZFormat 'dd.MM.yyyy HH:mm:ss.SSS', timeZone 'Asia/Tokyo')
create table csv_fallback (D date, T timestamp, L string) using csv options (path '@root/csv_times',
  dateFormat 'yyyyMMdd', timestampFormat "yyyy-MM-dd'T'HH:mm:ssXXX", enableDateTimeParsingFallback 'true')
create table refused_locale (N int) using csv options (path '@root/csv_odd', locale 'de-DE')
create table refused_glob (N int) using csv options (path '@root/csv_odd', pathGlobFilter '*.txt')

-- JSON
file json_odd/1.json
  <BOM>{"N": 1, "S": "plain", "Xs": [1, null], "O": {"A": 1, "B": "b"}, "M": {"k": 1}}
  <NONE>
  {"n": 2, "s": "other case"}
  {"N": "3", "S": 3.50, "Xs": 3, "O": 3, "M": 3}
  {"N": 4.0, "S": {"a": [1,  2.50, "é"]}, "Xs": [1, "x", 3], "O": {"A": "x", "B": true}, "M": {"k": "x", "l": 2}}
  {"N": 5, "S": "cut
  {"N": 6, "S": "no end"
  [{"N": 7}, {"N": "x", "S": "second"}]
  []
  [1]
  8
  null
  {"N": 9} {"N": 10}
  {'N': 11, 'S': 'single'}
  {N: 12}
  {"N": 013}
  {"N": 14, /* comment */ "S": "\q"}
  {"N": 15, "N": 16, "Unknown": {"N": 17}}
  {"N": 2147483648, "S": "", "O": "", "Xs": [], "M": {}}
  {"N": 18, "S": "tab<TAB>"}
  {"N": 19, "Xs": [[1], 2], "O": [{"A": 1}], "S": "after"}
  {"N": 20, "Unknown": [1,, "S": "x"}
  {}
create table json_odd (N int, S string, Xs array<int>, O struct<A:int, B:string>, M map<string,int>) using json
  location '@root/json_odd'
create table json_dropping (N int, S string, Xs array<int>) using json options (path '@root/json_odd', mode 'DROPMALFORMED')
create table json_failing (N int) using json options (path '@root/json_odd', mode 'FAILFAST')
create table json_corrupt (N int, Bad string) using json options (path '@root/json_odd', columnNameOfCorruptRecord 'Bad')
create table json_lenient (N int, S string) using json options (path '@root/json_odd', allowComments 'true',
  allowUnquotedFieldNames 'true', allowSingleQuotes 'false', allowNumericLeadingZeros 'true',
  allowBackslashEscapingAnyCharacter 'true', allowUnquotedControlChars 'true')
file json_values/1.json
  {"B": true, "Y": 127, "F": 1, "W": NaN, "M": 1.005, "X": "AP8=", "D": "2020-1-2", "T": 1577934245, "L": "2020-01-02T03:04:05"}
  {"B": "true", "Y": 200, "F": "NaN", "W": "-INF", "M": "1,234.5", "X": "?", "D": "18263", "T": "2020-01-02", "L": 1}
  {"B": 1, "Y": 300, "F": "1.5", "W": "+Infinity", "M": 123456, "X": "", "D": 18263, "T": 1.5, "L": "2020-01-02T03:04:05Z"}
  {"B": "", "Y": -128, "F": 1e50, "W": "", "M": "", "D": "20200102", "T": "02/01/2020 03"}
create table json_values (B boolean, Y tinyint, F float, W double, M decimal(6,2), X binary, D date, T timestamp,
  L timestamp_ntz) using json location '@root/json_values'
create table json_formats (D date, T timestamp) using json
  options (path '@root/json_values', dateFormat 'yyyyMMdd', timestampFormat 'dd/MM/yyyy HH')
file json_whole/1.json UTF-16LE
  [{"N": 1,
    "S": {"a":  1.50}},
   {"N": 2, "S": "é"}]
file json_whole/2.json UTF-16LE
  {"N": 3}
  {"N": 4}
file json_whole/3.json UTF-16LE
  [{"N": 5}, {"N":
create table json_whole (N int, S string) using json options (path '@root/json_whole', multiLine 'true', encoding 'UTF-16LE')
file json_pretty/1.json
  {"N": 1,
   "S": {"a":  1.50}}
file json_pretty/below/2.json
  {"N": 2}
create table json_pretty (N int, S string) using json options (path '@root/json_pretty', multiLine 'true')
create table json_recursive (N int) using json options (path '@root/json_pretty', multiLine 'true', recursiveFileLookup 'true')

create table refused_text (Line string) using text location '@root/csv_odd'
create table refused_collation (S string collate utf8_lcase) using parquet

-- Views, and the inputs of expressions.sql
create view view_star as select * from csv_parts where Part <> 'moved'
create view view_named (A, B) as select Id, upper(Txt) U from spark_catalog.default.json_all
create view view_local as select Id, Ntz from parquet_zoned
create view view_grouped as select Part, count(*) N, sum(Id) / 2 Half from parquet_parts group by Part
create view view_of_view as select A + 1 C from view_named order by B limit 2
set spark.sql.caseSensitive=true
create view refused_view as select Id from csv_all
reset spark.sql.caseSensitive
create table inputs using parquet as select * from values
  (1, 7, 9007199254740993L, 2.5D, 1.50, 'Hello wörld', '12', '2020-01-31', date'2020-02-29', timestamp'2020-01-02 03:04:05.678', true, array(3, 1), map('a', 1)),
  (2, -3, -5L, -0.125D, -2.25, ' a,b,,c ', ' 1.5 ', '2019-02-28 23:59:59', date'2019-12-30', timestamp'1969-12-31 23:59:59', false, array(null, 2), map('b', null)),
  (3, 0, 0L, 1e10D, 0.00, '', 'x', 'junk', date'2021-01-03', timestamp'2021-06-30 00:00:00', true, array(), map()),
  (5, 1, 1L, 0.5D, 9.99, '1e2', '1e2', '2020-03', date'2020-01-31', timestamp'2020-03-31 12:00:00', false, array(1), map('a', 2)),
  (6, 12, 12L, 1.5D, 0.05, ' Yes', '012', ' 2020-1-5 ', date'2019-02-28', timestamp'2020-02-29 00:00:00', true, array(2, 2), map('a', 3)),
  (7, 2, 2L, -2.5D, -0.05, 'o''neil-x', '3000000000', '2020-02-30 00:00:00', date'1900-01-01', timestamp'1900-01-01 00:00:00', true, array(1), map('a', 4)),
  (8, 3, 3L, 3.5D, 3.00, '0', '-.5', '2020-01-02T03:04:05Z', date'2020-12-31', timestamp'2020-12-31 23:59:59', false, array(1), map('a', 5)),
  (9, 4, 4L, 4.5D, 4.00, 'É', '', '20200102', date'2024-02-29', timestamp'2024-02-29 01:00:00', false, array(1), map('a', 6)),
  (4, null, null, null, null, null, null, null, null, null, null, null, null)
  t(id, i, l, d, m, s, n, day, dt, ts, b, xs, kv)
