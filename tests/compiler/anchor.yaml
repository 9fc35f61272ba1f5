name: &a a
---
name: *a
