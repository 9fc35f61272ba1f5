a: &a {x: 1}
name: a
ignored: {1: a, 0x1: b}
<<: *a
<<: *a
name: b
