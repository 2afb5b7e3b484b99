# One node for all instances of an application, with backups and without PostgreSQL. docs/container.md has the commands.
# It needs:
#   TIME_MACHINE_KEY                   your API key: 16 to 256 characters
#   TIME_MACHINE_ENCRYPTION_KEY_FILE   the absolute path of a file with the encryption key, which user 1654 can read
# Containers in the same network reach it at http://time-machine:8001, and this machine at http://127.0.0.1:8001.

name: time-machine-single

services:
  time-machine:
    image: time-machine
    pull_policy: never
    build:
      context: ../..
      dockerfile: deploy/container/Dockerfile
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    restart: unless-stopped
    stop_grace_period: 60s
    environment:
      TIMEMACHINE_NODE__REPLICAS: 1
      TIMEMACHINE_API__ADMINKEY: ${TIME_MACHINE_KEY:?}
      TIMEMACHINE_ENCRYPTION__KEYFILE: /run/secrets/encryption-key
      TIMEMACHINE_BACKUP__DIRECTORY: /backups
      TIMEMACHINE_BACKUP__KEEP: 7
      # For tm inside the container.
      TIME_MACHINE_KEY: ${TIME_MACHINE_KEY:?}
    secrets: [encryption-key]
    ports: ["127.0.0.1:8001:8001"]
    volumes:
      - data:/data
      # TIME_MACHINE_BACKUPS may name a directory on another disk, to which user 1654 can write.
      - ${TIME_MACHINE_BACKUPS:-backups}:/backups

secrets:
  encryption-key:
    file: ${TIME_MACHINE_ENCRYPTION_KEY_FILE:?}

volumes:
  data:
  backups:
