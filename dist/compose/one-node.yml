# A single server that stores its data in the volume "data".
#     export FLARE_ROOT_SECRET_KEY=…          # 8 to 128 characters of your choice
#     docker compose -f dist/compose/one-node.yml up -d
name: flare
services:
  flare:
    image: flare:0.1.0
    build: ../..
    environment:
      FLARE_ROOT_ACCESS_KEY: admin
      FLARE_ROOT_SECRET_KEY: ${FLARE_ROOT_SECRET_KEY:?}
      # Optional. Without it, the server generates a token and stores it in /data/admin-token.
      FLARE_ADMIN_TOKEN:
    ports:
      - "8000:8000"
      - "127.0.0.1:8001:8001"
    volumes:
      - data:/data
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 2g
    # Longer than flare.shutdown-limit, so that transfers in flight can finish.
    stop_grace_period: 90s
    restart: unless-stopped
volumes:
  data:
