# Three nodes and their PostgreSQL database on one machine, to try out. docs/container.md has the commands. It needs:
#   TIME_MACHINE_PASSWORD     of the database, any
#   TIME_MACHINE_KEY_SHA256   the SHA-256 of your API key, in hexadecimal
# REST is on ports 8001 to 8003 of this machine's loopback, and takes the key. The nodes talk to each other and to
# PostgreSQL without TLS: the network "nodes" is internal, and nobody else is on it.

name: time-machine

x-node: &node
  image: time-machine
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  restart: unless-stopped
  stop_grace_period: 60s
  depends_on: [postgres]

x-settings: &settings
  TIMEMACHINE_SQL__PROVIDER: postgresql
  TIMEMACHINE_SQL__CONNECTIONSTRING: >-
    Host=postgres;Username=timemachine;Password=${TIME_MACHINE_PASSWORD:?};Database=timemachine;SSL Mode=Disable
  TIMEMACHINE_NODE__EXPECTEDNODES: 3
  TIMEMACHINE_LISTEN__ADDRESS: 0.0.0.0
  TIMEMACHINE_TLS__ALLOWPLAIN: "true"
  # Recipients are containers too: Docker and podman give them addresses of these networks.
  TIMEMACHINE_WEBHOOKS__ALLOWNETWORKS__0: 172.16.0.0/12
  TIMEMACHINE_WEBHOOKS__ALLOWNETWORKS__1: 10.89.0.0/16
  TIMEMACHINE_API__KEYS__0__NAME: compose
  TIMEMACHINE_API__KEYS__0__SHA256: ${TIME_MACHINE_KEY_SHA256:?}
  TIMEMACHINE_API__KEYS__0__SCOPES__0: "read:*"
  TIMEMACHINE_API__KEYS__0__SCOPES__1: "write:*"
  TIMEMACHINE_API__KEYS__0__SCOPES__2: "admin:*"
  TIMEMACHINE_API__KEYS__0__SCOPES__3: "cluster:read"
  TIMEMACHINE_API__KEYS__0__SCOPES__4: "cluster:admin"

services:
  postgres:
    image: postgres:17
    restart: unless-stopped
    environment:
      POSTGRES_USER: timemachine
      POSTGRES_PASSWORD: ${TIME_MACHINE_PASSWORD:?}
      POSTGRES_DB: timemachine
    volumes: [postgres:/var/lib/postgresql/data]
    networks: [nodes]

  node1:
    <<: *node
    # Only one service builds the image, because parallel builds of one tag can fail.
    build:
      context: ../..
      dockerfile: deploy/container/Dockerfile
    environment:
      <<: *settings
      TIMEMACHINE_NODE__NAME: node1
      TIMEMACHINE_LISTEN__SILOADDRESS: node1.nodes
    ports: ["127.0.0.1:8001:8001"]
    volumes: [node1:/data]
    networks:
      nodes: { aliases: [node1.nodes] }
      outside:

  node2:
    <<: *node
    environment:
      <<: *settings
      TIMEMACHINE_NODE__NAME: node2
      TIMEMACHINE_LISTEN__SILOADDRESS: node2.nodes
    ports: ["127.0.0.1:8002:8001"]
    volumes: [node2:/data]
    networks:
      nodes: { aliases: [node2.nodes] }
      outside:

  node3:
    <<: *node
    environment:
      <<: *settings
      TIMEMACHINE_NODE__NAME: node3
      TIMEMACHINE_LISTEN__SILOADDRESS: node3.nodes
    ports: ["127.0.0.1:8003:8001"]
    volumes: [node3:/data]
    networks:
      nodes: { aliases: [node3.nodes] }
      outside:

networks:
  # The alias of a node exists only in this network, so its silo port is not opened in the other.
  nodes:
    internal: true
  # Recipients of webhooks are reached by this one.
  outside:

volumes:
  postgres:
  node1:
  node2:
  node3:
