-- How long brokers take: the 99th percentile of each API in steps of 100 microseconds, without
-- responses that were delayed on purpose.
SELECT cluster, api, MAX(total) AS exchange_count, MIN(latency) AS p99_us
FROM (
  SELECT cluster, api, latency,
         SUM(n) OVER (PARTITION BY cluster, api ORDER BY latency) AS up_to,
         SUM(n) OVER (PARTITION BY cluster, api) AS total
  FROM (
    SELECT cluster, api, latency, SUM(weight) AS n
    FROM (
      SELECT cluster, api, weight, CEIL(latency_us / 1e2) * 100 AS latency
      FROM exchanges
      WHERE latency_us > 0 AND wait_reason = ''
    ) measured
    GROUP BY cluster, api, latency
  ) counted
) ranked
WHERE up_to >= total * 0.99
GROUP BY cluster, api
ORDER BY p99_us DESC, api, cluster
LIMIT 100
