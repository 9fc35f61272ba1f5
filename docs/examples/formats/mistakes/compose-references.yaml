services:
  web:
    image: example/web
    depends_on: [database]
    networks: [default]
  db:
    image: postgres:17
    networks: [storage]
    volumes: ["data:/var/lib/postgresql/data"]
    secrets: [password]
secrets:
  password: { file: ./password.txt }
