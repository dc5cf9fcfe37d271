-- Rebalances: minutes in which a group got a new generation or epoch, or members joined it with the
-- classic protocol, and how long the longest of these requests took. In files of version 1,
-- rebalance_count is unknown.
SELECT ts_minute, cluster, group_id, SUM(CASE WHEN api = 'JoinGroup' THEN weight ELSE 0 END) AS join_count,
       COUNT(DISTINCT client_id) AS client_count, MAX(duration_us) AS longest_us, SUM(rebalance) AS rebalance_count
FROM exchanges
WHERE rebalance = 1 OR api = 'JoinGroup' AND error = ''
GROUP BY ts_minute, cluster, group_id
ORDER BY COALESCE(rebalance_count, 0) DESC, join_count DESC, ts_minute, group_id, cluster
LIMIT 100
