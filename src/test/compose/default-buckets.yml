# Bitnami's image: no command, its own data path, and buckets in a variable.
services:
  minio:
    image: bitnami/minio:2025
    environment:
      - MINIO_ROOT_USER=storage
      - MINIO_ROOT_PASSWORD=storage-password
      - MINIO_DEFAULT_BUCKETS=documents,avatars:download
      - MINIO_BROWSER=on
      - BITNAMI_DEBUG=true
    ports: ["9000:9000", "9001:9001"]
    volumes:
      - minio-data:/bitnami/minio/data
    healthcheck:
      test: ["CMD", "curl", "-f", "http://localhost:9000/minio/health/live"]
volumes:
  minio-data:
x-expected:
  credentials: [storage, storage-password]
  console-port: 9001
  buckets: {documents: private, avatars: readable}
