replicas: !!int 1.5
