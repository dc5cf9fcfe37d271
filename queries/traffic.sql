-- Who writes and reads what: bytes between each client and topic.
SELECT cluster, client_id, topic,
       SUM(CASE WHEN api = 'Produce' THEN request_bytes * weight ELSE 0 END) AS written_bytes,
       SUM(CASE WHEN api = 'Produce' THEN 0 ELSE response_bytes * weight END) AS read_bytes
FROM topic_partitions
WHERE api IN ('Produce', 'Fetch', 'ShareFetch')
GROUP BY cluster, client_id, topic
ORDER BY written_bytes + read_bytes DESC, client_id, topic, cluster
LIMIT 100
