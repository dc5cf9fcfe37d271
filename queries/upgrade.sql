-- Clients that fail after an upgrade of the brokers to Kafka 4.0, because it does not support such
-- old versions of their requests. Replace 4.0 with another release as necessary.
SELECT used.cluster, used.client_id, used.software, used.api, used.api_version, supported.min_version, used.n AS exchange_count
FROM (
  SELECT cluster, client_id, software, api, api_key, api_version, SUM(weight) AS n
  FROM exchanges
  GROUP BY cluster, client_id, software, api, api_key, api_version
) used
JOIN api_versions supported ON supported.api_key = used.api_key
WHERE supported.kafka_release = '4.0' AND used.api_version < supported.min_version
ORDER BY exchange_count DESC, used.client_id, used.api, used.api_version, used.cluster
LIMIT 100
