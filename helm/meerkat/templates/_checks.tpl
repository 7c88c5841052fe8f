{{/* The passwords that the server refuses. A test keeps this list equal to the server's. */}}
{{- define "meerkat.wellKnownPasswords" -}}
meerkat postgres password passwd secret changeme change-me admin root test minioadmin minio redis openim123 123456
{{- end }}

{{/* An error if an upgrade would roll the nodes of 0.2 to 0.4, whose charts all have the version 0.1.0, or reuses old defaults. */}}
{{- define "meerkat.oldReleaseError" -}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "meerkat.fullname" .) -}}
{{- $isOld := eq (dig "metadata" "labels" "app.kubernetes.io/version" "" $live) "0.1.0" -}}
{{- $running := max (dig "spec" "replicas" 0 $live) (dig "status" "replicas" 0 $live) -}}
{{- $wanted := ternary .Values.autoscaling.maxReplicas .Values.replicaCount .Values.autoscaling.enabled | int -}}
{{- /* Replacing the only pod stops all nodes. */ -}}
{{- if and $isOld $running (gt (max $running $wanted) 1) (not .Values.maintenance) (ne (include "meerkat.replicas" .) "0") -}}
there is no rolling upgrade from Meerkat 0.4 or older: back up the data, stop all nodes by upgrading with --reset-then-reuse-values
{{- "" }} and maintenance=true, and start them again: see "Stop all nodes" in docs/install/kubernetes-operations.md
{{- else if not (hasKey .Values.service "port") -}}
{{- /* Only the first chart lacks this value. Its defaults outlive every upgrade with `--reuse-values`. */ -}}
this release has the default values of Meerkat 0.2: replace --reuse-values with --reset-then-reuse-values
{{- end -}}
{{- end }}

{{/* Fails the rendering if values are invalid. Reports all errors at once, each with the name of its value. */}}
{{- define "meerkat.checkValues" -}}
{{- /* The release of a parent chart may have both MongooseIM and Meerkat. */ -}}
{{- if and .Release.IsUpgrade .Chart.IsRoot }}{{ with include "meerkat.otherChartError" . }}{{ fail . }}{{ end }}{{ end -}}
{{- if .Release.IsUpgrade }}{{ with include "meerkat.oldReleaseError" . }}{{ fail . }}{{ end }}{{ end -}}
{{- $errors := list -}}
{{- with .Values -}}
{{- if and .config .mimConfig -}}
{{- $errors = append $errors "mimConfig: an alias of config: set only one of them" -}}
{{- end -}}
{{- if (.sqlite).replicated -}}
{{- if include "meerkat.usesPostgres" $ -}}
{{- $errors = append $errors "sqlite.replicated: cannot be combined with PostgreSQL: set postgresql.enabled=false, and name no database in rdbms, config or extraEnv" -}}
{{- end -}}
{{- if not .persistence.enabled -}}
{{- $errors = append $errors "persistence.enabled: required with sqlite.replicated: without volumes, a restart of the pods loses all data" -}}
{{- end -}}
{{- end -}}
{{- if not (include "meerkat.database" $) -}}
{{- if .autoscaling.enabled -}}
{{- $errors = append $errors "autoscaling.enabled: requires PostgreSQL: set rdbms.host, or postgresql.enabled=true" -}}
{{- else if and (gt (int .replicaCount) 1) (not (.sqlite).replicated) -}}
{{- $errors = append $errors "replicaCount: a cluster requires sqlite.replicated=true, or PostgreSQL (rdbms.host or postgresql.enabled=true)" -}}
{{- end -}}
{{- end -}}
{{- if and (ne (.rdbms.driver | default "pgsql") "pgsql") (ne (toString .persistentDatabase) "mnesia") -}}
{{- $errors = append $errors (printf "rdbms.driver: %s is not supported: name a new PostgreSQL database with rdbms.driver=pgsql, and move the data with `meerkatctl import` (docs/migrate/mongooseim.md)" .rdbms.driver) -}}
{{- end -}}
{{- if .rdbms.existingSecret -}}
{{- if include "meerkat.databaseHost" $ -}}
{{- $errors = append $errors "rdbms.host: the URL in rdbms.existingSecret already contains the host: set only one of them" -}}
{{- end -}}
{{- else if and (include "meerkat.databaseHost" $) (not .rdbms.password) -}}
{{- $errors = append $errors "rdbms.password: required with rdbms.host: set it, or put the whole URL in rdbms.existingSecret" -}}
{{- end -}}
{{- range $value, $password := dict "rdbms.password" .rdbms.password "s3.secretKey" .s3.secretKey -}}
{{- if has (lower $password) (include "meerkat.wellKnownPasswords" $ | splitList " ") -}}
{{- $errors = append $errors (printf "%s: this password is well-known: choose another" $value) -}}
{{- end -}}
{{- end -}}
{{- if regexMatch "://[^/]*:[^/]*@" .redis.url -}}
{{- $errors = append $errors "redis.url: a password in the URL is not stored in a Secret: use redis.password or redis.existingSecret" -}}
{{- end -}}
{{- with (.redis.sentinel).url -}}
{{- if regexMatch "://[^/]*:[^/]*@" . -}}
{{- $errors = append $errors "redis.sentinel.url: a password in the URL is not stored in a Secret: use redis.sentinel.password or redis.sentinel.existingSecret" -}}
{{- end -}}
{{- if or (not $.Values.redis.url) $.Values.redis.cluster -}}
{{- $errors = append $errors "redis.sentinel.url: requires the primary's name in redis.url, as in redis://mymaster, and redis.cluster=false" -}}
{{- end -}}
{{- end -}}
{{- if and .kafka.clientCertSecret (not .kafka.tls) -}}
{{- $errors = append $errors "kafka.clientCertSecret: requires kafka.tls=true" -}}
{{- end -}}
{{- $sasl := .kafka.sasl | default "" -}}
{{- if and (eq $sasl "AWS_MSK_IAM") (not .kafka.tls) -}}
{{- $errors = append $errors "kafka.sasl: AWS_MSK_IAM requires kafka.tls=true" -}}
{{- end -}}
{{- if and (eq $sasl "OAUTHBEARER") (eq (empty (.kafka.oauth).tokenUrl) (empty (.kafka.oauth).tokenPath)) -}}
{{- $errors = append $errors "kafka.sasl: OAUTHBEARER requires either kafka.oauth.tokenUrl or kafka.oauth.tokenPath" -}}
{{- end -}}
{{- $needsPassword := or (regexMatch "^(PLAIN|SCRAM)" $sasl) (and (eq $sasl "OAUTHBEARER") (.kafka.oauth).tokenUrl) -}}
{{- if and $needsPassword (not (and .kafka.username (or .kafka.password .kafka.existingSecret))) -}}
{{- $errors = append $errors "kafka.sasl: requires kafka.username, and kafka.password or kafka.existingSecret" -}}
{{- end -}}
{{- if and .s3.bucket (not .s3.existingSecret) (ne (empty .s3.accessKey) (empty .s3.secretKey)) -}}
{{- $errors = append $errors "s3.bucket: set both s3.accessKey and s3.secretKey, or neither to use the pod's IAM role" -}}
{{- end -}}
{{- if and .certManager.issuer (not .hosts) -}}
{{- $errors = append $errors "certManager.issuer: requires hosts, the domains of the certificate" -}}
{{- end -}}
{{- if and .ingress.enabled (not .ingress.hosts) -}}
{{- $errors = append $errors "ingress.enabled: requires ingress.hosts" -}}
{{- end -}}
{{- if gt (int .autoscaling.minReplicas) (int .autoscaling.maxReplicas) -}}
{{- $errors = append $errors "autoscaling.maxReplicas: must not be less than autoscaling.minReplicas" -}}
{{- end -}}
{{- if and .postgresql.existingSecret (ne (include "meerkat.database" $) "bundled") -}}
{{- $errors = append $errors "postgresql.existingSecret: applies only to the bundled PostgreSQL: use rdbms.existingSecret for an external one" -}}
{{- else if and .postgresql.existingSecret (include "meerkat.givenDatabasePassword" $) -}}
{{- $errors = append $errors "rdbms.password: postgresql.existingSecret already contains the password: set only one of them" -}}
{{- end -}}
{{- range .extraVolumes -}}
{{- if has .name (list "config" "data" "tmp") -}}
{{- $errors = append $errors (printf "extraVolumes: the chart already has a volume named %s: choose another name" .name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $errors = concat $errors (list (include "meerkat.cookieError" .) (include "meerkat.passwordError" .) (include "meerkat.storeError" .)) | compact -}}
{{- with $errors }}{{ fail (printf "invalid values:\n- %s" (join "\n- " .)) }}{{ end -}}
{{- end }}
