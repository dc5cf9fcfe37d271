-- Errors by client, with their share of the client's requests. Normal steps of the protocol are left out.
SELECT cluster, client_id, failure AS error, n AS exchange_count, n * 1e0 / total AS share
FROM (
  SELECT cluster, client_id, failure, n, SUM(n) OVER (PARTITION BY cluster, client_id) AS total
  FROM (
    SELECT cluster, client_id, failure, SUM(weight) AS n
    FROM exchanges
    GROUP BY cluster, client_id, failure
  ) counted
) compared
WHERE failure <> ''
ORDER BY exchange_count DESC, client_id, error, cluster
LIMIT 100
