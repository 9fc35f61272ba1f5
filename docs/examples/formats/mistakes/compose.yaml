services:
  web:
    image: example/web
    restart: sometimes
    ports:
      - "8080:80"
      - "80800:80"
    enviroment:
      LOG_LEVEL: info
    volumes:
      - type: bind
        target: /srv/static
  db:
    image: postgres:17
    networks: [storage]
    network_mode: host
    healthcheck:
      test: [pg_isready]
      interval: 30
  worker:
    command: work
networks:
  storage:
