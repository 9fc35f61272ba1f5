# Tests of docs/operations/alerts.yml for promtool: what is measured, and which alerts follow.
rule_files:
  - alerts.yml
evaluation_interval: 15s
tests:
  - name: A node is gone, and nobody leads.
    interval: 15s
    input_series:
      - series: up{job="enr", instance="a"}
        values: 1x8 0x20
      - series: enr_leads{job="enr", instance="a"}
        values: 1x8 0x20
    alert_rule_test:
      - eval_time: 2m
        alertname: EnrNodeIsGone
      - eval_time: 5m
        alertname: EnrNodeIsGone
        exp_alerts:
          - exp_labels: {job: enr, instance: a}
            exp_annotations: {summary: a does not answer.}
      - eval_time: 2m
        alertname: EnrNobodyLeads
      - eval_time: 5m
        alertname: EnrNobodyLeads
        exp_alerts:
          - exp_annotations: {summary: "Nobody leads the region: nothing can be paid."}
  - name: One of two copies of the books does not follow. A node without books does not matter.
    interval: 15s
    input_series:
      - series: enr_entries_applied{instance="a"}
        values: 5000+100x20
      - series: enr_entries_applied{instance="b"}
        values: 5000x20
      - series: enr_entries_applied{instance="c"}
        values: 0x20
      - series: enr_votes{instance="a"}
        values: 1x20
      - series: enr_votes{instance="b"}
        values: 1x20
      - series: enr_votes{instance="c"}
        values: 0x20
    alert_rule_test:
      - eval_time: 1m
        alertname: EnrBooksFallBehind
      - eval_time: 5m
        alertname: EnrBooksFallBehind
        exp_alerts:
          - exp_labels: {instance: b}
            exp_annotations: {summary: b is 2000 entries behind.}
  - name: Faults and forged messages.
    interval: 15s
    input_series:
      - series: enr_faults_total{instance="a"}
        values: 0x8 1x20
      - series: enr_forged_total{instance="a"}
        values: 0+30x40
    alert_rule_test:
      - eval_time: 1m
        alertname: EnrNodeHasFaults
      - eval_time: 3m
        alertname: EnrNodeHasFaults
        exp_alerts:
          - exp_labels: {instance: a}
            exp_annotations: {summary: a has a fault; its journal tells which.}
      - eval_time: 3m
        alertname: EnrForgedMessages
      - eval_time: 9m
        alertname: EnrForgedMessages
        exp_alerts:
          - exp_labels: {instance: a}
            exp_annotations: {summary: Somebody sends forged messages to a.}
