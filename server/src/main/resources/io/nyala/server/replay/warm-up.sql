-- The queries of PlannerWarmUp. The most common forms come first.
SELECT channel, count(*), sum(amount) FROM sales WHERE sold >= DATE '2020-01-01' GROUP BY channel ORDER BY channel;

SELECT * FROM buyers WHERE id = 7 LIMIT 10;

SELECT t.city, year(s.sold) AS y, sum(s.amount * (1 - s.rebate)) AS revenue, avg(s.amount)
FROM sales s, buyers b, items i, stores t
WHERE s.buyer = b.id AND s.item = i.id AND s.store = t.id AND b.city = t.city AND i.name LIKE '%tea%'
  AND s.sold < DATE '2020-01-01' + INTERVAL '3' MONTH AND s.rebate BETWEEN 0.01 AND 0.05
GROUP BY t.city, year(s.sold) ORDER BY revenue DESC, y LIMIT 20;

SELECT substr(b.name, 1, 2) AS initials, count(*) FROM buyers b
WHERE b.credit > (SELECT avg(credit) FROM buyers WHERE city IN ('Lima', 'Oslo', 'Pune'))
  AND EXISTS (SELECT * FROM sales s WHERE s.buyer = b.id AND s.paid > s.sold)
  AND NOT EXISTS (SELECT * FROM sales s WHERE s.buyer = b.id AND s.channel <> b.city)
GROUP BY substr(b.name, 1, 2);

SELECT i.brand, count(DISTINCT s.buyer), sum(CASE WHEN s.channel = 'web' THEN s.amount ELSE 0 END) / sum(s.amount)
FROM items i LEFT JOIN sales s ON s.item = i.id AND s.channel NOT LIKE 'test%'
WHERE i.id NOT IN (SELECT item FROM sales WHERE amount < 0)
  AND (i.brand = 'a' AND i.weight < 5 OR i.brand = 'b' AND i.weight >= 10)
GROUP BY i.brand HAVING count(*) > 3;

SELECT i.name, s.amount FROM sales s JOIN items i ON s.item = i.id
WHERE s.amount < (SELECT 0.5 * max(amount) FROM sales WHERE item = i.id)
  AND s.buyer IN (SELECT buyer FROM sales GROUP BY buyer HAVING sum(amount) > 1000);

WITH totals AS (SELECT store, sum(amount) AS total FROM sales GROUP BY store)
SELECT CAST(store AS string), rank() OVER (ORDER BY total DESC) FROM totals
UNION ALL
SELECT coalesce(name, ''), 0 FROM stores JOIN totals ON store = id WHERE total = (SELECT min(total) FROM totals);
