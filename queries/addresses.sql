-- Addresses that clients learned from brokers and did not use, and addresses that they used
-- although no broker returned them. A host name and its address are different rows.
SELECT cluster, host, port, SUM(learned) AS response_count, SUM(used) AS exchange_count
FROM (
  SELECT cluster, learned_host AS host, learned_port AS port, response_count AS learned, 0 AS used
  FROM addresses
  UNION ALL
  SELECT cluster, broker_ip AS host, broker_port AS port, 0 AS learned, weight AS used
  FROM exchanges
) both_sides
GROUP BY cluster, host, port
HAVING SUM(learned) = 0 OR SUM(used) = 0
ORDER BY response_count DESC, exchange_count DESC, host, port, cluster
LIMIT 100
