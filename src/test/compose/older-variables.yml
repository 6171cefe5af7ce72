# The dependency of an application: the older variables, the program's name in the command, and a region and a domain.
services:
  minio:
    image: minio/minio:RELEASE.2023-03-20T20-16-18Z
    command: minio server /minio_data
    environment:
      MINIO_ACCESS_KEY: application
      MINIO_SECRET_KEY: application-secret
      MINIO_REGION_NAME: eu-central-1
      MINIO_DOMAIN: minio
      MINIO_PROMETHEUS_AUTH_TYPE: public
    volumes:
      - minio-data:/minio_data
    healthcheck:
      test: ["CMD", "curl", "-f", "http://localhost:9000/minio/health/live"]
  create-buckets:
    image: minio/mc
    depends_on:
      minio: {condition: service_healthy}
    environment:
      MC_HOST_store: http://application:application-secret@minio:9000
    entrypoint: ["/bin/sh", "-c"]
    command:
      - |
        set -e
        mc mb -p store/warehouse
        mc anonymous set download store/warehouse
volumes:
  minio-data:
x-expected:
  credentials: [application, application-secret]
  console-port: 9001
  buckets: {warehouse: readable}
  domain: minio
