-- files: duckdb
CREATE MACRO dice(i, salt, sides) AS (hash(i * 64 + salt) % sides::UBIGINT)::BIGINT;
CREATE MACRO skewed(i, salt, sides) AS floor(sides * pow(dice(i, salt, 1000000007) / 1000000007, 3))::BIGINT;
CREATE MACRO pick(i, salt, choices) AS choices[1 + skewed(i, salt, len(choices))];
CREATE MACRO word(i, salt) AS pick(i, salt, ['shoes', 'lamp', 'garden', 'winter', 'coffee', 'bücher', 'café', 'ноутбук',
  'camera', '手机', 'bike', 'größe', 'phone', '時計', 'kitchen', 'niño', 'Sale', 'GIFT', 'tent', 'desk']);
CREATE VIEW drawn AS
SELECT i, TIMESTAMP '2026-03-01' + to_milliseconds(i * 2592000000 // (2000000 * ${scale})::BIGINT) AS t,
  CASE WHEN dice(i, 1, 100) >= 3 THEN skewed(i, 2, 200000 * ${scale}) END AS user_id,
  pick(i, 3, ['view', 'click', 'search', 'scroll', 'cart', 'login', 'purchase', 'error']) AS event_type,
  pick(i, 4, ['US', 'DE', 'CN', 'BR', 'IN', 'JP', 'FR', 'RU', 'ES', NULL]) AS country,
  list_transform(range(dice(i, 5, 6)), lambda n: 'tag' || skewed(i * 7 + n, 6, 500)) AS tags,
  skewed(i, 7, 50000) AS item
FROM range((2000000 * ${scale})::BIGINT) r(i);
CREATE VIEW generated AS
SELECT i - (dice(i, 8, 10) = 0)::INT * dice(i, 9, 500) AS event_id, user_id,
  md5(concat(user_id, '/', date_trunc('day', t))) AS session_id,
  CASE WHEN dice(i, 10, 1000) = 0 THEN 'unknown' ELSE strftime(t, '%Y-%m-%d %H:%M:%S') END AS event_time,
  strftime(t, '%d/%b/%Y:%H:%M:%S +0000') AS log_time, epoch_ms(t) AS millis, strftime(t, '%Y%m%d') AS dt,
  country, event_type, pick(i, 11, [200, 200, 200, 304, 302, 404, 500]) AS status,
  skewed(i, 12, 500000) AS bytes, skewed(i, 13, 3000000) / 1000 AS latency,
  CASE dice(i, 14, 50) WHEN 0 THEN 'n/a' WHEN 1 THEN NULL
    ELSE concat(skewed(i, 15, 900), '.', 10 + dice(i, 16, 90)) END AS amount,
  concat_ws('.', 10 + skewed(i, 17, 200), dice(i, 18, 256), skewed(i, 19, 16), dice(i, 20, 256)) AS ip,
  concat(pick(i, 21, ['https://www.', 'https://m.', 'http://']), 'shop', skewed(i, 22, 300), '.example/',
    pick(i, 23, ['product', 'search', 'category', 'cart', 'help']), '/', word(i, 24), '/', item,
    '?utm_source=', pick(i, 25, ['mail', 'ads', 'social', 'partner']), '&page=', skewed(i, 26, 40),
    CASE WHEN dice(i, 27, 3) = 0 THEN '&ref=' || md5(i::VARCHAR)[1:12] END) AS url,
  CASE WHEN dice(i, 28, 4) > 0 THEN concat('https://site', skewed(i, 29, 5000), '.example/', word(i, 30)) END AS referrer,
  concat(pick(i, 31, ['Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/',
    'Mozilla/5.0 (iPhone; CPU iPhone OS 17_4 like Mac OS X) AppleWebKit/605.1.15 Mobile Safari/',
    'Mozilla/5.0 (Linux; Android 14; Pixel 8) AppleWebKit/537.36 (KHTML, like Gecko) Mobile Chrome/',
    'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/',
    'Mozilla/5.0 (compatible; ExampleBot; +https://bot.example/about) Crawler/', 'curl/']),
    100 + skewed(i, 32, 40), '.0.', skewed(i, 33, 6000), '.', dice(i, 34, 100)) AS user_agent,
  CASE WHEN dice(i, 35, 500) = 0 THEN '{"action":"' || event_type ELSE to_json({action: event_type,
    item: {id: item, name: word(i, 36) || ' "' || word(i, 37) || '"', price: skewed(i, 38, 50000) / 100},
    quantity: 1 + skewed(i, 39, 5), tags: tags, trace: md5((-i)::VARCHAR),
    device: {os: pick(i, 40, ['android', 'ios', 'windows', 'linux']), version: '1.' || skewed(i, 41, 30)},
    coupon: CASE WHEN dice(i, 42, 5) = 0 THEN 'C' || dice(i, 43, 100) END})::VARCHAR END AS payload,
  CASE WHEN dice(i, 44, 3) = 0 THEN concat(' ', word(i, 45), ' ', word(i, 46), '  ', word(i, 47), ' ') END AS phrase,
  array_to_string(tags, ',') AS tag_list, tags,
  MAP {'plan': pick(i, 48, ['free', 'plus', 'team']), 'test': 'v' || dice(i, 49, 12), 'lang': lower(country)} AS attributes
FROM drawn;
COPY generated TO '${files}/events' (FORMAT parquet, COMPRESSION snappy, ROW_GROUPS_PER_FILE 4);
CREATE VIEW half AS FROM '${files}/events/*.parquet' WHERE dice(millis, 56, 2) = 0;
COPY (SELECT event_id, user_id, event_time, country, event_type, bytes, url, phrase, tags FROM half)
TO '${files}/events_json' (FORMAT json, PER_THREAD_OUTPUT);
CREATE VIEW flat AS SELECT event_id, user_id, event_time, country, event_type, bytes, url, user_agent, phrase FROM half;
COPY flat TO '${files}/events_csv' (FORMAT csv, HEADER false, FORCE_QUOTE *, PER_THREAD_OUTPUT);
COPY flat TO '${files}/events_tsv' (FORMAT csv, HEADER false, DELIMITER '\t', QUOTE '', NULLSTR '\N', PER_THREAD_OUTPUT);
COPY flat TO '${files}/events_gzip' (FORMAT csv, HEADER false, DELIMITER '\t', QUOTE '', NULLSTR '\N',
  COMPRESSION gzip, FILE_EXTENSION 'gz', PER_THREAD_OUTPUT);
COPY (SELECT concat(ip, ' - - [', log_time, '] "GET ', url, ' HTTP/1.1" ', status, ' ', bytes, ' "', user_agent, '"') FROM half)
TO '${files}/access_log' (FORMAT csv, HEADER false, DELIMITER '\t', QUOTE '', PER_THREAD_OUTPUT);
CREATE VIEW people AS
SELECT i AS user_id, concat(word(i, 50), ' ', word(i, 51)) AS name, concat('u', i, '@mail', skewed(i, 52, 50), '.example') AS email,
  pick(i, 53, ['new', 'active', 'loyal', 'lapsed']) AS segment, dice(i, 54, 1000) AS score
FROM range((220000 * ${scale})::BIGINT) r(i);
COPY (FROM people WHERE user_id < 200000 * ${scale}) TO '${files}/users' (FORMAT parquet, PER_THREAD_OUTPUT);
COPY (SELECT * REPLACE (score + 7 AS score) FROM people WHERE dice(user_id, 55, 4) = 0)
TO '${files}/user_changes' (FORMAT parquet, PER_THREAD_OUTPUT)
-- tables
CREATE EXTERNAL TABLE events (event_id BIGINT, user_id BIGINT, session_id STRING, event_time STRING, log_time STRING,
  millis BIGINT, dt STRING, country STRING, event_type STRING, status INT, bytes BIGINT, latency DOUBLE, amount STRING,
  ip STRING, url STRING, referrer STRING, user_agent STRING, payload STRING, phrase STRING, tag_list STRING,
  tags ARRAY<STRING>, attributes MAP<STRING, STRING>) STORED AS PARQUET LOCATION '${files}/events';
CREATE EXTERNAL TABLE events_json (event_id BIGINT, user_id BIGINT, event_time STRING, country STRING, event_type STRING,
  bytes BIGINT, url STRING, phrase STRING, tags ARRAY<STRING>)
ROW FORMAT SERDE 'org.apache.hive.hcatalog.data.JsonSerDe' STORED AS TEXTFILE LOCATION '${files}/events_json';
CREATE EXTERNAL TABLE events_csv (event_id STRING, user_id STRING, event_time STRING, country STRING, event_type STRING,
  bytes STRING, url STRING, user_agent STRING, phrase STRING)
ROW FORMAT SERDE 'org.apache.hadoop.hive.serde2.OpenCSVSerde' STORED AS TEXTFILE LOCATION '${files}/events_csv';
CREATE EXTERNAL TABLE events_tsv (event_id BIGINT, user_id BIGINT, event_time STRING, country STRING, event_type STRING,
  bytes BIGINT, url STRING, user_agent STRING, phrase STRING)
ROW FORMAT DELIMITED FIELDS TERMINATED BY '\t' STORED AS TEXTFILE LOCATION '${files}/events_tsv';
CREATE EXTERNAL TABLE events_gzip (event_id BIGINT, user_id BIGINT, event_time STRING, country STRING, event_type STRING,
  bytes BIGINT, url STRING, user_agent STRING, phrase STRING)
ROW FORMAT DELIMITED FIELDS TERMINATED BY '\t' STORED AS TEXTFILE LOCATION '${files}/events_gzip';
CREATE EXTERNAL TABLE access_log (line STRING) STORED AS TEXTFILE LOCATION '${files}/access_log';
CREATE EXTERNAL TABLE users (user_id BIGINT, name STRING, email STRING, segment STRING, score BIGINT)
STORED AS PARQUET LOCATION '${files}/users';
CREATE EXTERNAL TABLE user_changes (user_id BIGINT, name STRING, email STRING, segment STRING, score BIGINT)
STORED AS PARQUET LOCATION '${files}/user_changes';
CREATE TABLE daily (user_id BIGINT, session_id STRING, action STRING, item BIGINT, host STRING, bytes BIGINT)
PARTITIONED BY (dt STRING) STORED AS PARQUET
-- tables: duckdb
CREATE VIEW events AS FROM '${files}/events/*.parquet';
CREATE VIEW events_json AS FROM read_ndjson('${files}/events_json/*', columns = {event_id: 'BIGINT', user_id: 'BIGINT',
  event_time: 'VARCHAR', country: 'VARCHAR', event_type: 'VARCHAR', bytes: 'BIGINT', url: 'VARCHAR', phrase: 'VARCHAR',
  tags: 'VARCHAR[]'});
CREATE MACRO read_flat(files, separator, quoting, missing, numbers) AS TABLE
FROM read_csv(files, auto_detect = false, header = false, delim = separator, quote = quoting, nullstr = missing,
  columns = {event_id: numbers, user_id: numbers, event_time: 'VARCHAR', country: 'VARCHAR', event_type: 'VARCHAR',
    bytes: numbers, url: 'VARCHAR', user_agent: 'VARCHAR', phrase: 'VARCHAR'});
CREATE VIEW events_csv AS FROM read_flat('${files}/events_csv/*', ',', '"', '\N', 'VARCHAR');
CREATE VIEW events_tsv AS FROM read_flat('${files}/events_tsv/*', '\t', '', '\N', 'BIGINT');
CREATE VIEW events_gzip AS FROM read_flat('${files}/events_gzip/*', '\t', '', '\N', 'BIGINT');
CREATE VIEW access_log AS FROM read_csv('${files}/access_log/*', auto_detect = false, header = false, delim = '\t',
  quote = '', columns = {line: 'VARCHAR'});
CREATE VIEW users AS FROM '${files}/users/*.parquet';
CREATE VIEW user_changes AS FROM '${files}/user_changes/*.parquet';
CREATE MACRO get_json_object(text, path) AS CASE WHEN ends_with(text, '}') THEN json_extract_string(text, path) END
-- json_paths
SELECT get_json_object(payload, '$.action'), get_json_object(payload, '$.device.os'), count(*),
  sum(CAST(get_json_object(payload, '$.quantity') AS INT)), max(CAST(get_json_object(payload, '$.item.price') AS DOUBLE)),
  count(get_json_object(payload, '$.coupon'))
FROM events GROUP BY get_json_object(payload, '$.action'), get_json_object(payload, '$.device.os')
-- json_paths: duckdb
SELECT p[1], p[2], count(*), sum(p[3]::INT), max(p[4]::DOUBLE), count(p[5])
FROM (SELECT get_json_object(payload, ['$.action', '$.device.os', '$.quantity', '$.item.price', '$.coupon']) AS p FROM events)
GROUP BY ALL
-- json_filter
SELECT get_json_object(payload, '$.item.name'), count(*), min(get_json_object(payload, '$.tags[0]'))
FROM events WHERE get_json_object(payload, '$.action') IN ('purchase', 'cart') GROUP BY get_json_object(payload, '$.item.name')
-- json_tuple
SELECT j.action, j.quantity, count(j.coupon), max(j.trace)
FROM events LATERAL VIEW json_tuple(payload, 'action', 'quantity', 'coupon', 'trace') j AS action, quantity, coupon, trace
GROUP BY j.action, j.quantity
-- json_tuple: duckdb
SELECT p[1], p[2], count(p[3]), max(p[4])
FROM (SELECT get_json_object(payload, ['action', 'quantity', 'coupon', 'trace']) AS p FROM events) GROUP BY ALL
-- robots
SELECT dt, count(*) FROM events WHERE user_agent RLIKE '(?i)bot|spider|crawler|curl|wget' GROUP BY dt
-- robots: duckdb
SELECT dt, count(*) FROM events WHERE regexp_matches(user_agent, '(?i)bot|spider|crawler|curl|wget') GROUP BY dt
-- devices
SELECT device, count(*) FROM (
  SELECT CASE WHEN lower(user_agent) LIKE '%iphone%' THEN 'ios' WHEN lower(user_agent) LIKE '%android%' THEN 'android'
    WHEN user_agent LIKE '%Windows NT%' THEN 'windows' ELSE 'other' END AS device FROM events) t GROUP BY device
-- browser_versions
SELECT browser, version, count(*) FROM (
  SELECT regexp_extract(user_agent, '(Chrome|Firefox|Safari)/([0-9]+)', 1) AS browser,
    regexp_extract(user_agent, '(Chrome|Firefox|Safari)/([0-9]+)', 2) AS version FROM events) t GROUP BY browser, version
-- url_templates
SELECT template, count(*) FROM (SELECT regexp_replace(regexp_replace(url, '[?].*$', ''), '[0-9]+', 'N') AS template FROM events) t
GROUP BY template
-- url_templates: duckdb
SELECT regexp_replace(regexp_replace(url, '[?].*$', ''), '[0-9]+', 'N', 'g'), count(*) FROM events GROUP BY ALL
-- url_parts
SELECT parse_url(url, 'HOST'), parse_url(url, 'QUERY', 'utm_source'), count(*) FROM events
GROUP BY parse_url(url, 'HOST'), parse_url(url, 'QUERY', 'utm_source')
-- url_parts: duckdb
SELECT regexp_extract(url, '://([^/]+)', 1), regexp_extract(url, '[?&]utm_source=([^&]*)', 1), count(*) FROM events GROUP BY ALL
-- access_log
SELECT status, count(*), sum(CAST(sent AS BIGINT)), max(ip) FROM (
  SELECT regexp_extract(line, '^([^ ]+) ', 1) AS ip, regexp_extract(line, '" ([0-9]{3}) ([0-9]+) ', 1) AS status,
    regexp_extract(line, '" ([0-9]{3}) ([0-9]+) ', 2) AS sent FROM access_log) t GROUP BY status
-- hours
SELECT h, count(*) FROM (
  SELECT from_unixtime(unix_timestamp(event_time, 'yyyy-MM-dd HH:mm:ss') + 28800, 'yyyyMMddHH') AS h FROM events) t GROUP BY h
-- hours: duckdb
SELECT strftime(try_strptime(event_time, '%Y-%m-%d %H:%M:%S') + INTERVAL 8 HOURS, '%Y%m%d%H'), count(*) FROM events GROUP BY ALL
-- log_times
SELECT dt, min(s), max(s) FROM (SELECT dt, unix_timestamp(log_time, 'dd/MMM/yyyy:HH:mm:ss Z') AS s FROM events) t GROUP BY dt
-- log_times: duckdb
SELECT dt, min(s), max(s) FROM (SELECT dt, epoch(strptime(log_time, '%d/%b/%Y:%H:%M:%S +0000'))::BIGINT AS s FROM events) GROUP BY dt
-- ages
SELECT date_format(event_time, 'yyyy-MM-dd HH'), max(datediff('2026-04-15', event_time)), count(*) FROM events
GROUP BY date_format(event_time, 'yyyy-MM-dd HH')
-- ages: duckdb
SELECT strftime(t, '%Y-%m-%d %H'), max(DATE '2026-04-15' - t::DATE), count(*)
FROM (SELECT TRY_CAST(event_time AS TIMESTAMP) AS t FROM events) GROUP BY ALL
-- calendar
SELECT weekofyear(event_time), hour(event_time), count(*) FROM events
WHERE to_date(event_time) >= date_sub('2026-03-31', 21) GROUP BY weekofyear(event_time), hour(event_time)
-- calendar: duckdb
SELECT weekofyear(t), hour(t), count(*) FROM (SELECT TRY_CAST(event_time AS TIMESTAMP) AS t FROM events)
WHERE t::DATE >= DATE '2026-03-31' - 21 GROUP BY ALL
-- epochs
SELECT substr(t, 1, 13), max(t) FROM (SELECT from_unixtime(CAST(millis / 1000 AS BIGINT)) AS t FROM events) e GROUP BY substr(t, 1, 13)
-- epochs: duckdb
SELECT substr(t, 1, 13), max(t) FROM (SELECT strftime(epoch_ms(millis), '%Y-%m-%d %H:%M:%S') AS t FROM events) GROUP BY ALL
-- amounts
SELECT country, sum(CAST(amount AS DECIMAL(12, 2))), max(CAST(amount AS DOUBLE)), max(concat(CAST(user_id AS STRING), '_', dt))
FROM events GROUP BY country
-- amounts: duckdb
SELECT country, sum(TRY_CAST(amount AS DECIMAL(12, 2))), max(TRY_CAST(amount AS DOUBLE)), max(user_id || '_' || dt)
FROM events GROUP BY country
-- path_segments
SELECT split(url, '/')[3], split(url, '/')[4], count(*) FROM events GROUP BY split(url, '/')[3], split(url, '/')[4]
-- path_segments: duckdb
SELECT split_part(url, '/', 4), split_part(url, '/', 5), count(*) FROM events GROUP BY ALL
-- split_tags
SELECT tag, count(*), sum(bytes) FROM events LATERAL VIEW explode(split(tag_list, ',')) t AS tag WHERE tag <> '' GROUP BY tag
-- split_tags: duckdb
SELECT tag, count(*), sum(bytes) FROM (SELECT unnest(split(tag_list, ',')) AS tag, bytes FROM events) WHERE tag <> '' GROUP BY tag
-- words
SELECT word, count(*) FROM events LATERAL VIEW explode(split(lower(trim(phrase)), '\\s+')) t AS word GROUP BY word
-- words: duckdb
SELECT word, count(*) FROM (SELECT unnest(string_split_regex(lower(trim(phrase)), '\s+')) AS word FROM events) GROUP BY word
-- array_tags
SELECT country, tag, count(*) FROM events LATERAL VIEW explode(tags) t AS tag GROUP BY country, tag
-- array_tags: duckdb
SELECT country, tag, count(*) FROM (SELECT country, unnest(tags) AS tag FROM events) GROUP BY ALL
-- experiments
SELECT attributes['plan'], attributes['test'], count(*), sum(size(tags)) FROM events WHERE NOT array_contains(tags, 'tag0')
GROUP BY attributes['plan'], attributes['test']
-- experiments: duckdb
SELECT attributes['plan'], attributes['test'], count(*), sum(len(tags)) FROM events WHERE NOT list_contains(tags, 'tag0') GROUP BY ALL
-- parameters
SELECT page, count(*) FROM (SELECT str_to_map(substring_index(url, '?', -1), '&', '=')['page'] AS page FROM events) t GROUP BY page
-- parameters: duckdb
SELECT regexp_extract(url, '[?&]page=([^&]*)', 1), count(*) FROM events GROUP BY ALL
-- cleansing
SELECT event_type, max(upper(coalesce(nullif(trim(phrase), ''), 'none'))), sum(length(replace(url, 'https://', ''))),
  min(concat_ws('|', lpad(ip, 15, '0'), substr(session_id, 1, 8))), sum(instr(url, '?'))
FROM events WHERE phrase IS NULL OR phrase NOT LIKE '%ß%' GROUP BY event_type
-- surrogate_keys
SELECT dt, min(md5(concat_ws('|', session_id, url, event_time))) FROM events GROUP BY dt
-- percentiles
SELECT event_type, percentile(bytes, 0.5), percentile(bytes, 0.95), percentile(bytes, 0.99) FROM events GROUP BY event_type
-- percentiles: duckdb
SELECT event_type, q[1], q[2], q[3] FROM (SELECT event_type, quantile_cont(bytes, [0.5, 0.95, 0.99]) AS q FROM events GROUP BY ALL)
-- approximate_percentiles
SELECT dt, percentile_approx(latency, 0.9) BETWEEN 2000 AND 2400 FROM events GROUP BY dt
-- approximate_percentiles: duckdb
SELECT dt, approx_quantile(latency, 0.9) BETWEEN 2000 AND 2400 FROM events GROUP BY dt
-- daily_figures
SELECT dt, count(DISTINCT user_id), count(DISTINCT session_id), count(DISTINCT CASE WHEN event_type = 'purchase' THEN user_id END),
  sum(bytes), avg(latency) FROM events GROUP BY dt
-- cube
SELECT dt, country, event_type, count(*), count(DISTINCT user_id) FROM events
GROUP BY dt, country, event_type GROUPING SETS ((dt), (dt, country), (dt, event_type))
-- cube: duckdb
SELECT dt, country, event_type, count(*), count(DISTINCT user_id) FROM events
GROUP BY GROUPING SETS ((dt), (dt, country), (dt, event_type))
-- profiles
SELECT count(*), sum(length(kinds)), max(kinds) FROM (
  SELECT user_id, concat_ws(',', sort_array(collect_set(event_type))) AS kinds FROM events GROUP BY user_id) t
-- profiles: duckdb
SELECT count(*), sum(length(kinds)), max(kinds) FROM (
  SELECT user_id, array_to_string(list_sort(list(DISTINCT event_type)), ',') AS kinds FROM events GROUP BY user_id)
-- top_urls
SELECT url, count(*) AS n FROM events GROUP BY url ORDER BY n DESC, url LIMIT 20
-- distinct_rows
SELECT count(*), max(url), max(user_agent), max(session_id) FROM (SELECT DISTINCT session_id, url, user_agent FROM events) t
-- duplicates
SELECT count(*), sum(length(url)), sum(bytes) FROM (
  SELECT url, bytes, row_number() OVER (PARTITION BY event_id ORDER BY millis DESC) AS n FROM events) t WHERE n = 1
-- latest_rows
SELECT country, count(*), max(user_agent) FROM (
  SELECT country, user_agent, row_number() OVER (PARTITION BY user_id ORDER BY event_time DESC, millis) AS n FROM events) t
WHERE n = 1 GROUP BY country
-- sessions
SELECT count(*), max(events) FROM (
  SELECT user_id, visit, count(*) AS events FROM (
    SELECT user_id, sum(starts) OVER (PARTITION BY user_id ORDER BY millis) AS visit FROM (
      SELECT user_id, millis,
        CASE WHEN millis - lag(millis) OVER (PARTITION BY user_id ORDER BY millis) <= 1800000 THEN 0 ELSE 1 END AS starts
      FROM events WHERE user_id IS NOT NULL) a) b GROUP BY user_id, visit) c
-- next_pages
SELECT event_type, next_type, count(*) FROM (
  SELECT event_type, lead(event_type) OVER (PARTITION BY session_id ORDER BY millis) AS next_type FROM events) t
GROUP BY event_type, next_type
-- top_referrers
SELECT country, referrer, n FROM (
  SELECT country, referrer, n, rank() OVER (PARTITION BY country ORDER BY n DESC) AS place FROM (
    SELECT country, referrer, count(*) AS n FROM events WHERE referrer IS NOT NULL GROUP BY country, referrer) a) b WHERE place <= 3
-- slowest_requests
SELECT event_id, url, user_agent, payload, latency FROM events ORDER BY latency DESC, millis LIMIT 100
-- retention
WITH visits AS (SELECT DISTINCT user_id, to_date(event_time) AS d FROM events)
SELECT CAST(a.d AS STRING), count(*), count(b.user_id) FROM visits a
LEFT JOIN visits b ON a.user_id = b.user_id AND b.d = date_add(a.d, 1) GROUP BY a.d
-- retention: duckdb
WITH visits AS (SELECT DISTINCT user_id, TRY_CAST(event_time AS DATE) AS d FROM events)
SELECT CAST(a.d AS STRING), count(*), count(b.user_id) FROM visits a
LEFT JOIN visits b ON a.user_id = b.user_id AND b.d = a.d + 1 GROUP BY a.d
-- snapshot
SELECT coalesce(c.segment, u.segment), count(*), sum(coalesce(c.score, u.score)), max(coalesce(c.email, u.email))
FROM users u FULL JOIN user_changes c ON u.user_id = c.user_id GROUP BY coalesce(c.segment, u.segment)
-- enrichment
SELECT u.segment, split(u.email, '@')[1], count(*), sum(e.bytes) FROM events e LEFT JOIN users u ON e.user_id = u.user_id
GROUP BY u.segment, split(u.email, '@')[1]
-- enrichment: duckdb
SELECT u.segment, split_part(u.email, '@', 2), count(*), sum(e.bytes) FROM events e LEFT JOIN users u ON e.user_id = u.user_id
GROUP BY ALL
-- abandoned_carts
SELECT c.dt, count(*) FROM events c
LEFT JOIN (SELECT DISTINCT session_id FROM events WHERE event_type = 'purchase') p ON c.session_id = p.session_id
WHERE c.event_type = 'cart' AND p.session_id IS NULL GROUP BY c.dt
-- json_lines
SELECT country, count(*), sum(bytes), max(url), count(phrase) FROM events_json GROUP BY country
-- quoted_csv
SELECT event_type, count(*), sum(CAST(bytes AS BIGINT)), max(user_agent) FROM events_csv GROUP BY event_type
-- delimited
SELECT country, count(user_id), sum(bytes), max(url), count(phrase) FROM events_tsv GROUP BY country
-- compressed
SELECT event_type, count(DISTINCT user_id), min(event_time) FROM events_gzip GROUP BY event_type
-- partitions.before
SET hive.exec.max.dynamic.partitions.pernode=1000;
DROP TABLE IF EXISTS by_day;
CREATE TABLE by_day (event_id BIGINT, user_id BIGINT, event_time STRING, url STRING, user_agent STRING, bytes BIGINT)
PARTITIONED BY (dt STRING, land STRING) STORED AS PARQUET
-- partitions.before: duckdb
SELECT 1 WHERE false
-- partitions
INSERT OVERWRITE TABLE by_day PARTITION (dt, land)
SELECT event_id, user_id, event_time, url, user_agent, bytes, dt, coalesce(country, 'none') FROM events
-- partitions: duckdb
COPY (SELECT event_id, user_id, event_time, url, user_agent, bytes, dt, coalesce(country, 'none') AS land FROM events)
TO '${files}-by_day' (FORMAT parquet, PARTITION_BY (dt, land), OVERWRITE)
-- partitions.check
SELECT land, count(*), sum(length(url)), count(DISTINCT dt) FROM by_day GROUP BY land
-- partitions.check: duckdb
SELECT land, count(*), sum(length(url)), count(DISTINCT dt) FROM '${files}-by_day/*/*/*.parquet' GROUP BY land
-- daily_overwrite
INSERT OVERWRITE TABLE daily PARTITION (dt = '20260330')
SELECT user_id, session_id, get_json_object(payload, '$.action'), CAST(get_json_object(payload, '$.item.id') AS BIGINT),
  regexp_extract(url, '://([^/]+)', 1), bytes FROM events WHERE dt > '20260320'
-- daily_overwrite: duckdb
COPY (SELECT user_id, session_id, get_json_object(payload, '$.action') AS action,
  get_json_object(payload, '$.item.id')::BIGINT AS item, regexp_extract(url, '://([^/]+)', 1) AS host, bytes
FROM events WHERE dt > '20260320') TO '${files}-daily.parquet'
-- daily_overwrite.check
SELECT action, count(*), sum(item), max(host) FROM daily GROUP BY action
-- daily_overwrite.check: duckdb
SELECT action, count(*), sum(item), max(host) FROM '${files}-daily.parquet' GROUP BY action
-- copy.before
DROP TABLE IF EXISTS copied
-- copy
CREATE TABLE copied STORED AS PARQUET AS SELECT * FROM events_json
-- copy: duckdb
COPY events_json TO '${files}-copied.parquet'
-- copy.check
SELECT event_type, count(*), sum(size(tags)), max(url) FROM copied GROUP BY event_type
-- copy.check: duckdb
SELECT event_type, count(*), sum(len(tags)), max(url) FROM '${files}-copied.parquet' GROUP BY event_type
-- merge.before
DROP TABLE IF EXISTS accounts;
CREATE TABLE accounts STORED AS ORC TBLPROPERTIES ('transactional' = 'true') AS
SELECT user_id, name, email, segment, score, CAST(0 AS BIGINT) AS visits FROM users
-- merge.before: duckdb
CREATE OR REPLACE TABLE accounts AS SELECT *, 0::BIGINT AS visits FROM users
-- merge
MERGE INTO accounts USING (
  SELECT user_id + 1000 AS id, count(*) AS n, max(country) AS country FROM events WHERE user_id IS NOT NULL GROUP BY user_id) s
ON accounts.user_id = s.id
WHEN MATCHED AND s.n > 500 THEN DELETE
WHEN MATCHED THEN UPDATE SET visits = s.n
WHEN NOT MATCHED THEN INSERT VALUES (s.id, s.country, NULL, 'new', 0, s.n)
-- merge.check
SELECT segment, count(*), sum(visits), sum(score) FROM accounts GROUP BY segment
