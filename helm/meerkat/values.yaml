# How many servers there are. They are one cluster; a client may be connected to any. Three and more go on when one is
# lost. `autoscaling.enabled` goes before it.
replicaCount: 1

# The served domains, as [example.com]; the first is the default. Empty: those of `config`, else localhost.
hosts: []

# A configuration file (the repository's config/meerkat.toml names all keys), best with `--set-file config=meerkat.toml`. It may contain templates,
# as {{ .Release.Namespace }}. What other values say goes before it. A change restarts one pod after the other.
config: ""
# The same as `config`, by the name that it has in MongooseIM's chart.
mimConfig: ""
# Accepted and ignored: there is no Erlang machine to configure.
vmConfig: ""

# What stands before the @ in the nodes' names.
nodeName: meerkat
# The secret by which nodes know each other. Empty: a random one is made, and kept by upgrades.
nodeCookie: ""
# A Secret that has it, under the key `cookie`.
nodeCookieSecret: ""

image:
  # Where the server's image is.
  repository: meerkat
  # Its tag. Empty: the version of the chart's server.
  tag: ""
  # Whether nodes ask for it again: Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
# Secrets with the registry's credentials, as [{name: registry}], for the image of PostgreSQL too.
imagePullSecrets: []

# A Secret of the type kubernetes.io/tls with the domains' certificate. A renewed one is used without a restart.
# Empty: each server signs one itself, which clients do not trust.
tlsCertSecret: ""
certManager:
  # An issuer of cert-manager, which makes the certificate of `hosts`, in `tlsCertSecret` if that is given.
  issuer: ""
  # ClusterIssuer, or Issuer for one in the release's namespace.
  kind: ClusterIssuer

service:
  lb:
    # Whether the service NAME-lb of the type LoadBalancer is there, by which clients come in.
    enabled: true
    # Its ports, of 5222 (STARTTLS), 5223 (TLS from the first byte), 5269 and 5270 (other servers), 5280 (HTTP) and 5443 (HTTPS).
    ports: [5222]
    # Local: servers see the clients' addresses, to which several limits apply. Cluster: they see those of nodes.
    externalTrafficPolicy: Local
# The balancer's address, where the cloud lets one choose.
loadBalancerIP: ""
# Annotations of NAME-lb, by which clouds are told about their balancers.
loadBalancerAnnotations: {}
nodeport:
  # Whether the service NAME-nodeport is there: port 5222 as a port of every node.
  enabled: false

ingress:
  # Whether an ingress leads to the HTTP port, with the web client, WebSocket, BOSH and uploads.
  enabled: false
  # The class of its controller. Empty: the default one.
  className: ""
  # Its annotations, as the largest body that the controller lets through.
  annotations: {}
  # Its host names. Uploads and invitations have URLs of the first one, with https.
  hosts: []
  # The networks of its controller, as [10.244.0.0/16], which is then believed about the clients' addresses and TLS.
  trustedProxies: []
  # Certificates of the controller, as [{secretName: files-tls, hosts: [files.example.com]}].
  tls: []

# The release's own PostgreSQL: one server, for a first cluster and for small ones.
postgresql:
  # Whether it is there, unless `rdbms` names another one. Without any, the only server keeps everything in SQLite.
  enabled: true
  # Its image. The servers are tested with version 15; a newer major version does not read an older one's data.
  image: postgres:15
  # The size of its volume. An upgrade of the release cannot change it.
  size: 8Gi
  # The class of its volume. Empty: the default one.
  storageClass: ""
  # What it asks for, and may have.
  resources:
    requests: { cpu: 250m, memory: 256Mi }
    limits: { memory: 1Gi }

# The database that all servers use.
rdbms:
  # An external PostgreSQL, as db.example.com:5432; several hosts with commas between them.
  host: ""
  # The database's name.
  database: meerkat
  # Its owner.
  username: meerkat
  # The owner's password. The release's own PostgreSQL has a random one if this is empty, and keeps its first one.
  password: ""
  # A Secret that has all this as a URL under the key `url`, as postgres://USER:PASSWORD@HOST/DATABASE.
  existingSecret: ""
  tls:
    # Whether it has to have TLS, and a certificate for its host name.
    required: false

redis:
  # A Redis that servers share, as rediss://cache.example.com:6379, without its password. Empty: none.
  url: ""
  # Its password.
  password: ""
  # A Secret that has it, under the key `password`.
  existingSecret: ""
  # Whether it is a Redis Cluster.
  cluster: false

kafka:
  # Brokers that are told what happens, as [kafka:9092]. Empty: none.
  brokers: []
  # Whether they have TLS.
  tls: false
  # PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. Empty: no login.
  sasl: ""
  # The name for it.
  username: ""
  # Its password.
  password: ""
  # A Secret that has it, under the key `password`.
  existingSecret: ""

# A bucket for uploads. Servers on PostgreSQL take uploads only with one, since each has a disk of its own.
s3:
  # The bucket's name. Empty: none.
  bucket: ""
  # Where it is, as https://s3.example.com. Empty: Amazon's of the region.
  endpoint: ""
  # Its region.
  region: us-east-1
  # The key that requests are signed with.
  accessKey: ""
  # Its secret.
  secretKey: ""
  # A Secret that has both, under the keys `accessKey` and `secretKey`.
  existingSecret: ""

# A Secret whose key `ca.crt` has the authorities of the certificates of PostgreSQL, Redis, Kafka and S3. Empty: those of
# the image.
caSecret: ""

persistence:
  # Whether each server has a volume. Without one it is a new node whenever its pod is made anew, and SQLite forgets all.
  enabled: true
  # Its size; SQLite and its uploads need more. An upgrade of the release cannot change it.
  size: 2Gi
  # Its class. Empty: the default one.
  storageClass: ""
  # Its access modes.
  accessModes: [ReadWriteOnce]

# What a server asks for, and may have: enough for 10 000 sessions, and for 100 000 (docs/kubernetes.md has the figures).
resources:
  requests: { cpu: 500m, memory: 256Mi }
  limits: { memory: 2Gi }

# How long a server may take to hand its clients to the others, and again to stop.
drainSeconds: 20

autoscaling:
  # Whether the number of servers follows their load.
  enabled: false
  # The fewest. With three, one may be lost.
  minReplicas: 3
  # The most.
  maxReplicas: 9
  # The share of the requested CPU that is aimed at, in percent. 0: it does not count.
  targetCPUUtilizationPercentage: 80
  # The same of the requested memory.
  targetMemoryUtilizationPercentage: 0

# Labels that a node has to have, for all pods.
nodeSelector: {}
# Taints that do not matter, for all pods.
tolerations: []
# Which nodes and neighbours a server wants, besides being spread over zones and nodes as far as there are any.
affinity: {}
# Annotations of the servers' pods.
podAnnotations: {}
# The servers' pods: who they run as. The defaults obey the restricted Pod Security Standard.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
# The same for their containers, and for that of PostgreSQL.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }

serviceAccount:
  # Whether the release makes one. It may read the servers' StatefulSet, so that one that stops knows whether it is wanted
  # again.
  create: true
  # Its name. Empty: that of the release, or `default` where none is made.
  name: ""
  # Its annotations.
  annotations: {}

networkPolicy:
  # Whether only servers reach the cluster's port and the release's PostgreSQL, and only pods the metrics.
  enabled: false

monitoring:
  serviceMonitor:
    # Whether the Prometheus operator is told to read the servers' metrics.
    enabled: false
    # Labels by which it finds this, as {release: prometheus}.
    labels: {}
  prometheusRule:
    # Whether it is given the alert rules.
    enabled: false
    # Labels by which it finds them.
    labels: {}
  dashboard:
    # Whether there is a ConfigMap with the dashboards for Grafana's sidecar.
    enabled: false
    # Labels by which it finds them.
    labels: { grafana_dashboard: "1" }

# Stands for the chart's name in the names of everything.
nameOverride: ""
# Stands for release and chart in the names of everything: NAME-0 is the first server.
fullnameOverride: ""
