args: !Join [a]
