rule_files: [prometheus-alerts.yaml]
tests:
  - name: lag
    interval: 1m
    input_series:
      - {series: 'kscope_consumergroup_lag_seconds{consumergroup="late",topic="t",partition="0",method="fetch"}', values: 600x10 0x5}
      - {series: 'kscope_consumergroup_lag_seconds{consumergroup="late",topic="t",partition="1",method="fetch"}', values: 400x10 0x5}
      - {series: 'kscope_consumergroup_lag_seconds{consumergroup="fine",topic="t",partition="0",method="fetch"}', values: 299x15}
      - {series: 'kscope_consumergroup_lag_seconds{consumergroup="marker",topic="t",partition="0",method="list-offsets"}', values: 900x15}
      - {series: 'kscope_consumergroup_lag_records{consumergroup="marker",topic="t",partition="0"}', values: 1x15}
      - {series: 'kscope_consumergroup_lag_seconds{consumergroup="described",topic="t",partition="0",method="list-offsets"}', values: 900x10 0x5}
      - {series: 'kscope_consumergroup_lag_records{consumergroup="described",topic="t",partition="0"}', values: 3x15}
      - {series: 'kscope_consumergroup_retention_seconds{consumergroup="late",topic="t",partition="0"}', values: 120x10 stale}
      - {series: 'kscope_consumergroup_retention_seconds{consumergroup="fine",topic="t",partition="0"}', values: 1500x15}
      - {series: 'kafka_consumergroup_lag{consumergroup="late",topic="t",partition="0"}', values: 50x15}
      - {series: 'kafka_consumergroup_members{consumergroup="late"}', values: 1 0x15}
    alert_rule_test:
      - {eval_time: 4m, alertname: KafkaGroupBehind}
      - eval_time: 6m
        alertname: KafkaGroupBehind
        exp_alerts:
          - exp_labels: {severity: warning, consumergroup: late, topic: t}
            exp_annotations: {summary: Group late is 10m 0s behind in t}
          - exp_labels: {severity: warning, consumergroup: described, topic: t}
            exp_annotations: {summary: Group described is 15m 0s behind in t}
      - {eval_time: 12m, alertname: KafkaGroupBehind}
      - eval_time: 6m
        alertname: KafkaGroupLosesRecords
        exp_alerts:
          - exp_labels: {severity: critical, consumergroup: late, topic: t}
            exp_annotations: {summary: Retention can delete records of t in 2m 0s that late has not read}
      - {eval_time: 12m, alertname: KafkaGroupLosesRecords}
  - name: lag without partitions
    interval: 1m
    input_series:
      - {series: 'kscope_consumergroup_lag_seconds{consumergroup="late",topic="t",method="estimate"}', values: 600x15}
      - {series: 'kscope_consumergroup_lag_records{consumergroup="late",topic="t"}', values: 50x15}
      - {series: 'kscope_consumergroup_retention_seconds{consumergroup="late",topic="t"}', values: 120x15}
      - {series: 'kafka_consumergroup_lag_sum{consumergroup="late",topic="t"}', values: 50x15}
      - {series: 'kafka_consumergroup_members{consumergroup="late"}', values: 1x15}
    alert_rule_test:
      - eval_time: 6m
        alertname: KafkaGroupBehind
        exp_alerts:
          - exp_labels: {severity: warning, consumergroup: late, topic: t}
            exp_annotations: {summary: Group late is 10m 0s behind in t}
      - eval_time: 6m
        alertname: KafkaGroupLosesRecords
        exp_alerts:
          - exp_labels: {severity: critical, consumergroup: late, topic: t}
            exp_annotations: {summary: Retention can delete records of t in 2m 0s that late has not read}
  - name: findings
    interval: 1m
    input_series:
      - {series: 'kscope_finding{rule="node-down",severity="error",node="2"}', values: 1x15}
      - {series: 'kscope_finding{rule="no-leader",severity="error",effect_of="node-down"}', values: 1x15}
      - {series: 'kscope_finding{rule="stalled",severity="warning",consumergroup="g"}', values: 1x15}
      - {series: 'kscope_finding{rule="no-members",severity="notice",consumergroup="old"}', values: 1x15}
    alert_rule_test:
      - eval_time: 3m
        alertname: KafkaError
        exp_alerts:
          - exp_labels: {severity: critical, rule: node-down, node: "2"}
            exp_annotations: {summary: kscope doctor finds node-down; its log has the evidence and the remedy}
      - {eval_time: 9m, alertname: KafkaWarning}
      - eval_time: 11m
        alertname: KafkaWarning
        exp_alerts:
          - exp_labels: {severity: warning, rule: stalled, consumergroup: g}
            exp_annotations: {summary: kscope doctor finds stalled; its log has the evidence and the remedy}
  - name: a group that has stopped fires once
    interval: 1m
    input_series:
      - {series: 'kscope_finding{rule="no-members",severity="warning",consumergroup="g"}', values: _ 1x20}
      - {series: 'kscope_consumergroup_lag_seconds{consumergroup="g",topic="t",partition="0",method="fetch"}', values: 0+60x20}
    alert_rule_test:
      - {eval_time: 15m, alertname: KafkaWarning}
      - eval_time: 15m
        alertname: KafkaGroupBehind
        exp_alerts:
          - exp_labels: {severity: warning, consumergroup: g, topic: t}
            exp_annotations: {summary: Group g is 15m 0s behind in t}
  - name: a time lag that swings around the limit of KafkaGroupBehind does not silence a warning
    interval: 1m
    input_series:
      - {series: 'kscope_finding{rule="lag-remains",severity="warning",consumergroup="g"}', values: 1x20}
      - series: 'kscope_consumergroup_lag_seconds{consumergroup="g",topic="t",partition="0",method="fetch"}'
        values: 150+60x4 150+60x4 150+60x4 150+60x4
    alert_rule_test:
      - {eval_time: 19m, alertname: KafkaGroupBehind}
      - eval_time: 19m
        alertname: KafkaWarning
        exp_alerts:
          - exp_labels: {severity: warning, rule: lag-remains, consumergroup: g}
            exp_annotations: {summary: kscope doctor finds lag-remains; its log has the evidence and the remedy}
  - name: one of two instances stays down for days, and then returns
    interval: 5m
    input_series:
      - {series: 'kscope_round_success{job="k",instance="a"}', values: 1x620}
      - {series: 'up{job="k",instance="a"}', values: 1x620}
      - {series: 'kscope_round_success{job="k",instance="b"}', values: 1 1 stale _x598 1x19}
      - {series: 'up{job="k",instance="b"}', values: 1 1 0x598 1x19}
      - {series: 'up{job="k",instance="another program"}', values: 0x620}
    alert_rule_test:
      - eval_time: 50h
        alertname: KscopeDown
        exp_alerts:
          - exp_labels: {severity: warning, job: k, instance: b}
            exp_annotations: {summary: "kscope doctor does not respond, so other alerts are missing"}
      - {eval_time: 51h, alertname: KscopeDown}
  - name: kscope itself
    interval: 1m
    input_series:
      - {series: 'kscope_round_success{instance="a"}', values: 1 0 1 0x7 stale}
      - {series: 'up{instance="a"}', values: 1x10 0x10}
      - {series: 'up{instance="another program"}', values: 0x20}
    alert_rule_test:
      - {eval_time: 7m, alertname: KscopeRoundsFail}
      - eval_time: 9m
        alertname: KscopeRoundsFail
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "kscope doctor cannot check the whole cluster, so other alerts can be missing"}
      - {eval_time: 10m, alertname: KscopeDown}
      - eval_time: 18m
        alertname: KscopeDown
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "kscope doctor does not respond, so other alerts are missing"}
      - {eval_time: 18m, alertname: KscopeAbsent}
  - name: a new pod never starts, while the kscope of another cluster works
    interval: 1m
    input_series:
      - {series: 'kscope_round_success{job="a",instance="old"}', values: 1x10 stale}
      - {series: 'up{job="a",instance="new"}', values: _x11 0x20}
      - {series: 'kscope_round_success{job="b"}', values: 1x30}
    alert_rule_test:
      - {eval_time: 14m, alertname: KscopeAbsent}
      - eval_time: 20m
        alertname: KscopeAbsent
        exp_alerts:
          - exp_labels: {severity: warning, job: a}
            exp_annotations: {summary: "No kscope doctor serves metrics, so other alerts are missing"}
  - name: the first pod never starts
    interval: 1m
    alert_rule_test:
      - eval_time: 6m
        alertname: KscopeAbsent
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "No kscope doctor serves metrics, so other alerts are missing"}
  - name: old records that are not in danger, or not wanted
    interval: 1m
    input_series:
      - {series: 'kscope_consumergroup_retention_seconds{consumergroup="abandoned",topic="t",partition="0"}', values: 0x15}
      - {series: 'kscope_consumergroup_lag_seconds{consumergroup="abandoned",topic="t",partition="0"}', values: 900x15}
      - {series: 'kafka_consumergroup_lag{consumergroup="abandoned",topic="t",partition="0"}', values: 50+5x15}
      - {series: 'kafka_consumergroup_members{consumergroup="abandoned"}', values: 0x15}
      - {series: 'kscope_consumergroup_retention_seconds{consumergroup="replay",topic="t",partition="0"}', values: 0x15}
      - {series: 'kscope_consumergroup_lag_seconds{consumergroup="replay",topic="t",partition="0"}', values: 900x15}
      - {series: 'kafka_consumergroup_lag{consumergroup="replay",topic="t",partition="0"}', values: 500-9x15}
      - {series: 'kafka_consumergroup_members{consumergroup="replay"}', values: 1x15}
    alert_rule_test:
      - {eval_time: 12m, alertname: KafkaGroupLosesRecords}
  - name: a usual lag raises no alert, unless a job that still runs loses records
    interval: 5m
    input_series:
      - {series: 'kscope_consumergroup_retention_seconds{consumergroup="job",topic="t",partition="0"}', values: 60x310}
      - {series: 'kscope_consumergroup_lag_seconds{consumergroup="job",topic="t",partition="0",method="fetch"}', values: 900x310}
      - {series: 'kafka_consumergroup_lag{consumergroup="job",topic="t",partition="0"}', values: 50+5x310}
      - {series: 'kafka_consumergroup_members{consumergroup="job"}', values: 1 0x310}
      - {series: 'kscope_consumergroup_usual{consumergroup="job",topic="t"}', values: 1x310}
    alert_rule_test:
      - {eval_time: 1h, alertname: KafkaGroupBehind}
      - eval_time: 1h
        alertname: KafkaGroupLosesRecords
        exp_alerts:
          - exp_labels: {severity: critical, consumergroup: job, topic: t}
            exp_annotations: {summary: Retention can delete records of t in 1m 0s that job has not read}
      - {eval_time: 25h, alertname: KafkaGroupLosesRecords}
  - name: a group that is behind in staging does not silence its namesake in production
    interval: 1m
    input_series:
      - {series: 'kscope_consumergroup_lag_seconds{job="kscope",instance="staging:9308",consumergroup="billing",topic="t",partition="0",method="fetch"}', values: 900x20}
      - {series: 'kscope_consumergroup_lag_seconds{job="kscope",instance="prod:9308",consumergroup="billing",topic="t",partition="0",method="fetch"}', values: 200x20}
      - {series: 'kscope_finding{job="kscope",instance="prod:9308",rule="lag-remains",severity="warning",consumergroup="billing"}', values: 1x20}
    promql_expr_test:
      - expr: count(ALERTS{instance="prod:9308", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: "{}", value: 1}]
  - name: a group that runs in production does not page for its abandoned namesake in staging
    interval: 1m
    input_series:
      - {series: 'kafka_consumergroup_members{job="kscope",instance="prod:9308",consumergroup="billing"}', values: 1x20}
      - {series: 'kafka_consumergroup_members{job="kscope",instance="staging:9308",consumergroup="billing"}', values: 0x20}
      - {series: 'kscope_consumergroup_retention_seconds{job="kscope",instance="staging:9308",consumergroup="billing",topic="t",partition="0"}', values: 0x20}
      - {series: 'kscope_consumergroup_lag_seconds{job="kscope",instance="staging:9308",consumergroup="billing",topic="t",partition="0",method="fetch"}', values: 900x20}
      - {series: 'kafka_consumergroup_lag{job="kscope",instance="staging:9308",consumergroup="billing",topic="t",partition="0"}', values: 50+5x20}
    alert_rule_test:
      - {eval_time: 19m, alertname: KafkaGroupLosesRecords}
  - name: a new pod knows the groups that have run before it
    interval: 1m
    input_series:
      - {series: 'kafka_consumergroup_members{job="k",instance="old",consumergroup="g"}', values: 1 stale}
      - {series: 'kscope_round_success{job="k",instance="new"}', values: _ 1x20}
      - {series: 'kscope_consumergroup_retention_seconds{job="k",instance="new",consumergroup="g",topic="t",partition="0"}', values: _ 60x20}
      - {series: 'kscope_consumergroup_lag_seconds{job="k",instance="new",consumergroup="g",topic="t",partition="0",method="fetch"}', values: _ 900x20}
      - {series: 'kafka_consumergroup_lag{job="k",instance="new",consumergroup="g",topic="t",partition="0"}', values: _ 50+5x20}
    promql_expr_test:
      - expr: count(ALERTS{alertname="KafkaGroupLosesRecords", alertstate="firing", instance="new"})
        eval_time: 19m
        exp_samples: [{labels: "{}", value: 1}]
  - name: an outage fires once, and silences neither a stuck group, nor another cluster, nor a lag that stays
    interval: 1m
    input_series:
      - {series: 'kscope_finding{instance="a",rule="node-down",severity="error"}', values: 1x20 stale}
      - {series: 'kscope_finding{instance="a",rule="under-replicated",severity="warning",effect_of="node-down"}', values: 1x20 stale}
      - {series: 'kscope_round_success{instance="a"}', values: 0x20 1x20}
      - {series: 'kscope_consumergroup_lag_seconds{instance="a",consumergroup="healthy",topic="t",partition="0",method="fetch"}', values: 900x40}
      - {series: 'kscope_consumergroup_retention_seconds{instance="a",consumergroup="healthy",topic="t",partition="0"}', values: 60x20 stale}
      - {series: 'kafka_consumergroup_lag{instance="a",consumergroup="healthy",topic="t",partition="0"}', values: 50x40}
      - {series: 'kafka_consumergroup_members{instance="a",consumergroup="healthy"}', values: 1x40}
      - {series: 'kscope_finding{instance="a",rule="stalled",severity="warning",consumergroup="pill"}', values: 1x20 stale}
      - {series: 'kscope_consumergroup_lag_seconds{instance="a",consumergroup="pill",topic="t",partition="0",method="fetch"}', values: 900x20 stale}
      - {series: 'kscope_consumergroup_lag_seconds{instance="b",consumergroup="healthy",topic="t",partition="0",method="fetch"}', values: 900x20 stale}
    promql_expr_test:
      - expr: count by (alertname, instance, consumergroup) (ALERTS{alertstate="firing"})
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="KafkaError",instance="a"}', value: 1}
          - {labels: '{alertname="KafkaGroupBehind",instance="a",consumergroup="pill"}', value: 1}
          - {labels: '{alertname="KafkaGroupBehind",instance="b",consumergroup="healthy"}', value: 1}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 28m}
      - expr: count by (alertname, instance, consumergroup) (ALERTS{alertstate="firing"})
        eval_time: 39m
        exp_samples: [{labels: '{alertname="KafkaGroupBehind",instance="a",consumergroup="healthy"}', value: 1}]
