# A single server that survives the loss of any two of its six disks (docs/disks.md).
# Mount the disks at /mnt/flare/disk1 to /mnt/flare/disk6 on the host, and then run:
#     chown 10001 /mnt/flare/disk*
#     export FLARE_ROOT_SECRET_KEY=…          # 8 to 128 characters of your choice
#     docker compose -f dist/compose/six-disks.yml up -d
name: flare
services:
  flare:
    extends: {file: one-node.yml, service: flare}
    environment:
      FLARE_DISKS: /mnt/flare/disk{1...6}
    volumes:
      # With "rslave", the container sees disks that are mounted or replaced after it has started.
      - /mnt/flare:/mnt/flare:rslave
volumes:
  data:
