{{/* The given secret, else the one in the cluster, else a random one: (list ROOT SECRET KEY GIVEN). The result is cached for
     the rendering, because several objects contain it. */}}
{{- define "meerkat.keptSecret" -}}
{{- $root := index . 0 -}}
{{- $cached := printf "%s/%s" (index . 1) (index . 2) -}}
{{- if not (hasKey $root.Values $cached) -}}
{{- $_ := set $root.Values $cached (or (index . 3) (include "meerkat.storedSecret" (slice . 0 3)) (randAlphaNum 40)) -}}
{{- end -}}
{{- get $root.Values $cached -}}
{{- end }}

{{/* The database that the nodes use: "bundled", "external", or nothing for SQLite. */}}
{{- define "meerkat.database" -}}
{{- if or (include "meerkat.databaseHost" .) .Values.rdbms.existingSecret -}}external
{{- else if .Values.postgresql.enabled -}}bundled
{{- end -}}
{{- end }}

{{/* The database password. For an external database, it is always `rdbms.password`. */}}
{{- define "meerkat.databasePassword" -}}
{{- include "meerkat.keptSecret" (list . (include "meerkat.installedPasswordSecret" .) "password" (include "meerkat.givenDatabasePassword" .)) -}}
{{- end }}

{{/* The operator's Secret with the password of the bundled PostgreSQL, or nothing. */}}
{{- define "meerkat.existingPasswordSecret" -}}
{{- if eq (include "meerkat.database" .) "bundled" }}{{ .Values.postgresql.existingSecret | default "" }}{{ end -}}
{{- end }}

{{/* The database URL. `urlquery` encodes a space as +, which is valid only in a query string, so + is replaced with %20. */}}
{{- define "meerkat.databaseUrl" -}}
{{- $host := default (printf "%s-postgresql" (include "meerkat.fullname" .)) (include "meerkat.databaseHost" .) -}}
{{- $login := .Values.rdbms.username | urlquery -}}
{{- if not (include "meerkat.existingPasswordSecret" .) -}}
{{- $login = printf "%s:%s" $login (include "meerkat.databasePassword" . | urlquery) -}}
{{- end -}}
postgres://{{ replace "+" "%20" $login }}@{{ $host }}/{{ .Values.rdbms.database }}
{{- $requiresTls := eq (toString .Values.rdbms.tls.required) "true" -}}
{{- if and .Values.caSecret (include "meerkat.databaseHost" .) -}}
?sslmode=verify-full&sslrootcert=/etc/meerkat/tls/ca.crt
{{- else if .Values.persistentDatabase -}}
{{- /* MongooseIM's chart does not verify the certificate. */ -}}
{{- if and $requiresTls (include "meerkat.databaseHost" .) }}?sslmode=require{{ end -}}
{{- else if $requiresTls -}}
?sslmode=verify-full{{ if .Values.caSecret }}&sslrootcert=/etc/meerkat/tls/ca.crt{{ end }}
{{- end -}}
{{- end }}

{{/* The data of the release's own Secret. It omits values that come from existing Secrets. */}}
{{- define "meerkat.secretData" -}}
{{- if or .Values.config .Values.mimConfig }}
meerkat.toml: {{ include "meerkat.config" . | b64enc | quote }}
{{- end }}
{{- if not .Values.nodeCookieSecret }}
cookie: {{ include "meerkat.keptSecret" (list . (include "meerkat.installedCookieSecret" .) "cookie" (include "meerkat.givenCookie" .)) | b64enc | quote }}
{{- end }}
{{- if and (include "meerkat.database" .) (not .Values.rdbms.existingSecret) }}
postgres-url: {{ include "meerkat.databaseUrl" . | b64enc | quote }}
{{- end }}
{{- with .Values.redis }}{{ if and .password (not .existingSecret) }}
redis-password: {{ .password | b64enc | quote }}
{{- end }}{{ end }}
{{- with .Values.redis }}{{ with .sentinel }}{{ if and .password (not .existingSecret) }}
sentinel-password: {{ .password | b64enc | quote }}
{{- end }}{{ end }}{{ end }}
{{- with .Values.kafka }}{{ if and .password (not .existingSecret) }}
kafka-password: {{ .password | b64enc | quote }}
{{- end }}{{ end }}
{{- with .Values.s3 }}{{ if and .secretKey (not .existingSecret) }}
s3-access-key: {{ .accessKey | b64enc | quote }}
s3-secret-key: {{ .secretKey | b64enc | quote }}
{{- end }}{{ end }}
{{- end }}

{{/* The sources of the projected volume: all files that the nodes read, from the release's Secret and from existing Secrets. */}}
{{- define "meerkat.files" -}}
- secret:
    name: {{ include "meerkat.fullname" . }}
    items:
      {{- range $key, $_ := include "meerkat.secretData" . | fromYaml }}
      - { key: {{ $key }}, path: {{ ternary $key (printf "secrets/%s" $key) (eq $key "meerkat.toml") }} }
      {{- end }}
{{- with .Values.nodeCookieSecret }}
- secret: { name: {{ . }}, items: [{ key: cookie, path: secrets/cookie }] }
{{- end }}
{{- with .Values.rdbms.existingSecret }}
- secret: { name: {{ . }}, items: [{ key: url, path: secrets/postgres-url }] }
{{- end }}
{{- with .Values.redis.existingSecret }}
- secret: { name: {{ . }}, items: [{ key: password, path: secrets/redis-password }] }
{{- end }}
{{- with (.Values.redis.sentinel).existingSecret }}
- secret: { name: {{ . }}, items: [{ key: password, path: secrets/sentinel-password }] }
{{- end }}
{{- with .Values.kafka.clientCertSecret }}
- secret: { name: {{ . }}, items: [{ key: tls.crt, path: kafka/tls.crt }, { key: tls.key, path: kafka/tls.key }] }
{{- end }}
{{- with .Values.kafka.existingSecret }}
- secret: { name: {{ . }}, items: [{ key: password, path: secrets/kafka-password }] }
{{- end }}
{{- with .Values.s3.existingSecret }}
- secret:
    name: {{ . }}
    items: [{ key: accessKey, path: secrets/s3-access-key }, { key: secretKey, path: secrets/s3-secret-key }]
{{- end }}
{{- with include "meerkat.tlsSecret" . }}
{{- $keys := include "meerkat.tlsKeys" $ | fromJson }}
- secret: { name: {{ . }}, items: [{ key: {{ quote $keys.certfile }}, path: tls/tls.crt }, { key: {{ quote $keys.keyfile }}, path: tls/tls.key }] }
{{- end }}
{{- with .Values.caSecret }}
- secret: { name: {{ . }}, items: [{ key: ca.crt, path: tls/ca.crt }] }
{{- end }}
{{- end }}
