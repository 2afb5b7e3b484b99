# docs/kubernetes.md shows how to use these values.

# The name of all objects; by default, that of the release. Set it in a subchart. It is a part of the names of the
# nodes and their volumes, so never change it later.
fullnameOverride: ""

image:
  # Required: where you have pushed the image, such as registry.example/time-machine.
  repository: ""
  # By default, the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # The names of secrets.
  pullSecrets: []

# One node that needs neither PostgreSQL nor certificates, and writes its own backups to backup.claim. It ignores sql
# and tls. An installed release cannot change this value.
singleNode: false

# The number of nodes of a cluster. With fewer than three, each job has only one copy.
replicas: 3

# The chart creates no secret. These name an existing one, and a key in it.
# The connection string of PostgreSQL.
sql: { secret: time-machine, key: sql }
# An API key with all scopes: 16 to 256 characters.
apiKey: { secret: time-machine, key: api-key }
# The key for the credentials of routes, which a restore needs. Without a secret, the nodes keep one in their SQL database.
encryptionKey: { secret: time-machine, key: encryption-key }

# Secrets with tls.crt, tls.key and ca.crt, as cert-manager writes them.
tls:
  # For mutual TLS between the nodes. To do without, set it to "", and settings.Tls.AllowPlain to true.
  secret: time-machine-tls
https:
  # For REST, which is plain HTTP without it. The certificate must be valid for SERVICE.NAMESPACE.svc.
  secret: ""

# The sections of docs/settings.md, such as { Webhooks: { AllowNetworks: ["*.svc.cluster.local"] } }.
# They are stored in an annotation of the pods, so pass secret ones through env.
settings: {}
env: []
# More files for the nodes, such as an issuer's AuthorityFile, KeysFile or TokenFile. Both lists have the form of
# Kubernetes. docs/issuers.md has the values with which pods use the tokens of their service accounts.
extraVolumes: []
extraVolumeMounts: []
# The limit of /tmp in each pod, where 'tm --output csv' collects its rows. Kubernetes evicts a pod that exceeds it.
tmpSize: 4Gi

# The volume of each node. Kubernetes does not let an upgrade change these. A class with 3,000 IOPS serves about 500
# cancels a second: see docs/capacity.md.
storage:
  size: 20Gi
  className: ""

# A node divides its memory limit among its parts. It needs at least 512Mi, and 2Gi suits about 20 million jobs.
resources:
  requests: { cpu: 500m, memory: 2Gi }
  limits: { memory: 2Gi }

spread:
  # "required" keeps a pod pending rather than start it beside another one.
  hosts: preferred
  zones: preferred
  # With required zones, set 3. Otherwise one of only two zones can get a majority of the pods.
  zonesMin: 0
  # Whether the label topology.kubernetes.io/zone of each pod sets Node:Zone. It matters with more than three nodes.
  replicasByZone: false

nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1654
  runAsGroup: 1654
  fsGroup: 1654
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }

service:
  type: ClusterIP
  annotations: {}

# Decommissions nodes before an upgrade removes their pods.
scaleHook: true
# Refuses changes that would remove pods without that hook. It needs the right to create admission policies.
scaleGuard: true

backup:
  # An existing PersistentVolumeClaim. Without one, there are no backups.
  claim: ""
  # In UTC. "17 * * * *" is hourly, and "" mounts the claim only for a restore.
  # A single node makes a backup each day, or as often as settings.Backup.IntervalMinutes says.
  schedule: "17 2 * * *"
  keep: 7

# The resources of the pods that run tm: backups, hooks and tests.
jobResources:
  requests: { cpu: 100m, memory: 256Mi }
# Their annotations. An ordinary sidecar would keep such a pod from ending, so these ask a mesh for a native one.
jobAnnotations:
  sidecar.istio.io/nativeSidecar: "true"
  config.alpha.linkerd.io/proxy-enable-native-sidecar: "true"
  config.beta.linkerd.io/proxy-enable-native-sidecar: "true"

# These need the Prometheus operator.
monitoring:
  serviceMonitor: false
  alerts: false
  # Prometheus needs a key to see the names of databases and routes. By default it sends apiKey, but the scope
  # cluster:read is enough. Example: { secret: time-machine, key: monitoring-key }
  apiKey: {}
  # The labels by which your Prometheus selects both.
  labels: {}

# Only for 'helm template': the arguments of tm for a single pod, such as a restore. With singleNode, the
# commands of 'tm node' get the settings and the volume of the node, which must be stopped.
run: []
