price: 30
paid: 10
---
price: 30
paid: 31
