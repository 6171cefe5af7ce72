# A self-hosted server: credentials in secrets, other ports, a host directory, and a shell as the entry point.
services:
  minio:
    image: quay.io/minio/minio
    user: "1000:1000"
    read_only: true
    entrypoint: sh
    command: -c 'exec minio server --address 0.0.0.0:9100 --console-address=:9090 --quiet /srv/objects'
    environment:
      MINIO_ROOT_USER_FILE: /run/secrets/minio_user
      MINIO_ROOT_PASSWORD_FILE: minio_password
      MINIO_SERVER_URL: http://minio:9100
    secrets: [minio_user, minio_password]
    volumes:
      - ./objects:/srv/objects
    healthcheck:
      test: curl -f http://localhost:9100/minio/health/ready
  create-buckets:
    image: minio/mc
    depends_on:
      minio: {condition: service_healthy}
    entrypoint:
      - sh
      - -ec
      - |
        mc alias set home http://minio:9100 owner 'a long pass phrase'
        mc mb --ignore-existing --with-lock home/backups
secrets:
  minio_user: {file: ./user.txt}
  minio_password: {file: ./password.txt}
x-files:
  user.txt: "owner\n"
  password.txt: "a long pass phrase\r\n"
x-expected:
  credentials: [owner, a long pass phrase]
  port: 9100
  console-port: 9090
  buckets: {backups: private}
