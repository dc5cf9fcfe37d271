-- Hot partitions: those with more than twice the bytes of an average partition of their topic.
SELECT cluster, topic, topic_partition, n AS total_bytes, n * partition_count * 1e0 / total AS times_average
FROM (
  SELECT cluster, topic, topic_partition, n,
         SUM(n) OVER (PARTITION BY cluster, topic) AS total,
         COUNT(*) OVER (PARTITION BY cluster, topic) AS partition_count
  FROM (
    SELECT cluster, topic, topic_partition, SUM((request_bytes + response_bytes) * weight) AS n
    FROM topic_partitions
    WHERE topic_partition >= 0
    GROUP BY cluster, topic, topic_partition
  ) summed
) compared
WHERE n * partition_count > 2 * total
ORDER BY total_bytes DESC, topic, topic_partition, cluster
LIMIT 100
