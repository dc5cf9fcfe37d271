-- Findings: the latest state of each problem that kscope found on a machine, the most severe first.
SELECT cluster, machine, severity, rule, client_id, client_ip, principal, group_id, transactional_id, topic, topic_partition, node,
       evidence_count, first_ts, ts AS last_ts, problem, evidence, remedy
FROM (
  SELECT DISTINCT cluster, machine, severity, rule, client_id, client_ip, principal, group_id, transactional_id, topic, topic_partition, node,
         evidence_count, first_ts, ts, problem, evidence, remedy,
         RANK() OVER (
           PARTITION BY cluster, machine, rule, cause, client_id, client_ip, principal, group_id, transactional_id, topic, topic_partition, node, first_ts
           ORDER BY ts DESC) AS place
  FROM findings
) ranked
WHERE place = 1
ORDER BY CASE severity WHEN 'error' THEN 1 WHEN 'warning' THEN 2 ELSE 3 END, last_ts DESC, rule, machine, problem, cluster
LIMIT 100
