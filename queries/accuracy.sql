-- How exact the numbers are if connections were sampled: the estimated number of requests, and its
-- standard error.
SELECT cluster, api, SUM(n * weight) AS exchange_count, SQRT(SUM(n * n * weight * (weight - 1)) * 1e0) AS standard_error
FROM (
  SELECT cluster, api, client_ip, client_port, broker_ip, broker_port, weight, COUNT(*) AS n
  FROM exchanges
  GROUP BY cluster, api, client_ip, client_port, broker_ip, broker_port, weight
) connections
GROUP BY cluster, api
ORDER BY exchange_count DESC, api, cluster
LIMIT 100
