-- Three slow queries for the sandbox with its sample data. Run this file as the user admin, and open each of the three
-- queries in the web interface. See sql/tuning.md.

CREATE DATABASE IF NOT EXISTS slow;
USE slow;
SET hive.exec.max.dynamic.partitions.pernode = 200;

CREATE TABLE IF NOT EXISTS sales PARTITIONED BY (dt) STORED AS ORC AS
SELECT l_orderkey AS order_id, l_partkey AS product, l_extendedprice AS amount, cast(l_shipdate AS string) AS dt
FROM tpch.lineitem
WHERE l_shipdate BETWEEN DATE '1995-01-01' AND DATE '1995-06-30';

CREATE TABLE IF NOT EXISTS clicks STORED AS ORC AS
SELECT if(l_orderkey % 97 < 60, 0, l_orderkey) AS visitor, l_shipdate AS day, l_comment AS page
FROM tpch.lineitem LATERAL VIEW explode(array(1, 2, 3)) copies AS copy
DISTRIBUTE BY l_partkey;

-- Query 1: the best-selling products of March
SELECT product, sum(amount) AS revenue
FROM sales
WHERE concat(dt, '/', product) LIKE '1995-03-%'
GROUP BY product
ORDER BY revenue DESC
LIMIT 5;

-- Query 2: the pages on which visits begin
SELECT page, count(*) AS visits
FROM (SELECT page, lag(page) OVER (PARTITION BY visitor ORDER BY day, page) AS previous FROM clicks) steps
WHERE previous IS NULL
GROUP BY page
ORDER BY visits DESC, page
LIMIT 5;

-- Query 3: the profit by shipping mode
SELECT l_shipmode, sum(l_extendedprice - ps_supplycost * l_quantity) AS profit
FROM tpch.lineitem JOIN tpch.partsupp ON l_suppkey = ps_suppkey
GROUP BY l_shipmode;
