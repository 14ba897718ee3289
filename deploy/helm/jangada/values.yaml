# The objects are named after the release, or RELEASE-nameOverride, or fullnameOverride.
# Choose the name at the first installation: the volumes are named after it.
nameOverride: ""
fullnameOverride: ""

# The number of members. Use an odd number. 0 pauses the cluster and keeps its members.
replicas: 3

# No registry has the image. Build it with deploy/Containerfile.
image:
  repository: jangada
  tag: latest
  pullPolicy: IfNotPresent
  pullSecrets: []

# The server divides the memory limit itself. It needs at least 256Mi.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

storage:
  size: 8Gi
  className: ""

ports:
  client: 2379
  peer: 2380
  # Health checks and metrics, without TLS.
  metrics: 2381
  # A pod without data reports that here, while it waits for the cluster.
  founding: 2382

clusterDomain: cluster.local

# The chart needs tls.secretName, or this waiver. Every pod that reaches a plain port can read and change all data.
insecure: false

tls:
  # A secret with tls.crt, tls.key and ca.crt. Clients and members then need a certificate of that authority.
  secretName: ""
  # A secret of the same form for the connections between members. Default: secretName.
  peerSecretName: ""

auth:
  # A secret with the keys username and password of a user with the role root. Needed if the cluster has users.
  secretName: ""

# Further settings of the server, as in its configuration file.
settings:
  auto-compaction-retention: 1h

# Further variables of the servers, such as JANGADA_JAVA_OPTS. The lists env and extraEnv have the same effect.
env: []
extraEnv: []
extraEnvFrom: []

# Further volumes of the servers, in the form of a pod's specification.
extraVolumes: []
extraVolumeMounts: []

# Continuous backups. Further settings, such as backup-retention, belong in `settings`.
archive:
  # s3://BUCKET/PREFIX, or file:/FOLDER in one of extraVolumeMounts that all pods share. Empty turns them off.
  url: ""
  # A public key of age. Empty turns encryption off.
  publicKey: ""
  # A secret with variables such as AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_ENDPOINT_URL.
  secretName: ""

# If no pod has data, the cluster starts with the state in `file` or at `url`. It uses the same values only once.
restore:
  # The path of a backup in one of extraVolumeMounts.
  file: ""
  # An archive, with the moment and the timeline in it. Default: the latest ones.
  url: ""
  time: ""
  timeline: ""
  # A secret whose entry `identity` has the secret key of age. Remove it after the restore.
  identitySecretName: ""
  # Keeps the revision, the history and the leases, for a planned move. No client may have seen a later write.
  keepRevision: false

backup:
  enabled: false
  schedule: "0 3 * * *"
  # After a successful backup, those older than this are deleted.
  keepDays: 14
  # An existing volume claim. Default: a new one, which stays when the release is removed.
  claimName: ""
  size: 20Gi
  className: ""
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
    limits:
      memory: 1Gi

# Objects for the Prometheus Operator, and the dashboard for the sidecar of Grafana.
monitoring:
  enabled: false
  labels: {}

serviceAccount:
  # For example eks.amazonaws.com/role-arn, which gives the servers a role for the archive.
  annotations: {}

podAnnotations: {}
nodeSelector: {}
tolerations: []
# Default: the pods prefer different nodes.
affinity: {}
priorityClassName: ""

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
