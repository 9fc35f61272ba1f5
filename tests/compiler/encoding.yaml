name: aÿ
