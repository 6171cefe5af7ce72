image:
  # Required. If this is empty, build an image and push it to your registry.
  repository: ""
  # The default is the chart's appVersion. To pin a digest, use a value such as "0.1.0@sha256:...".
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# 1 for a single server, or 3 and more for a cluster. A cluster can grow later, but a single server cannot become a cluster.
replicas: 1

# The prefix of all resource names. The default is RELEASE-flare, or RELEASE if it contains "flare".
# A cluster stores the DNS names of its pods, so fullnameOverride and clusterDomain cannot change after the installation.
fullnameOverride: ""
clusterDomain: cluster.local

# The chart never generates credentials. Name an existing Secret, or give the values.
auth:
  # A Secret with the keys root-access-key, root-secret-key, admin-token and, for a cluster, cluster-secret.
  existingSecret: ""
  rootAccessKey: ""
  # 8 to 128 characters.
  rootSecretKey: ""
  adminToken: ""
  # At least 32 random characters. Only a cluster needs it.
  clusterSecret: ""

# Kubernetes does not allow changing these values after the installation.
persistence:
  # The number of volumes in each pod. Each is one disk for Flare, and holds both object data and metadata.
  disks: 1
  # The size of each volume.
  size: 50Gi
  # The default is the cluster's default StorageClass. "-" selects volumes without a class.
  storageClass: ""

# Buckets with their settings, such as {uploads: {}, backups: {versioning: true, quota: 50GiB}}.
buckets: {}
# Policy documents by name. Each user who lists one in policies gets a copy.
policies: {}
# Policy documents by name, which users and groups share.
namedPolicies: {}
# Groups with their named or built-in policies, such as {operators: {policies: [readonly]}}.
groups: {}
# Users with their policies, groups, trust rules and keys. See the README for an example.
users: {}
# Targets for notifications and replication. See the README for an example.
targets: {}

# Flare's settings without the prefix "flare.", such as {http.access-log: true}. They are stored in a ConfigMap, so the
# chart rejects secrets here. A change restarts the pods one at a time.
settings: {}
# Additional environment variables. A literal value of FLARE_JAVA_OPTS is added to the image's options. A value from
# valueFrom or envFrom replaces them, so it must set the heap size.
extraEnv: []
# Secrets and ConfigMaps with more variables, such as [{secretRef: {name: flare-audit}}].
envFrom: []
# Additional volumes of the pods, and their mounts in Flare's container.
extraVolumes: []
extraVolumeMounts: []

serviceAccount:
  create: false
  # The default is the name of the StatefulSet if create is true, and the namespace's default account if it is false.
  name: ""
  annotations: {}

oidc:
  # OpenID Connect providers by name, each with the settings of flare.oidc. See the README for an example.
  providers: {}
  # Adds the provider k8s, which accepts the tokens of this cluster's service accounts. It mounts a token of the
  # pods' own service account, because Kubernetes requires one for reading its signing keys.
  kubernetes:
    enabled: false
    # The issuer that 'kubectl get --raw /.well-known/openid-configuration' shows.
    issuer: https://kubernetes.default.svc.cluster.local
    audience: flare

encryption:
  # A Secret whose key encryption-key contains 64 hexadecimal digits. Without it, Flare generates the key and stores it on
  # the data volumes.
  existingSecret: ""

tls:
  # A Secret of the type kubernetes.io/tls. If it is set, the S3 endpoint accepts only HTTPS.
  existingSecret: ""

# The Service of the S3 endpoint. The admin port has a separate Service, which is always of the type ClusterIP.
service:
  type: ClusterIP
  port: 8000
  # For NodePort and LoadBalancer. With 0, Kubernetes chooses the port.
  nodePort: 0
  # For NodePort and LoadBalancer. "Local" keeps the client's address, which aws:SourceIp and the audit log need. It is
  # the default for LoadBalancer. For NodePort you must choose, because with "Local" only the nodes that run Flare respond.
  externalTrafficPolicy: ""
  annotations: {}

# The public host names, for an Ingress or HTTPRoutes.
hosts:
  s3: ""
  # If empty, the console is not published.
  console: ""
  # Set to true to also serve BUCKET.<hosts.s3> (virtual-hosted-style requests).
  bucketSubdomains: false
  # A domain for static websites. Each is served at BUCKET.<hosts.websites>.
  websites: ""
# The URL in the console's share links. The default is https://<hosts.s3>, or http:// for an Ingress without tlsSecret.
publicUrl: ""
# The addresses or CIDR blocks of the ingress controller's pods. Flare accepts X-Forwarded-For and X-Forwarded-Proto only
# from these. Required with ingress or httpRoute.
trustedProxies: []

ingress:
  enabled: false
  className: ""
  # A Secret with a certificate for all host names.
  tlsSecret: ""
  # The defaults make ingress-nginx stream bodies of any size. Other controllers ignore them.
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: "0"
    nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
    nginx.ingress.kubernetes.io/proxy-buffering: "off"

httpRoute:
  enabled: false
  # The Gateways to attach to, such as [{name: public, namespace: gateways}].
  parentRefs: []

# Allows only Flare's own pods to connect to the Raft and data ports.
networkPolicy:
  enabled: true
  # The peers that may connect to the S3 endpoint and to the admin port. An empty list allows all.
  s3From: []
  adminFrom: []

# Both need the Prometheus Operator. Use the labels that your Prometheus selects.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}

# The Java heap may use half of the memory limit.
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

# With "required", each pod of a cluster needs its own Kubernetes node. Use "preferred" only for tests, because Flare
# assumes that its pods fail independently.
podAntiAffinity: required
nodeAffinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}

# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # The default policy changes the owner of every file at each start, which can take hours.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# It must cover a delay of 5 seconds and flare.shutdown-limit, so that transfers in flight can finish.
terminationGracePeriodSeconds: 90
