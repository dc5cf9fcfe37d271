# Alerts for kscope doctor --metrics. Check changes with promtool test rules prometheus-alerts-test.yaml.
# They also work with --no-partition-metrics, whose series lack the label partition.
# One job can scrape several clusters: the labels job, namespace, cluster and instance tell them apart.
groups:
  - name: kscope
    rules:
      - record: kscope:consumergroup_ran
        expr: |
          group by (job, namespace, cluster, instance, consumergroup) (
            max_over_time(kafka_consumergroup_members[1d]) > 0 or changes(kafka_consumergroup_current_offset_sum[1d]) > 0
          )
        labels: {within: day}
      - record: kscope:consumergroup_ran
        expr: |
          group by (job, namespace, cluster, instance, consumergroup) (
            max_over_time(kafka_consumergroup_members[7d]) > 0 or changes(kafka_consumergroup_current_offset_sum[1d]) > 0
          )
        labels: {within: week}
      - record: kscope:consumergroup_in_use
        # A new pod is another instance. If it is the only one with its other labels, it inherits what earlier ones have seen.
        expr: |
          kscope:consumergroup_ran
          or group without (instance) (kscope:consumergroup_ran) * on (job, namespace, cluster) group_left (instance) (
            group by (job, namespace, cluster, instance) (kscope_round_success)
            and on (job, namespace, cluster) count by (job, namespace, cluster) (kscope_round_success) == 1
          )
      - record: kscope:outage
        # KafkaError pages for an outage. It explains the lag for 10 minutes more, in which groups catch up.
        expr: |
          group by (job, namespace, cluster, instance) (
            max_over_time(kscope_finding{severity="error", rule=~"node-down|directory-offline|no-leader|below-min-isr"}[10m])
          )
      - record: kscope:consumergroup_excused
        # A group with a problem of its own still fires during an outage.
        expr: |
          group by (job, namespace, cluster, instance, consumergroup) (kscope_consumergroup_lag_seconds)
          and on (job, namespace, cluster, instance) kscope:outage
          unless on (job, namespace, cluster, instance, consumergroup) kscope_finding{severity!="notice", effect_of=""}
      - alert: KafkaGroupBehind
        # Only a Fetch can tell a record from the markers that end transactions.
        expr: |
          max without (partition, method) (
            kscope_consumergroup_lag_seconds{method="fetch"}
            or (kscope_consumergroup_lag_seconds{method!="fetch"} and ignoring (method) kscope_consumergroup_lag_records > 2)
          ) > 300
          unless kscope_consumergroup_usual
          unless on (job, namespace, cluster, instance, consumergroup) kscope:consumergroup_excused
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.consumergroup }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}"
      - alert: KafkaGroupLosesRecords
        # The second condition leaves out groups that keep up with a topic whose retention is short, the third
        # those that catch up, and the next two those that are abandoned. A job that has run in the last day is not.
        expr: |
          min without (partition) (
            kscope_consumergroup_retention_seconds < 3600
            and kscope_consumergroup_retention_seconds < ignoring (method) kscope_consumergroup_lag_seconds
            and (delta(kafka_consumergroup_lag[10m]) >= 0 or delta(kafka_consumergroup_lag_sum[10m]) >= 0)
          )
          and on (job, namespace, cluster, instance, consumergroup) kscope:consumergroup_in_use{within="week"}
          unless (
            kscope_consumergroup_usual unless on (job, namespace, cluster, instance, consumergroup) kscope:consumergroup_in_use{within="day"}
          )
          unless on (job, namespace, cluster, instance, consumergroup) kscope:consumergroup_excused
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Retention can delete records of {{ $labels.topic }} in {{ $value | humanizeDuration }} that {{ $labels.consumergroup }} has not read"
      - alert: KafkaError
        expr: kscope_finding{severity="error", effect_of=""}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "kscope doctor finds {{ $labels.rule }}; its log has the evidence and the remedy"
      - alert: KafkaWarning
        # A group that has stopped or falls behind fires once, as KafkaGroupBehind if that applies. A pending alert
        # does not count, because it can start again and again without firing.
        expr: |
          kscope_finding{severity="warning", effect_of=""}
          unless (
            kscope_finding{rule=~"no-members|stalled|lag-growing|lag-remains"}
            and on (job, namespace, cluster, instance, consumergroup) ALERTS{alertname="KafkaGroupBehind", alertstate="firing"}
          )
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "kscope doctor finds {{ $labels.rule }}; its log has the evidence and the remedy"
      - alert: KscopeRoundsFail
        # Polls also fail while a broker is down.
        expr: |
          kscope_round_success == 0
          unless on (job, namespace, cluster, instance) kscope_finding{severity="error", rule=~"node-down|directory-offline|no-leader"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "kscope doctor cannot check the whole cluster, so other alerts can be missing"
      - alert: KscopeDown
        # A target is kscope if it has had its metrics. After a day without them, the alert itself shows that.
        expr: |
          up == 0 and ignoring (alertname, alertstate, severity) (
            max_over_time(kscope_round_success[1d]) or max_over_time(ALERTS{alertname="KscopeDown", alertstate="firing"}[1d])
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "kscope doctor does not respond, so other alerts are missing"
      - alert: KscopeAbsent
        # kscope exits if its first round fails, and a new pod is an instance that has never had metrics.
        expr: |
          (
            count by (job, namespace) (max_over_time(kscope_round_success[1d])) unless on (job, namespace) kscope_round_success
            or on () absent(kscope_round_success)
          )
          unless on (job, namespace) ALERTS{alertname="KscopeDown", alertstate="firing"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No kscope doctor serves metrics, so other alerts are missing"
