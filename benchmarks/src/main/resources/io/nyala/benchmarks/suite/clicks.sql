-- files: duckdb
CREATE MACRO dice(i, salt, sides) AS (hash(i * 128 + salt) % sides::UBIGINT)::BIGINT;
CREATE MACRO skewed(i, salt, sides) AS floor(sides * pow(dice(i, salt, 1000000007) / 1000000007, 4))::BIGINT;
CREATE MACRO word(i, salt) AS ['погода', 'news', 'купить', 'video', 'online', 'квартира', 'search', 'игры', 'cheap', 'Maps',
  'фильм', 'recipe', 'работа', 'hotel', 'музыка', 'train'][1 + dice(i, salt, 16)];
COPY (
  SELECT (hash(i) >> 1)::BIGINT AS hit_id, (hash(visitor) >> 1)::BIGINT AS visitor_id, (i // 20000)::INT AS site_id,
    DATE '2026-07-01' + dice(i, 4, 31)::INT AS hit_date,
    (DATE '2026-07-01' + dice(i, 4, 31)::INT) + to_seconds(dice(i, 5, 86400)) AS hit_time,
    dice(visitor, 6, 2000000000)::INT AS address, skewed(visitor, 7, 4000)::INT AS region_id,
    (800 + 40 * skewed(visitor, 8, 50))::SMALLINT AS width,
    (CASE WHEN dice(i, 9, 100) = 0 THEN 1 + skewed(i, 10, 20) ELSE 0 END)::SMALLINT AS campaign_id,
    skewed(i, 11, 30)::SMALLINT AS engine_id, (dice(i, 12, 10) = 0)::SMALLINT AS is_reload,
    CASE WHEN dice(visitor, 13, 15) = 0 THEN 'Model ' || skewed(visitor, 14, 150) ELSE '' END AS phone,
    CASE WHEN dice(i, 15, 7) = 0 THEN concat_ws(' ', word(query, 16), word(query, 17), word(query, 18), query % 997) ELSE '' END AS phrase,
    concat('http://', CASE WHEN dice(page, 19, 3000) = 0 THEN 'atlas.' END, 'site', skewed(page, 20, 9000), '.example/',
      word(page, 21), '/', md5(page::VARCHAR)[1:8 + dice(page, 22, 24)], '?id=', page, '&from=', word(page, 23)) AS url,
    concat_ws(' ', word(page, 24), word(page, 25), '—', word(page, 26), word(page, 27), page % 9973,
      CASE WHEN dice(page, 28, 2000) = 0 THEN 'Atlas' END, word(page, 29)) AS title,
    CASE WHEN dice(i, 30, 5) > 0 THEN concat('https://', CASE WHEN source % 2 = 0 THEN 'www.' END, 'from',
      skewed(source, 31, 3000), '.example/', word(source, 32), '/', md5(source::VARCHAR)) ELSE '' END AS referrer,
    (hash(page) >> 1)::BIGINT AS url_hash
    {1..50|, skewed(i // 16, 32 + #, 2 + # * #)::SMALLINT AS flag#}
    {1..20|, skewed(i // 4, 82 + #, 100000)::INT AS number#}
    {1..13|, CASE WHEN dice(i, 102 + #, 20) = 0 THEN word(i, #) || skewed(i, 115 + #, 300) ELSE '' END AS label#}
  FROM (SELECT i, skewed(i // 3, 0, 1000000 * ${scale}) AS visitor, skewed(i, 1, 1500000 * ${scale}) AS page,
    skewed(i, 2, 1000000 * ${scale}) AS query, skewed(i, 3, 1000000 * ${scale}) AS source
    FROM range((3000000 * ${scale})::BIGINT) r(i))
) TO '${files}/hits' (FORMAT parquet, COMPRESSION snappy, ROW_GROUPS_PER_FILE 6)
-- tables
CREATE EXTERNAL TABLE hits (hit_id BIGINT, visitor_id BIGINT, site_id INT, hit_date DATE, hit_time TIMESTAMP, address INT,
  region_id INT, width SMALLINT, campaign_id SMALLINT, engine_id SMALLINT, is_reload SMALLINT, phone STRING, phrase STRING,
  url STRING, title STRING, referrer STRING, url_hash BIGINT
  {1..50|, flag# SMALLINT} {1..20|, number# INT} {1..13|, label# STRING}) STORED AS PARQUET LOCATION '${files}/hits'
-- tables: duckdb
CREATE VIEW hits AS FROM '${files}/hits/*.parquet'
-- filtered_count
SELECT count(*), sum(campaign_id), avg(width) FROM hits WHERE campaign_id <> 0
-- extremes
SELECT min(number1), max(number1), avg(visitor_id) FROM hits
-- visitors
SELECT count(DISTINCT visitor_id) FROM hits
-- phrases
SELECT count(DISTINCT phrase) FROM hits
-- regions
SELECT region_id, sum(campaign_id), count(*) AS n, avg(width), count(DISTINCT visitor_id) FROM hits
GROUP BY region_id ORDER BY n DESC, region_id LIMIT 10
-- phones
SELECT phone, count(DISTINCT visitor_id) AS n FROM hits WHERE phone <> '' GROUP BY phone ORDER BY n DESC, phone LIMIT 10
-- top_phrases
SELECT engine_id, phrase, count(*) AS n FROM hits WHERE phrase <> '' GROUP BY engine_id, phrase
ORDER BY n DESC, engine_id, phrase LIMIT 10
-- phrase_visitors
SELECT phrase, count(DISTINCT visitor_id) AS n FROM hits WHERE phrase <> '' GROUP BY phrase ORDER BY n DESC, phrase LIMIT 10
-- top_visitors
SELECT visitor_id, count(*) AS n FROM hits GROUP BY visitor_id ORDER BY n DESC, visitor_id LIMIT 10
-- visitor_minutes
SELECT visitor_id, minute(hit_time) AS m, phrase, count(*) AS n FROM hits GROUP BY visitor_id, minute(hit_time), phrase
ORDER BY n DESC, visitor_id, m, phrase LIMIT 10
-- one_visitor
SELECT count(*) FROM hits WHERE visitor_id = 4242424242424242424
-- url_search
SELECT count(*) FROM hits WHERE url LIKE '%atlas%'
-- title_search
SELECT phrase, min(url), min(title), count(*) AS n, count(DISTINCT visitor_id) FROM hits
WHERE title LIKE '%Atlas%' AND url NOT LIKE '%atlas.%' AND phrase <> '' GROUP BY phrase ORDER BY n DESC, phrase LIMIT 10
-- whole_rows
SELECT hit_id, visitor_id, address, url, title, referrer {1..50|, flag#} {1..20|, number#} {1..13|, label#} FROM hits
WHERE url LIKE '%atlas%' ORDER BY hit_time, hit_id LIMIT 10
-- first_phrases
SELECT phrase FROM hits WHERE phrase <> '' ORDER BY hit_time, phrase LIMIT 10
-- url_lengths
SELECT site_id, avg(length(url)) AS l, count(*) FROM hits WHERE url <> '' GROUP BY site_id ORDER BY l DESC LIMIT 25
-- referrer_hosts
SELECT host, avg(length(referrer)) AS l, count(*), min(referrer) FROM (
  SELECT regexp_replace(referrer, '^https?://(?:www[.])?([^/]+)/.*$', '$1') AS host, referrer FROM hits WHERE referrer <> '') t
GROUP BY host HAVING count(*) > 1000 ORDER BY l DESC LIMIT 25
-- referrer_hosts: duckdb
SELECT host, avg(length(referrer)) AS l, count(*), min(referrer) FROM (
  SELECT regexp_replace(referrer, '^https?://(?:www[.])?([^/]+)/.*$', '\1') AS host, referrer FROM hits WHERE referrer <> '') t
GROUP BY host HAVING count(*) > 1000 ORDER BY l DESC LIMIT 25
-- many_sums
SELECT sum(width) {1..89|, sum(width + #)} FROM hits
-- unique_groups
SELECT hit_id, address, count(*) AS n, sum(is_reload), avg(width) FROM hits GROUP BY hit_id, address ORDER BY n DESC, hit_id LIMIT 10
-- top_urls
SELECT url, count(*) AS n FROM hits GROUP BY url ORDER BY n DESC, url LIMIT 10
-- derived_keys
SELECT address, address - 1, address - 2, count(*) AS n FROM hits GROUP BY address, address - 1, address - 2
ORDER BY n DESC, address LIMIT 10
-- site_titles
SELECT title, count(*) AS n FROM hits WHERE site_id BETWEEN 3 AND 7 AND hit_date >= DATE '2026-07-05' AND is_reload = 0
GROUP BY title ORDER BY n DESC, title LIMIT 10 OFFSET 1000
-- site_sources
SELECT engine_id, source, url, count(*) AS n FROM (
  SELECT engine_id, CASE WHEN engine_id = 0 AND campaign_id = 0 THEN referrer ELSE '' END AS source, url FROM hits
  WHERE site_id BETWEEN 3 AND 7 AND is_reload = 0) t
GROUP BY engine_id, source, url ORDER BY n DESC, engine_id, source, url LIMIT 10 OFFSET 1000
