name: é
x: "a b"
replicas: many things
