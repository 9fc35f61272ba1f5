---
base: &base {cpu: .5, memory: 0x100}
name: no
on: on
ports: {80: http, 0x1BB: https}
limits:
  <<: *base
  cpu: 2
---
