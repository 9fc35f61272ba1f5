name: a
limits:
	cpu: 1
