name: a name, that is ] too long # a comment
replicas: 0
ports: {é: "é", 70000: x}
args:
  - 3.10
  - 'it''s'
  - {a: b}
limits:
  cpu: |
    two
    cores
---
name:
limits: &wrong {cpu: 0, memory: 1}
args: *wrong
