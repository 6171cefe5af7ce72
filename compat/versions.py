"""What the run installs, and in which versions; compat/run --newest takes the newest instead. For npm and Maven see js/ and java/."""

# Virtual environments, each with packages of PyPI.
PYTHON = {
    "awscli": ["awscli==1.46.3"],
    "clients": ["boto3==1.45.15", "s3cmd==2.4.0", "ruff==0.17.9"],
    "brokers": ["boto3==1.45.15", "confluent-kafka==2.16.2", "nats-py==2.17.0", "pika==1.5.2"],
    "compose": ["pyyaml==6.0.5"],
    "minio": ["minio==7.2.20"],
    "pyarrow": ["pyarrow==27.0.0"],
    "spark": ["pyspark==4.3.0"],
    "deltalake": ["deltalake==1.8.0", "polars==2.2.0"],
    "chdb": ["chdb==4.6.0"],
    "pyiceberg": ["pyiceberg[pyarrow,sql-sqlite]==0.12.0"],
    "barman": ["barman[cloud]==3.20.1"],
    "ansible": ["ansible==15.1.0", "boto3==1.45.15"],
}
# Environments of conda-forge.
CONDA = {
    "awscli": ["awscli==2.36.47"],
    "s5cmd": ["s5cmd==2.3.0"],
    "opentofu": ["opentofu==1.11.5"],
    "terraform-aws": ["opentofu==1.11.5", "terraform-provider-aws==6.46.0"],
    "minio": ["minio-server==2025.01.20.14.49.07", "minio-client==2025.08.13.08.35.41", "rclone==1.73.3"],
    "rabbitmq": ["rabbitmq-server==4.2.5"],
    "seaweedfs": ["seaweedfs==4.18"],
    "garage": ["garage==2.2.0"],
    "release": ["actionlint==1.7.12", "shellcheck==0.11.0", "kubernetes-helm==4.2.0"],
    "kubernetes": ["kubernetes-server==1.34.3", "kubernetes-client==1.34.3", "kubernetes-helm==4.2.0", "etcd==3.4.16"],
    "vault": ["vault==2.0.1"],
    "postgresql": ["postgresql==18.6"],
    # Debian 12's pgBackRest supports no later PostgreSQL, so a single "=" keeps this version with --newest too.
    "pgbackrest": ["postgresql=15.18"],
    "duckdb": ["duckdb==1.5.1", "duckdb-extension-httpfs==1.5.1"],
}
# The servers from Maven Central.
KAFKA = "4.4.0"
KEYCLOAK = "26.8.4"
# Go programs, built from source.
GO = {
    "rclone": "github.com/rclone/rclone@v1.76.1",
    "restic": "github.com/restic/restic/cmd/restic@v0.20.0",
    "registry": "github.com/distribution/distribution/v3/cmd/registry@v3.1.5",
}
# The library for the LDAP logins in ldap/from_minio.py.
MINIO_GO = "github.com/minio/minio-go/v7@v7.4.1"
