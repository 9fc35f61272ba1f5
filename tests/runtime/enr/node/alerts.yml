# promtool unit tests for docs/operations/alerts.yml.
rule_files:
  - alerts.yml
evaluation_interval: 15s
tests:
  - name: The leader goes down.
    interval: 15s
    input_series:
      - series: up{job="enr", instance="a"}
        values: 1x8 0x20
      - series: enr_raft_is_leader{job="enr", instance="a"}
        values: 1x8 0x20
    alert_rule_test:
      - eval_time: 2m
        alertname: EnrNodeDown
      - eval_time: 5m
        alertname: EnrNodeDown
        exp_alerts:
          - exp_labels: {job: enr, instance: a}
            exp_annotations: {summary: a is not responding.}
      - eval_time: 2m
        alertname: EnrNoLeader
      - eval_time: 5m
        alertname: EnrNoLeader
        exp_alerts:
          - exp_annotations: {summary: "The region has no leader: payments cannot commit."}
  - name: One of two replicas lags. A node that is not a voter is ignored.
    interval: 15s
    input_series:
      - series: enr_raft_applied_index{instance="a"}
        values: 5000+100x20
      - series: enr_raft_applied_index{instance="b"}
        values: 5000x20
      - series: enr_raft_applied_index{instance="c"}
        values: 0x20
      - series: enr_raft_is_voter{instance="a"}
        values: 1x20
      - series: enr_raft_is_voter{instance="b"}
        values: 1x20
      - series: enr_raft_is_voter{instance="c"}
        values: 0x20
    alert_rule_test:
      - eval_time: 1m
        alertname: EnrReplicaLagging
      - eval_time: 5m
        alertname: EnrReplicaLagging
        exp_alerts:
          - exp_labels: {instance: b}
            exp_annotations: {summary: b is 2000 entries behind.}
  - name: Core errors and invalid signatures.
    interval: 15s
    input_series:
      - series: enr_core_errors_total{instance="a"}
        values: 0x8 1x20
      - series: enr_messages_dropped_total{instance="a", reason="bad_signature"}
        values: 0+30x40
    alert_rule_test:
      - eval_time: 1m
        alertname: EnrCoreErrors
      - eval_time: 3m
        alertname: EnrCoreErrors
        exp_alerts:
          - exp_labels: {instance: a}
            exp_annotations: {summary: a had an internal error; see its log.}
      - eval_time: 3m
        alertname: EnrBadSignatures
      - eval_time: 9m
        alertname: EnrBadSignatures
        exp_alerts:
          - exp_labels: {instance: a, reason: bad_signature}
            exp_annotations: {summary: a is receiving messages with invalid signatures.}
