# All that the chart can make, at once.
hosts: [example.com, example.org]
config: |
  [limits]
  sessions_per_account = 20 # in {{ .Release.Namespace }}
certManager: { issuer: letsencrypt, serviceDomains: true, extraNames: [xmpp.example.com] }
service: { lb: { ports: [5222, 5223, 5443] } }
loadBalancerAnnotations: { example.com/kind: network }
loadBalancerClass: example.com/balancer
loadBalancerSourceRanges: [203.0.113.0/24]
nodeport: { enabled: true }
ingress:
  enabled: true
  hosts: [files.example.com]
  trustedProxies: [10.244.0.0/16]
  tls: [{ secretName: files-tls, hosts: [files.example.com] }]
redis:
  url: rediss://mymaster
  password: for-redis
  sentinel: { url: "rediss://one:26379,two:26379", password: for-redis-sentinel }
kafka: { brokers: ["one:9092", "two:9092"], tls: true, sasl: SCRAM-SHA-512, username: meerkat, password: for-kafka }
s3: { bucket: uploads, endpoint: "https://s3.example.com", accessKey: for-s3, secretKey: for-s3-too }
caSecret: authorities
imagePullSecrets: [{ name: registry }]
autoscaling: { enabled: true, targetMemoryUtilizationPercentage: 80 }
extraEnv: [{ name: MEERKAT__GENERAL__DRAIN_SECONDS, value: "10" }]
extraEnvFrom: [{ secretRef: { name: ldap } }]
extraVolumes: [{ name: push, secret: { secretName: push-keys } }]
extraVolumeMounts: [{ name: push, mountPath: /etc/push, readOnly: true }]
podLabels: { team: chat }
priorityClassName: chat
networkPolicy: { enabled: true }
monitoring:
  serviceMonitor: { enabled: true }
  prometheusRule: { enabled: true }
  dashboard: { enabled: true }
