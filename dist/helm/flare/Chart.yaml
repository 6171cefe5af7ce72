apiVersion: v2
name: flare
description: An S3-compatible object store, as one server or as a cluster
type: application
version: 0.1.0
appVersion: "0.1.0"
# The preStop action "sleep" is enabled by default since Kubernetes 1.30.
kubeVersion: ">=1.30.0-0"
keywords: [s3, object-storage]
