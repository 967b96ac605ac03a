# Three replicas that keep their data. See docs/deploying.md. First create the secret in a file .env beside this one:
#   (umask 077; echo "QUORATE_SECRET=$(openssl rand -hex 32)" > .env)
name: orders

# One service for each replica, because the replicas of one service would share a named volume.
x-replica: &replica
  image: quorate:local
  command:
    - agent
    - --data-dir=/data/node
    - --form=orders
    - --seed=orders-peers
    - --size=3
    - --secret-file=/run/secrets/quorate
  networks:
    default:
      aliases: [orders-peers]      # the name has the addresses of all running containers
  secrets:
    - { source: quorate, uid: "10001", gid: "10001", mode: 0400 }
  healthcheck:
    test: [CMD, quorate, ready, --data-dir=/data/node]
    interval: 10s
    timeout: 10s
    retries: 2
    start_period: 60s
  stop_grace_period: 90s           # to move services, leave the cluster and close
  restart: unless-stopped

services:
  orders-0: { <<: *replica, hostname: orders-0, volumes: ["orders-0:/data"] }
  orders-1: { <<: *replica, hostname: orders-1, volumes: ["orders-1:/data"] }
  orders-2: { <<: *replica, hostname: orders-2, volumes: ["orders-2:/data"] }

volumes: { orders-0: {}, orders-1: {}, orders-2: {} }

secrets:
  quorate: { environment: QUORATE_SECRET }
