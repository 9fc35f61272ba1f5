name: a
args: [a, b
on: c
