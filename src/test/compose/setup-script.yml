# The most common kind: MinIO's own image, and a second service that creates the buckets with mc.
services:
  minio:
    image: minio/minio:latest
    command: server /data --console-address ":9001"
    environment:
      MINIO_ROOT_USER: minioadmin
      MINIO_ROOT_PASSWORD: minioadmin
    ports: ["9000:9000", "9001:9001"]
    volumes:
      - minio-data:/data
    healthcheck:
      test: ["CMD", "mc", "ready", "local"]
      interval: 5s
  create-buckets:
    image: minio/mc
    depends_on: [minio]
    entrypoint: >
      /bin/sh -c "
      until mc alias set local http://minio:9000 minioadmin minioadmin; do sleep 1; done &&
      mc ready local &&
      mc mb --ignore-existing local/uploads local/assets local/shared &&
      mc anonymous set download local/assets &&
      mc anonymous set public local/shared
      "
volumes:
  minio-data:
x-expected:
  credentials: [minioadmin, minioadmin]
  console-port: 9001
  buckets: {uploads: private, assets: readable, shared: writable}
