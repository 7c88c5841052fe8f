# The number of nodes. They form one cluster, and a client may connect to any of them. Three or more tolerate the loss of one.
# 0 stops the cluster. Ignored with `autoscaling.enabled`.
replicaCount: 1
# Keep the pods and their volumes, but run no server in them, as a restore requires (docs/install/kubernetes-operations.md).
maintenance: false

# The served domains, such as [example.com]; the first is the default. Empty: the domains in `config`, or localhost.
hosts: []

# A configuration file, best given with `--set-file config=meerkat.toml`; config/meerkat.toml in the repository lists all keys. It
# may contain templates, such as {{ .Release.Namespace }}. Other values override it. A change restarts the pods one at a time.
config: ""
# An alias of `config`, as MongooseIM's chart names it. Either takes a mongooseim.toml, which the nodes convert
# (docs/migrate/mongooseim-configuration.md).
mimConfig: ""
# Accepted and ignored: there is no Erlang VM to configure.
vmConfig: ""
# Accepted and ignored, like `vmConfig`.
appConfig: ""
# Accepted and ignored: the nodes need neither Mnesia nor CETS.
volatileDatabase: ""
# For values of MongooseIM's chart. With mnesia, `rdbms.host` is ignored. With rdbms, `rdbms.tls.required` verifies the certificate
# only if `caSecret` is set.
persistentDatabase: ""
# Any text. A change restarts the pods one at a time.
rolloutId: ""

# The prefix of each node name, before the @. Empty: meerkat, or mongooseim in the chart of that name.
nodeName: ""
# The shared secret that authenticates the nodes. Empty: a random one is generated, and kept by upgrades. Changing it requires a
# stop of all nodes.
nodeCookie: ""
# A Secret that contains the cookie under the key `cookie`.
nodeCookieSecret: ""

image:
  # The server's image. No registry has the default: push the image to your own, or load it into the Kubernetes nodes.
  repository: meerkat
  # The image's tag. Empty: the chart's `appVersion`.
  tag: ""
  # Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
# Secrets with registry credentials, such as [{name: registry}]. They also apply to the PostgreSQL image.
imagePullSecrets: []

# A Secret of type kubernetes.io/tls with the certificate of the domains. A renewed certificate is used without a restart.
# Empty: each node uses a self-signed certificate, which clients do not trust.
tlsCertSecret: ""
certs:
  # The key of the certificate chain in `tlsCertSecret`. Empty: tls.crt, or the file in priv/ssl that a mongooseim.toml names.
  fullChain: ""
  # The key of the private key in `tlsCertSecret`. Empty: tls.key, or the file in priv/ssl that a mongooseim.toml names.
  privKey: ""
  # From older versions of MongooseIM's chart: the key of a file with both. It overrides the other two, unless it is fake_server.pem.
  fullChainWithKey: ""
certManager:
  # A cert-manager issuer that issues the certificate for `hosts`, into `tlsCertSecret` if that is set.
  issuer: ""
  # ClusterIssuer, or Issuer for one in the release's namespace.
  kind: ClusterIssuer
  # Also include the MUC and PubSub service domains of each of `hosts`, which users of other servers need. Create their DNS
  # records first: an ACME issuer issues nothing if it cannot validate one name.
  serviceDomains: false
  # Additional names for the certificate, such as [xmpp.example.com]. `serviceDomains` follows service domains that `config` or
  # `extraEnv` renames; list here those that `[[domain]]`, MongooseIM's `[[host_config]]` or `extraEnvFrom` sets.
  extraNames: []

service:
  # Accepted and ignored, as in MongooseIM's chart.
  type: ""
  # Accepted and ignored, as in MongooseIM's chart.
  port: 0
  lb:
    # Create the LoadBalancer Service NAME-lb, to which clients connect.
    enabled: true
    # The exposed ports: any of 5222 (STARTTLS), 5223 (direct TLS), 5269 and 5270 (federation), 5280 (HTTP) and 5443 (HTTPS).
    # A mongooseim.toml may also listen on 5285 (HTTPS), 5541 and 5561 (GraphQL). Empty: 5222, and those ports of
    # MongooseIM's chart on which a mongooseim.toml listens. Without that file, the chart mongooseim adds 5223, 5280 and 5285.
    ports: []
    # Local preserves the clients' addresses, to which several limits apply. Cluster replaces them with Kubernetes node addresses.
    externalTrafficPolicy: Local
  admin:
    # Create the ClusterIP Service NAME-admin for the admin API and the web console, on port 5551. Callers need a token. If `config`
    # has `[[listen.admin]]`, one of its entries must listen on that port and on the pod's address.
    enabled: true
# The load balancer's address, where the cloud lets you choose it.
loadBalancerIP: ""
# The controller that provides the load balancer, such as service.k8s.aws/nlb. It cannot be changed on an existing Service.
loadBalancerClass: ""
# The networks that may connect to the load balancer, such as [203.0.113.0/24]. Empty: all.
loadBalancerSourceRanges: []
# Annotations of NAME-lb, which configure the cloud's load balancer.
loadBalancerAnnotations: {}
# Ping a client after this many idle seconds, because some load balancers close a connection after 60. It does not apply if it is
# 0, or if `config` sets `c2s.ping_after_seconds`.
pingSeconds: 50
nodeport:
  # Create the Service NAME-nodeport, which exposes port 5222 on a port of every Kubernetes node.
  enabled: false

ingress:
  # Create an Ingress for the HTTP port: the web client, WebSocket, BOSH and uploads.
  enabled: false
  # The ingress class. Empty: the default class.
  className: ""
  # Annotations of the Ingress, such as the controller's maximum body size.
  annotations: {}
  # Host names. Upload and invitation URLs use the first one, with https.
  hosts: []
  # The controller's networks, such as [10.244.0.0/16]. Its headers about client addresses and TLS are then trusted.
  trustedProxies: []
  # The controller's certificates, such as [{secretName: files-tls, hosts: [files.example.com]}].
  tls: []

# The bundled PostgreSQL: a single server, for a first cluster and for small ones.
postgresql:
  # Deploy the bundled PostgreSQL, unless `rdbms` names an external database. With neither, the data is in SQLite.
  enabled: true
  # The PostgreSQL image. Keep the major version of an existing release: another one cannot read its data.
  image: postgres:15
  # A Secret that contains the database password under the key `password`, without a line break. It replaces `rdbms.password`.
  existingSecret: ""
  # The size of the database volume. `helm upgrade` cannot change it.
  size: 8Gi
  # The storage class of the database volume. Empty: the default class.
  storageClass: ""
  # The resource requests and limits of PostgreSQL.
  resources:
    requests: { cpu: 250m, memory: 256Mi }
    limits: { memory: 1Gi }
  # The PostgreSQL pod's security context. 999 is the user `postgres` of the official image. On OpenShift, set the three IDs to null.
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 999
    runAsGroup: 999
    fsGroup: 999
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }

# A cluster without a database server. It requires `postgresql.enabled=false` and `persistence.enabled`.
sqlite:
  # Keep a copy of the SQLite database and the uploads on each node's volume, for up to five nodes. It cannot be disabled later.
  replicated: false

# The database that all nodes use.
rdbms:
  # The kind of database, as MongooseIM's chart names it. Only pgsql is supported.
  driver: pgsql
  # An external PostgreSQL, such as db.example.com:5432. Separate several hosts with commas.
  host: ""
  # The database's name. The bundled PostgreSQL creates it at its first start only.
  database: meerkat
  # The database's owner. The bundled PostgreSQL creates it at its first start only.
  username: meerkat
  # The owner's password. Empty: the bundled PostgreSQL gets a random one. Setting it later does not change it in the database.
  password: ""
  # A Secret that contains the URL of an external PostgreSQL under the key `url`: postgres://USER:PASSWORD@HOST/DATABASE.
  existingSecret: ""
  tls:
    # Require TLS, and verify the certificate and its host name.
    required: false

redis:
  # A Redis that the nodes share, such as rediss://cache.example.com:6379, without its password. Empty: none.
  url: ""
  # The Redis password.
  password: ""
  # A Secret that contains the password under the key `password`.
  existingSecret: ""
  # Connect to a Redis Cluster.
  cluster: false
  sentinel:
    # Redis Sentinels, such as redis://one:26379,two:26379, without their password. The host in `redis.url` is then the name of
    # the primary at the Sentinels. Empty: none.
    url: ""
    # The Sentinels' password.
    password: ""
    # A Secret that contains the Sentinels' password under the key `password`.
    existingSecret: ""

kafka:
  # The brokers that receive the event stream, such as [kafka:9092]. Empty: no event stream.
  brokers: []
  # Connect with TLS.
  tls: false
  # A Secret of type kubernetes.io/tls with a client certificate. Requires `kafka.tls`.
  clientCertSecret: ""
  # PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, or AWS_MSK_IAM with the pod's IAM role. Empty: no SASL authentication.
  sasl: ""
  # The SASL user name, or the client ID for `kafka.oauth.tokenUrl`.
  username: ""
  # The SASL password, or the client secret for `kafka.oauth.tokenUrl`.
  password: ""
  # A Secret that contains the password under the key `password`.
  existingSecret: ""
  oauth:
    # The OAuth 2.0 token endpoint for OAUTHBEARER, with the client credentials grant.
    tokenUrl: ""
    # The scopes to request from it, separated by spaces.
    scope: ""
    # The audience to request from it.
    audience: ""
    # Instead of `tokenUrl`: a file with a token, such as a service account token that `extraVolumes` projects.
    tokenPath: ""

# A bucket for uploads. With PostgreSQL, uploads are disabled without one, because the nodes do not share a disk.
s3:
  # The bucket's name. Empty: none.
  bucket: ""
  # The endpoint, such as https://s3.example.com. Empty: Amazon S3 in the region.
  endpoint: ""
  # The bucket's region. Without keys, an empty one means `AWS_REGION`, which EKS sets.
  region: us-east-1
  # The access key. Without keys, the nodes use the AWS credential chain, such as IRSA or EKS Pod Identity.
  accessKey: ""
  # The secret key.
  secretKey: ""
  # A Secret that contains both keys under `accessKey` and `secretKey`.
  existingSecret: ""

# A Secret whose key `ca.crt` contains the CAs that verify PostgreSQL, Redis, Kafka and S3. An external PostgreSQL
# then needs TLS, unless the URL in `rdbms.existingSecret` disables it. Empty: the image's CAs.
caSecret: ""

persistence:
  # Give each node a volume. Without one, a re-created pod is a new node, and SQLite loses all data. Required by `sqlite.replicated`.
  enabled: true
  # The volume's size. SQLite and its uploads need more. `helm upgrade` cannot change it.
  size: 2Gi
  # The storage class. Empty: the default class.
  storageClass: ""
  # The access modes.
  accessModes: [ReadWriteOnce]

# A node's resources. The requests are enough for 10,000 idle sessions without contacts, and 1,000 plain messages per second. Real
# users need more (docs/operate/sizing.md). The memory limit is also the node's memory budget.
resources:
  requests: { cpu: 500m, memory: 256Mi }
  limits: { memory: 2Gi }

# The timeout in seconds for draining a node's clients to the other nodes. The same timeout then applies to its shutdown.
drainSeconds: 20

autoscaling:
  # Scale the number of nodes with their load.
  enabled: false
  # The minimum number of nodes. Three tolerate the loss of one.
  minReplicas: 3
  # The maximum number of nodes.
  maxReplicas: 9
  # The target CPU use, in percent of the request. 0: CPU use is ignored.
  targetCPUUtilizationPercentage: 80
  # The target memory use, in percent of the request. 0: memory use is ignored.
  targetMemoryUtilizationPercentage: 0

# Additional environment variables of the server, with `value` or `valueFrom`. They override the variables that the chart sets.
extraEnv: []
# Secrets and ConfigMaps whose keys become environment variables of the server, such as [{secretRef: {name: ldap}}].
extraEnvFrom: []
# Additional volumes of the server's pods.
extraVolumes: []
# Additional mounts of the server's container. They cannot be below /etc/meerkat, which is a read-only volume.
extraVolumeMounts: []

# The node selector of all pods.
nodeSelector: {}
# The tolerations of all pods.
tolerations: []
# The priority class of all pods.
priorityClassName: ""
# Additional labels of all pods.
podLabels: {}
# The affinity of the server's pods. They are also spread over zones and Kubernetes nodes where possible.
affinity: {}
# Annotations of the server's pods.
podAnnotations: {}
# The security context of the server's pods. The defaults meet the restricted Pod Security Standard.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
# The security context of all containers, including PostgreSQL's.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }

serviceAccount:
  # Create a service account. It may read the StatefulSet, so that a stopping node knows whether it will be restarted.
  create: true
  # The service account's name. Empty: the release's name, or `default` if none is created.
  name: ""
  # The service account's annotations, such as eks.amazonaws.com/role-arn for IRSA.
  annotations: {}

networkPolicy:
  # Let only nodes connect to the cluster port and the bundled PostgreSQL, and only pods to the metrics and admin ports. The nodes'
  # outgoing connections are not restricted.
  enabled: false

monitoring:
  serviceMonitor:
    # Create a ServiceMonitor for the Prometheus operator.
    enabled: false
    # The labels by which the operator selects it, such as {release: prometheus}.
    labels: {}
  prometheusRule:
    # Create a PrometheusRule with the alert rules.
    enabled: false
    # The labels by which the operator selects it.
    labels: {}
  dashboard:
    # Create a ConfigMap with the dashboards for Grafana's sidecar.
    enabled: false
    # The labels by which the sidecar selects it.
    labels: { grafana_dashboard: "1" }

# The URL of the project's repository. Alerts link to docs/operate/runbooks.md below its /blob/main/. Empty: they name the file and section.
projectUrl: ""

# Replaces the chart's name in the names of all objects.
nameOverride: ""
# Replaces both the release's and the chart's name in the names of all objects: NAME-0 is the first node.
fullnameOverride: ""
