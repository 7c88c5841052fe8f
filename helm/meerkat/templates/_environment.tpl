{{/* What the values say to the server: variables, which go before its configuration file. */}}
{{- define "meerkat.environment" -}}
{{- $ca := ternary "/etc/meerkat/tls/ca.crt" "" (ne .Values.caSecret "") -}}
- { name: MEERKAT_CLUSTER_BY_HOSTNAME, value: "true" }
- { name: MASTER_ORDINAL, value: "0" }
# Pods are found by their full names only.
- { name: NODE_TYPE, value: name }
- { name: NODE_NAME, value: {{ .Values.nodeName | quote }} }
- { name: CLUSTER_COOKIE_FILE, value: /etc/meerkat/secrets/cookie }
- { name: MEERKAT__GENERAL__DRAIN_SECONDS, value: {{ .Values.drainSeconds | quote }} }
{{- with .Values.hosts }}
- { name: MEERKAT__GENERAL__HOSTS, value: {{ join "," . | quote }} }
{{- end }}
{{- if include "meerkat.tlsSecret" . }}
- { name: MEERKAT__TLS__CERTIFICATES__0__CERTIFICATE, value: /etc/meerkat/tls/tls.crt }
- { name: MEERKAT__TLS__CERTIFICATES__0__KEY, value: /etc/meerkat/tls/tls.key }
{{- end }}
{{- if include "meerkat.database" . }}
- { name: MEERKAT__STORAGE__MAIN, value: postgres }
- { name: MEERKAT__STORAGE__POSTGRES__URL_FILE, value: /etc/meerkat/secrets/postgres-url }
{{- end }}
{{- with .Values.redis }}{{ if .url }}
- { name: MEERKAT__STORAGE__REDIS__URL, value: {{ .url | quote }} }
- { name: MEERKAT__STORAGE__REDIS__CLUSTER, value: {{ .cluster | quote }} }
{{- if or .password .existingSecret }}
- { name: MEERKAT__STORAGE__REDIS__PASSWORD_FILE, value: /etc/meerkat/secrets/redis-password }
{{- end }}
{{- with $ca }}
- { name: MEERKAT__STORAGE__REDIS__AUTHORITY, value: {{ . }} }
{{- end }}
{{- end }}{{ end }}
{{- with .Values.kafka }}{{ if .brokers }}
- { name: MEERKAT__STORAGE__KAFKA__BROKERS, value: {{ join "," .brokers | quote }} }
- { name: MEERKAT__STORAGE__KAFKA__TLS, value: {{ .tls | quote }} }
{{- if .sasl }}
- { name: MEERKAT__STORAGE__KAFKA__SASL, value: {{ .sasl }} }
- { name: MEERKAT__STORAGE__KAFKA__USERNAME, value: {{ .username | quote }} }
- { name: MEERKAT__STORAGE__KAFKA__PASSWORD_FILE, value: /etc/meerkat/secrets/kafka-password }
{{- end }}
{{- with $ca }}
- { name: MEERKAT__STORAGE__KAFKA__CA, value: {{ . }} }
{{- end }}
{{- end }}{{ end }}
{{- with .Values.s3 }}{{ if .bucket }}
- { name: MEERKAT__MODULES__UPLOAD__STORE, value: s3 }
- { name: MEERKAT__STORAGE__S3__BUCKET, value: {{ .bucket | quote }} }
- { name: MEERKAT__STORAGE__S3__REGION, value: {{ .region | quote }} }
{{- with .endpoint }}
- { name: MEERKAT__STORAGE__S3__ENDPOINT, value: {{ . | quote }} }
{{- end }}
- { name: MEERKAT__STORAGE__S3__ACCESS_KEY_FILE, value: /etc/meerkat/secrets/s3-access-key }
- { name: MEERKAT__STORAGE__S3__SECRET_KEY_FILE, value: /etc/meerkat/secrets/s3-secret-key }
{{- with $ca }}
- { name: MEERKAT__STORAGE__S3__CA, value: {{ . }} }
{{- end }}
{{- else if include "meerkat.database" $ }}
# No server sees a file on another one's disk.
- { name: MEERKAT__MODULES__UPLOAD__ENABLED, value: "false" }
{{- end }}{{ end }}
{{- if .Values.ingress.enabled }}
{{- $url := printf "https://%s" (first .Values.ingress.hosts) }}
- { name: MEERKAT__MODULES__UPLOAD__BASE_URL, value: {{ quote $url }} }
- { name: MEERKAT__GENERAL__HTTP_URL, value: {{ quote $url }} }
{{- with .Values.ingress.trustedProxies }}
- { name: MEERKAT__LISTEN__HTTP__0__TRUSTED_PROXIES, value: {{ join "," . | quote }} }
{{- end }}
{{- end }}
{{- end }}
