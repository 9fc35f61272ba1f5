name: harbour
x-common: &common
  restart: unless-stopped
  logging:
    options: { max-size: 10m }
services:
  web:
    <<: *common
    build:
      context: .
      args: [VERSION=2]
    command: ["node", "server.js"]
    ports:
      - "127.0.0.1:8080:80"
      - "${DEBUG_PORT:-9229}:9229"
      - { target: 443, published: "8443" }
    environment: { LOG_LEVEL: info, WORKERS: 4, TOKEN: }
    depends_on:
      db: { condition: service_healthy }
    networks: [default, storage]
    volumes:
      - ./static:/srv/static:ro
  db:
    <<: *common
    image: postgres:17
    mem_limit: 512m
    healthcheck:
      test: [CMD, pg_isready]
      interval: 1m30s
    networks:
      storage: { aliases: [postgres] }
    secrets: [password]
    volumes:
      - { type: volume, source: data, target: /var/lib/postgresql/data }
networks:
  storage: { internal: true }
volumes:
  data:
secrets:
  password: { file: ./password.txt }
