{{/* The server's environment. An entry of `extraEnv` replaces the chart's variable of the same name, with or without `_FILE`:
     server-side apply rejects duplicate names, and the server rejects a setting that is given in both forms. */}}
{{- define "meerkat.environment" -}}
{{- $extra := .Values.extraEnv | default list -}}
{{- $replaced := list -}}
{{- range $extra }}{{ $replaced = append $replaced (trimSuffix "_FILE" .name) }}{{ end -}}
{{- $variables := list -}}
{{- range include "meerkat.settings" . | fromYamlArray -}}
{{- if not (has (trimSuffix "_FILE" .name) $replaced) }}{{ $variables = append $variables . }}{{ end -}}
{{- end -}}
{{- concat $variables $extra | toYaml -}}
{{- end }}

{{/* The values as environment variables, which override the configuration file. */}}
{{- define "meerkat.settings" -}}
{{- $ca := ternary "/etc/meerkat/tls/ca.crt" "" (ne .Values.caSecret "") -}}
{{- $isStandalone := include "meerkat.isStandalone" . -}}
- { name: MEERKAT_CLUSTER_BY_HOSTNAME, value: {{ empty $isStandalone | quote }} }
- { name: MASTER_ORDINAL, value: "0" }
# Only the fully qualified names of pods resolve in DNS.
- { name: NODE_TYPE, value: name }
- { name: NODE_NAME, value: {{ coalesce .Values.nodeName (include "meerkat.dropInName" .) "meerkat" | quote }} }
- { name: CLUSTER_COOKIE_FILE, value: /etc/meerkat/secrets/cookie }
{{- if and $isStandalone (eq (include "meerkat.tokenKey" .) "cookie") }}
# The key that a cluster node uses, so that login tokens stay valid when the server becomes one.
- { name: MEERKAT__AUTH__FAST__KEY_FILE, value: /etc/meerkat/secrets/cookie }
{{- end }}
- { name: MEERKAT__GENERAL__DRAIN_SECONDS, value: {{ .Values.drainSeconds | quote }} }
{{- if and .Values.pingSeconds (not (regexMatch "(?m)^[^#\n]*(ping_after_seconds|send_pings *= *true)" (or .Values.config .Values.mimConfig ""))) }}
- { name: MEERKAT__C2S__PING_AFTER_SECONDS, value: {{ int .Values.pingSeconds | quote }} }
{{- end }}
{{- $isMongooseim := include "meerkat.hasMongooseimConfig" . }}
{{- /* The probes and Prometheus need this listener. */}}
{{- if or $isMongooseim (not (regexMatch `(?m)^[^#\n]*(listen\.metrics\]\][^\[]*\n\s*ip *=|\bmetrics *= *\[ *(\]|\{[^}]*\bip *=))` (or .Values.config .Values.mimConfig ""))) }}
- { name: MEERKAT__LISTEN__METRICS__0__IP, value: "::" }
{{- end }}
{{- /* MongooseIM's admin listeners keep their addresses, because they may have no password. */}}
{{- if and (not $isMongooseim) .Values.service.admin.enabled (not (regexMatch "(?m)^[^#\n]*(listen\\.admin|\\badmin *= *\\[)" (or .Values.config .Values.mimConfig ""))) }}
- { name: MEERKAT__LISTEN__ADMIN__0__IP, value: "::" }
{{- end }}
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
{{- if and $ca .Values.rdbms.existingSecret }}
- { name: PGSSLROOTCERT, value: {{ $ca }} }
{{- end }}
{{- else if (.Values.sqlite).replicated }}
- { name: MEERKAT__STORAGE__MAIN, value: sqlite }
{{- end }}
{{- with include "meerkat.existingPasswordSecret" . }}
# The URL has no password, because a template cannot read this Secret without a cluster.
- { name: PGPASSWORD, valueFrom: { secretKeyRef: { name: {{ quote . }}, key: password } } }
{{- end }}
{{- with .Values.redis }}{{ if .url }}
- { name: MEERKAT__STORAGE__REDIS__URL, value: {{ .url | quote }} }
- { name: MEERKAT__STORAGE__REDIS__CLUSTER, value: {{ .cluster | quote }} }
{{- if or .password .existingSecret }}
- { name: MEERKAT__STORAGE__REDIS__PASSWORD_FILE, value: /etc/meerkat/secrets/redis-password }
{{- end }}
{{- with .sentinel }}{{ if .url }}
- { name: MEERKAT__STORAGE__REDIS__SENTINEL_URL, value: {{ .url | quote }} }
{{- if or .password .existingSecret }}
- { name: MEERKAT__STORAGE__REDIS__SENTINEL_PASSWORD_FILE, value: /etc/meerkat/secrets/sentinel-password }
{{- end }}
{{- end }}{{ end }}
{{- if and $ca (contains "rediss://" (cat .url (.sentinel).url)) }}
- { name: MEERKAT__STORAGE__REDIS__AUTHORITY, value: {{ $ca }} }
{{- end }}
{{- end }}{{ end }}
{{- with .Values.kafka }}{{ if .brokers }}
- { name: MEERKAT__STORAGE__KAFKA__BROKERS, value: {{ join "," .brokers | quote }} }
- { name: MEERKAT__STORAGE__KAFKA__TLS, value: {{ .tls | quote }} }
{{- if .clientCertSecret }}
- { name: MEERKAT__STORAGE__KAFKA__CERTIFICATE, value: /etc/meerkat/kafka/tls.crt }
- { name: MEERKAT__STORAGE__KAFKA__KEY, value: /etc/meerkat/kafka/tls.key }
{{- end }}
{{- with .sasl }}
- { name: MEERKAT__STORAGE__KAFKA__SASL, value: {{ . }} }
{{- end }}
{{- if eq (.sasl | default "") "OAUTHBEARER" }}
{{- $oauth := .oauth | default dict }}
{{- range $key, $value := pick $oauth "tokenUrl" "scope" "audience" "tokenPath" }}{{ if $value }}
- { name: MEERKAT__STORAGE__KAFKA__OAUTH__{{ snakecase $key | upper }}, value: {{ quote $value }} }
{{- end }}{{ end }}
{{- if $oauth.tokenUrl }}
- { name: MEERKAT__STORAGE__KAFKA__OAUTH__CLIENT_ID, value: {{ .username | quote }} }
- { name: MEERKAT__STORAGE__KAFKA__OAUTH__CLIENT_SECRET_FILE, value: /etc/meerkat/secrets/kafka-password }
{{- end }}
{{- else if and .sasl (ne .sasl "AWS_MSK_IAM") }}
- { name: MEERKAT__STORAGE__KAFKA__USERNAME, value: {{ .username | quote }} }
- { name: MEERKAT__STORAGE__KAFKA__PASSWORD_FILE, value: /etc/meerkat/secrets/kafka-password }
{{- end }}
{{- with $ca }}
- { name: MEERKAT__STORAGE__KAFKA__CA, value: {{ . }} }
{{- end }}
{{- end }}{{ end }}
{{- with .Values.s3 }}{{ if .bucket }}
{{- if $isMongooseim }}
- { name: MEERKAT__MODULES__UPLOAD__ENABLED, value: "true" }
{{- end }}
- { name: MEERKAT__MODULES__UPLOAD__STORE, value: s3 }
- { name: MEERKAT__STORAGE__S3__BUCKET, value: {{ .bucket | quote }} }
- { name: MEERKAT__STORAGE__S3__REGION, value: {{ .region | quote }} }
{{- with .endpoint }}
- { name: MEERKAT__STORAGE__S3__ENDPOINT, value: {{ . | quote }} }
{{- end }}
{{- if or .secretKey .existingSecret }}
- { name: MEERKAT__STORAGE__S3__ACCESS_KEY_FILE, value: /etc/meerkat/secrets/s3-access-key }
- { name: MEERKAT__STORAGE__S3__SECRET_KEY_FILE, value: /etc/meerkat/secrets/s3-secret-key }
{{- end }}
{{- with $ca }}
- { name: MEERKAT__STORAGE__S3__CA, value: {{ . }} }
{{- end }}
{{- else if and (include "meerkat.database" $) (not $isMongooseim) }}
# A node cannot serve files from another node's disk.
- { name: MEERKAT__MODULES__UPLOAD__ENABLED, value: "false" }
{{- end }}{{ end }}
{{- if .Values.ingress.enabled }}
{{- $url := printf "https://%s" (include "meerkat.ingressHosts" . | fromJsonArray | first) }}
- { name: MEERKAT__MODULES__UPLOAD__BASE_URL, value: {{ quote $url }} }
- { name: MEERKAT__GENERAL__HTTP_URL, value: {{ quote $url }} }
{{- with .Values.ingress.trustedProxies }}
- { name: MEERKAT__LISTEN__HTTP__0__TRUSTED_PROXIES, value: {{ join "," . | quote }} }
{{- end }}
{{- end }}
{{- end }}
