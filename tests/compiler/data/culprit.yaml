digits:
  - 1
  - 20
  - 30
primes:
  - 3
  - 5
by_number:
  9: true
  10: false
size: tiny
tasks:
  sweep:
    high: 1
    after: [dust]
  cook:
    low: 2
  buy: {}
task: 1
backwards: [0, 1, 1]
