-- delay-by-hour
SELECT hour(departure), count(*), avg(delay) FROM flights GROUP BY hour(departure)

-- flights-by-day
SELECT CAST(departure AS DATE), count(*), max(delay) FROM flights GROUP BY CAST(departure AS DATE)

-- month-and-day
SELECT year(departure), month(departure), day(departure), sum(distance) FROM flights
GROUP BY year(departure), month(departure), day(departure)

-- one-week
SELECT origin, count(*), avg(delay) FROM flights
WHERE departure >= TIMESTAMP '2001-03-05 00:00:00' AND departure < TIMESTAMP '2001-03-12 00:00:00'
GROUP BY origin

-- late-evenings
SELECT count(*), avg(delay) FROM flights WHERE hour(departure) >= 20 AND month(departure) = 2 AND delay > 15

-- distinct-destinations
SELECT origin, count(DISTINCT destination) FROM flights GROUP BY origin

-- several-distinct
SELECT month(departure), count(DISTINCT origin), count(DISTINCT destination), count(DISTINCT departure), count(*)
FROM flights GROUP BY month(departure)

-- distinct-routes
SELECT count(DISTINCT concat(origin, '-', destination)) FROM flights

-- cube
SELECT origin, destination, m, count(*), sum(delay)
FROM (SELECT origin, destination, month(departure) AS m, delay FROM flights) f
GROUP BY CUBE (origin, destination, m) HAVING count(*) > 2000

-- rollup-by-state
SELECT a.state, a.city, count(*), avg(f.delay) FROM flights f JOIN airports a ON f.origin = a.iata
GROUP BY ROLLUP (a.state, a.city)

-- worst-per-airport
SELECT origin, delay FROM (
  SELECT origin, delay, row_number() OVER (PARTITION BY origin ORDER BY delay DESC) AS place FROM flights) f
WHERE place <= 3

-- previous-delay
SELECT origin, count(*) FROM (
  SELECT origin, delay, lag(delay) OVER (PARTITION BY origin, destination ORDER BY departure, delay) AS previous
  FROM flights) f
WHERE delay > 30 AND previous > 30 GROUP BY origin

-- above-average
SELECT count(*) FROM (SELECT delay, avg(delay) OVER (PARTITION BY origin) AS usual FROM flights) f
WHERE delay > usual + 60

-- moving-sum
SELECT origin, max(week) FROM (
  SELECT origin, sum(n) OVER (PARTITION BY origin ORDER BY d ROWS BETWEEN 6 PRECEDING AND CURRENT ROW) AS week
  FROM (SELECT origin, CAST(departure AS DATE) AS d, count(*) AS n FROM flights
        GROUP BY origin, CAST(departure AS DATE)) days) weeks
GROUP BY origin

-- delay-classes
SELECT floor(distance / 500), sum(CASE WHEN delay <= 0 THEN 1 ELSE 0 END), stddev_samp(delay), corr(delay, distance)
FROM flights GROUP BY floor(distance / 500)

-- between-states
SELECT a.state, b.state, count(*) FROM flights f
JOIN airports a ON f.origin = a.iata JOIN airports b ON f.destination = b.iata
WHERE lower(a.name) LIKE '%international%' GROUP BY a.state, b.state

-- longest-delays
SELECT origin, destination, delay FROM flights ORDER BY delay DESC, origin, destination LIMIT 20
