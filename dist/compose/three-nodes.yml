# Three nodes behind a proxy. Each node stores a full copy of the data, so the cluster survives the loss of any one container.
# It does not survive the loss of the host. For a cluster on three machines, see docs/cluster.md.
#     export FLARE_ROOT_SECRET_KEY=… FLARE_ADMIN_TOKEN=…               # of your choice
#     export FLARE_CLUSTER_SECRET=$(head -c 32 /dev/urandom | od -An -tx1 | tr -d ' \n')      # save it: every start needs it
#     docker compose -f dist/compose/three-nodes.yml up -d
name: flare-cluster
x-node: &node
  image: flare:0.1.0
  build: ../..
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 2g
  # Longer than flare.shutdown-limit, so that transfers in flight can finish.
  stop_grace_period: 90s
  restart: unless-stopped
x-environment: &environment
  FLARE_ROOT_ACCESS_KEY: admin
  FLARE_ROOT_SECRET_KEY: ${FLARE_ROOT_SECRET_KEY:?}
  FLARE_ADMIN_TOKEN: ${FLARE_ADMIN_TOKEN:?}
  FLARE_CLUSTER_SECRET: ${FLARE_CLUSTER_SECRET:?}

services:
  node-1:
    <<: *node
    hostname: node-1
    command: [server, -Dflare.raft.peer=node-1]
    environment: {<<: *environment, FLARE_BIND: node-1}
    volumes: ["node-1:/data", "./three-nodes.conf:/opt/flare/conf/flare.conf:ro"]
  node-2:
    <<: *node
    hostname: node-2
    command: [server, -Dflare.raft.peer=node-2]
    environment: {<<: *environment, FLARE_BIND: node-2}
    volumes: ["node-2:/data", "./three-nodes.conf:/opt/flare/conf/flare.conf:ro"]
  node-3:
    <<: *node
    hostname: node-3
    command: [server, -Dflare.raft.peer=node-3]
    environment: {<<: *environment, FLARE_BIND: node-3}
    volumes: ["node-3:/data", "./three-nodes.conf:/opt/flare/conf/flare.conf:ro"]
  proxy:
    image: nginx:stable
    ports: ["8000:8000"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]
    depends_on: [node-1, node-2, node-3]
    restart: unless-stopped
    networks:
      default:
        ipv4_address: 172.30.83.2
networks:
  default:
    ipam:
      # The subnet is fixed so that three-nodes.conf can trust only the proxy's address. If it is in use, change both files.
      config: [{subnet: 172.30.83.0/24, gateway: 172.30.83.1, ip_range: 172.30.83.128/25}]
volumes:
  node-1:
  node-2:
  node-3:
