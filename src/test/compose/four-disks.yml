# One server with erasure coding on four volumes.
services:
  minio:
    image: quay.io/minio/minio:RELEASE.2025-04-22T22-12-26Z
    command: ["server", "/data{1...4}"]
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: change-this-password
      MINIO_CONSOLE_ADDRESS: ":8900"
    volumes: ["disk1:/data1", "disk2:/data2", "disk3:/data3", "disk4:/data4"]
    healthcheck:
      test: ["CMD", "mc", "ready", "local"]
  create-buckets:
    image: minio/mc
    depends_on: [minio]
    environment:
      MC_HOST_local: http://admin:change-this-password@minio:9000
    entrypoint: sh -c "mc ready local && mc mb --ignore-existing local/media && mc version enable local/media"
volumes:
  disk1:
  disk2:
  disk3:
  disk4:
x-expected:
  credentials: [admin, change-this-password]
  console-port: 8900
  buckets: {media: private}
