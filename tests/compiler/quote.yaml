name: "a
