-- The texts of views whose rows SparkRecorder records: a query, or an expression over the table inputs of tables.sql.

i + 1
i - l
i * m
i / 2
i / 0
m / 3
m / i
l div 2
m div 1
i % 2
m % 2
d * m
-i
i & 5
i | 8
i ^ 1
~i
n + 1
1.5 * i
1e1 + i

i = n
l = '9007199254740992'
i > '6.5'
i = '7'
m = n
d > n
s < 'a'
b = 'true'
b = 1
i <=> null
i in (7, null)
n in (12, 13)
i in ('7')
i between -3 and 0
n > 1
n = 1

dt > '2020-01-01'
dt = day
dt > day
ts > day
ts > '2020-01-02'
ts > dt
dt + 1
dt - 1
dt + interval '1' day
dt + interval 1 month
dt - interval '1' year
ts + interval 1 month
ts - interval 2 hours
dt + interval '1' hour
cast(dt - date'2020-01-01' as string)
cast(ts - ts as string)
day + interval 1 day

s like 'H%'
s like '_a%'
s rlike 'l+o'
s regexp '^ '
not b
b and i > 0
b is true
b is not false
s || n
s || i
'a\tb\u00e9\%'
'it''s'
"double"

case when i > 0 then 'p' else 'n' end
case i when 7 then m else i end
case when b then i else n end
if(b, i, d)
coalesce(i, l, 0)
coalesce(n, 0)
coalesce(dt, day)
nvl(s, 'none')
nullif(i, 7)
ifnull(i, 0)
nvl2(i, 1, 2)
isnull(i)
isnotnull(i)

cast(n as int)
cast(n as bigint)
cast(n as double)
cast(n as decimal(5,1))
cast(n as boolean)
cast(s as boolean)
cast(i as boolean)
cast(b as int)
cast(b as string)
cast(d as int)
cast(d as string)
cast(d as decimal(5,2))
cast(m as string)
cast(m as int)
cast(l as int)
cast(l as float)
cast(i as string)
cast(s as varchar(2))
cast(s as char(20))
cast(s as binary)
cast(day as date)
cast(day as timestamp)
to_timestamp(day)
cast(dt as string)
cast(ts as string)
cast(ts as date)
cast(dt as timestamp)
cast(ts as bigint)
cast(ts as double)
cast(i as timestamp)
cast(xs as string)
int(n)
string(i)
date(day)
double(n)

abs(i)
abs(m)
ceil(d)
ceiling(m)
floor(m)
floor(d)
round(d)
round(m, 1)
round(i, -1)
round(d, 2)
bround(d)
sign(i)
sqrt(i)
cbrt(i)
exp(i)
ln(i)
log(i)
log(2, i)
log10(i)
log2(i)
pow(i, 2)
power(d, 0.5)
pmod(i, 4)
pmod(i, -4)
mod(i, 2)
negative(i)
positive(i)
sin(i)
cos(i)
round(tan(i), 9)
asin(d)
acos(d)
atan(i)
degrees(i)
radians(i)
pi()
e()
factorial(i)
bin(i)
hex(i)
hex(s)
unhex(n)
conv(i, 10, 2)
shiftleft(i, 2)
shiftright(i, 1)
shiftrightunsigned(i, 1)
greatest(i, 1)
greatest(i, null, id)
least(i, id)
hash(i)
width_bucket(i, 0, 10, 5)

length(s)
char_length(s)
character_length(s)
octet_length(s)
length(m)
upper(s)
lower(s)
ucase(s)
lcase(s)
initcap(s)
trim(s)
ltrim(s)
rtrim(s)
trim(both 'H' from s)
reverse(s)
concat(s, n)
concat(s, i)
concat(s, b)
concat(s, m)
concat(xs, xs)
concat_ws('-', s, n)
concat_ws('-', split(s, ','))
substr(s, 2)
substr(s, 0, 2)
substr(s, -3, 2)
substr(s, -10, 5)
substr(s, 2, -1)
substr(s, 20)
substring(s, i, 2)
substring(s from 2 for 3)
substring_index(s, ',', 2)
substring_index(s, ',', -1)
instr(s, 'l')
instr(s, '')
locate('l', s)
locate('l', s, 4)
locate('l', s, i)
lpad(s, 4, '*')
lpad(n, 5, '0')
rpad(s, 12, 'xy')
lpad(n, 5, '')
lpad(n, i, '0')
repeat(n, i)
space(i)
replace(s, 'l', 'L')
replace(s, '', 'L')
translate(s, 'lo', 'L')
split(s, ',')
split(s, '')
split(s, ',')[1]
ascii(s)
ascii('é')
chr(i + 64)
base64(cast(s as binary))
base64(cast(repeat(s, 9) as binary))
unbase64('YQ==')
md5(s)
sha1(s)
sha(s)
sha2(s, 256)
crc32(s)
levenshtein(s, n)
soundex(n)
find_in_set('b', s)
elt(id, s, n)
format_number(d, 2)
printf('%d', i)
left(s, 2)
right(s, 2)
encode(s, 'UTF-8')
decode(cast(s as binary), 'UTF-8')
str_to_map('a:1,b', ',', ':')
parse_url('http://h/p?q=1', 'QUERY', 'q')

regexp_replace(s, '(l+)', '<$1>')
regexp_replace(s, '\\s', '')
regexp_extract(s, '(\\w)(\\w)', 2)
regexp_extract(s, '(z)?l', 1)
regexp_extract(s, '(l+)')
get_json_object('{"a": {"b": [1, "x"]}}', '$.a.b[1]')
get_json_object('{"a": {"b": [1, "x"]}}', '$.a')
get_json_object('{"a": null}', '$.a')
get_json_object('{"a": 1.50}', '$.a')
get_json_object('{"a": [{"b": 1}]}', '$.a.b')
get_json_object('{"a": [{"b": 1}]}', '$.a[*].b')

year(dt)
month(day)
day(ts)
dayofmonth(dt)
dayofweek(dt)
dayofyear(dt)
weekofyear(dt)
quarter(dt)
hour(ts)
hour(day)
minute(ts)
second(ts)
extract(year from dt)
extract(week from dt)
extract(second from ts)
to_date(day)
to_date(ts)
to_date(day, 'yyyy-MM-dd')
date_add(dt, i)
date_add(day, 1)
date_sub(ts, 1)
datediff(dt, day)
datediff(ts, dt)
add_months(dt, 1)
add_months(day, 1)
last_day(dt)
last_day(day) > dt
next_day(dt, 'MO')
months_between(dt, ts)
months_between(dt, day)
trunc(dt, 'MM')
trunc(dt, 'year')
trunc(dt, 'quarter')
trunc(dt, 'week')
date_trunc('month', ts)
date_format(ts, 'yyyy-MM-dd HH:mm:ss.SSS')
date_format(day, 'yyyyMM')
date_format(dt, 'EEE MMM d yy')
date_format(dt, 'D Q')
unix_timestamp(ts)
unix_timestamp(dt)
unix_timestamp(day)
unix_timestamp(day, 'yyyy-MM-dd')
unix_timestamp('2020-02-30', 'yyyy-MM-dd')
to_unix_timestamp(ts)
from_unixtime(i)
from_unixtime(i, 'yyyyMMdd')
from_utc_timestamp(ts, 'Asia/Tokyo')
from_utc_timestamp(day, 'Asia/Tokyo')
to_utc_timestamp(ts, 'Europe/Paris')
current_date > dt
current_timestamp > ts
now() > ts

size(xs)
size(kv)
xs[0]
xs[5]
kv['a']
array(i, 1)
array(i, n)
map('k', i)
named_struct('a', i).a
struct(i, s).i
struct(i, s)
array_contains(xs, 1)
array_contains(xs, 2)
sort_array(xs)
map_keys(kv)
map_values(kv)
array_distinct(xs)
array_max(xs)
array_min(xs)
array_join(split(s, ','), '-')
array_union(xs, xs)
element_at(xs, 1)
current_database()

select count(*) + count(i) + count(distinct b) v from inputs
select sum(i) v from inputs
select sum(m) v from inputs
select sum(n) v from inputs
select avg(m) v from inputs
select avg(i) v from inputs
select max(s) v from inputs
select min(dt) v from inputs
select round(stddev(i) + std(i) + variance(i) + stddev_pop(i) + var_pop(i) + var_samp(i) + stddev_samp(i), 6) v from inputs
select stddev(i) v from inputs group by id
select round(corr(i, d) + covar_pop(i, id) + covar_samp(i, id), 6) v from inputs
select percentile(i, 0.25) v from inputs
select percentile_approx(d, 0.4) v from inputs
select approx_count_distinct(i) v from inputs
select sort_array(collect_list(i)) v from inputs
select sort_array(collect_set(b)) v from inputs
select grouping(b) v from inputs group by b with rollup
select grouping__id v from inputs group by b, i with cube
select count(*) v from inputs where id > 9 group by b with rollup
select b v from inputs group by 1
select i v from inputs order by 1 limit 2
select -i v from inputs order by i desc limit 1
select row_number() over (order by i) * 10 + id v from inputs
select rank() over (order by b) + dense_rank() over (order by b desc) + ntile(2) over (order by id) v from inputs
select percent_rank() over (order by b) + cume_dist() over (order by b) v from inputs
select lag(i, 1, 9) over (order by id) + lead(id) over (order by id) v from inputs
select first_value(i) over (order by i) v from inputs
select last_value(i, true) over (order by id) v from inputs
select sum(i) over (order by b) v from inputs
select sum(i) over (order by id rows between 1 preceding and current row) v from inputs
select x v from inputs lateral view outer explode(xs) e as x
select p v from inputs lateral view posexplode(xs) e as p, x
select explode(xs) v from inputs
select a v from inputs lateral view json_tuple('{"a": 1.50}', 'a') e as a
select i v from inputs union select id from inputs
select i v from inputs union all select n from inputs
select id v from inputs union select i from inputs intersect select 7
select id v from inputs except select i + 1 from inputs
select id v from inputs where i not in (select i from inputs where id < 3)
select a.id v from inputs a left semi join inputs b on a.id = b.i + 1
select a.id v from inputs a join inputs b on a.n = b.id
select id v from inputs a join inputs b using (id)
select id v from inputs tablesample (bucket 1 out of 1)
select (select max(i) from inputs) v

case n when 12 then 'twelve' else 'other' end
n between 1 and 12
n not in (12, 1)
dt in ('2020-02-29', '2020-1-31')
dt = '2020-1-31'
ts >= '2020-03'
date_trunc('year', ts)
date_trunc('DAY', day)
date_trunc('hour', ts)
to_date(day, 'yyyyMMdd')
unix_timestamp(ts, 'yyyyMMdd')
unix_timestamp(day, 'yyyy-MM')
substr(s, -20)
lpad(n, 5)
replace(s, 'l')
instr(s, n)
pmod(m, i)
get_json_object('[{"a": 1}]', '$.a')
get_json_object('{"a": {"b": [1]}}', '$.a.b')
regexp_like(s, 'l+')
add_months(dt, i)
cast(n as float)
trim(' H', s)
boolean(s)
date(day)
string(b)
sha2(s, 512)
round(n)
format_number(m, 1)
dt + i
select count_if(b) v from inputs
select mean(i) v from inputs
select sum(n) v from inputs group by id
select count(*) v from inputs group by b with rollup having max(i) > 3
select year(day) v from inputs group by year(day)
select substr(s, -3) v from inputs group by substr(s, -3) order by substr(s, -3) limit 2
select id v from inputs where n in (select i from inputs)
