{{/* The server refuses these (server/config/src/credentials.rs). */}}
{{- define "meerkat.wellKnownPasswords" -}}
meerkat postgres password passwd secret changeme change-me admin root test minioadmin minio redis openim123 123456
{{- end }}

{{/* Ends the installation where something cannot work, with all reasons at once. Each names its value. */}}
{{- define "meerkat.checkValues" -}}
{{- $faults := list -}}
{{- with .Values -}}
{{- if and .config .mimConfig -}}
{{- $faults = append $faults "mimConfig: it is the same as config: give one of them" -}}
{{- end -}}
{{- if not (include "meerkat.database" $) -}}
{{- if .autoscaling.enabled -}}
{{- $faults = append $faults "autoscaling.enabled: several servers need PostgreSQL: set rdbms.host, or postgresql.enabled=true" -}}
{{- else if gt (int .replicaCount) 1 -}}
{{- $faults = append $faults "replicaCount: several servers need PostgreSQL: set rdbms.host, or postgresql.enabled=true" -}}
{{- end -}}
{{- end -}}
{{- if .rdbms.existingSecret -}}
{{- if .rdbms.host -}}
{{- $faults = append $faults "rdbms.host: the URL in rdbms.existingSecret has it already: give one of them" -}}
{{- end -}}
{{- else if and .rdbms.host (not .rdbms.password) -}}
{{- $faults = append $faults "rdbms.password: rdbms.host needs it; or give the whole URL by rdbms.existingSecret" -}}
{{- end -}}
{{- range $value, $password := dict "rdbms.password" .rdbms.password "s3.secretKey" .s3.secretKey -}}
{{- if has (lower $password) (include "meerkat.wellKnownPasswords" $ | splitList " ") -}}
{{- $faults = append $faults (printf "%s: everybody knows this password: set another" $value) -}}
{{- end -}}
{{- end -}}
{{- if regexMatch "://[^/]*:[^/]*@" .redis.url -}}
{{- $faults = append $faults "redis.url: its password is not kept secret there: give it by redis.password or redis.existingSecret" -}}
{{- end -}}
{{- with (.redis.sentinel).url -}}
{{- if regexMatch "://[^/]*:[^/]*@" . -}}
{{- $faults = append $faults "redis.sentinel.url: a password is not secret there: use redis.sentinel.password or redis.sentinel.existingSecret" -}}
{{- end -}}
{{- if or (not $.Values.redis.url) $.Values.redis.cluster -}}
{{- $faults = append $faults "redis.sentinel.url: it needs the primary's name in redis.url, as in redis://mymaster, and redis.cluster=false" -}}
{{- end -}}
{{- end -}}
{{- if and .kafka.clientCertSecret (not .kafka.tls) -}}
{{- $faults = append $faults "kafka.clientCertSecret: it needs kafka.tls=true" -}}
{{- end -}}
{{- $sasl := .kafka.sasl | default "" -}}
{{- if and (eq $sasl "AWS_MSK_IAM") (not .kafka.tls) -}}
{{- $faults = append $faults "kafka.sasl: AWS_MSK_IAM needs kafka.tls=true" -}}
{{- end -}}
{{- if and (eq $sasl "OAUTHBEARER") (eq (empty (.kafka.oauth).tokenUrl) (empty (.kafka.oauth).tokenPath)) -}}
{{- $faults = append $faults "kafka.sasl: OAUTHBEARER needs either kafka.oauth.tokenUrl or kafka.oauth.tokenPath" -}}
{{- end -}}
{{- $needsPassword := or (regexMatch "^(PLAIN|SCRAM)" $sasl) (and (eq $sasl "OAUTHBEARER") (.kafka.oauth).tokenUrl) -}}
{{- if and $needsPassword (not (and .kafka.username (or .kafka.password .kafka.existingSecret))) -}}
{{- $faults = append $faults "kafka.sasl: it needs kafka.username, and kafka.password or kafka.existingSecret" -}}
{{- end -}}
{{- if and .s3.bucket (not .s3.existingSecret) (ne (empty .s3.accessKey) (empty .s3.secretKey)) -}}
{{- $faults = append $faults "s3.bucket: set both s3.accessKey and s3.secretKey, or neither to use the pod's IAM role" -}}
{{- end -}}
{{- if and .certManager.issuer (not .hosts) -}}
{{- $faults = append $faults "certManager.issuer: it needs hosts, the domains that the certificate is for" -}}
{{- end -}}
{{- if and .ingress.enabled (not .ingress.hosts) -}}
{{- $faults = append $faults "ingress.enabled: it needs ingress.hosts" -}}
{{- end -}}
{{- if gt (int .autoscaling.minReplicas) (int .autoscaling.maxReplicas) -}}
{{- $faults = append $faults "autoscaling.maxReplicas: it is less than autoscaling.minReplicas" -}}
{{- end -}}
{{- if and .postgresql.existingSecret (ne (include "meerkat.database" $) "bundled") -}}
{{- $faults = append $faults "postgresql.existingSecret: it is only for the bundled PostgreSQL: use rdbms.existingSecret for an external one" -}}
{{- else if and .postgresql.existingSecret .rdbms.password -}}
{{- $faults = append $faults "rdbms.password: postgresql.existingSecret already has the password: set only one of them" -}}
{{- end -}}
{{- range .extraVolumes -}}
{{- if has .name (list "config" "data" "tmp") -}}
{{- $faults = append $faults (printf "extraVolumes: the chart already has a volume named %s: choose another name" .name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $faults = concat $faults (list (include "meerkat.cookieFault" .) (include "meerkat.passwordFault" .)) | compact -}}
{{- with $faults }}{{ fail (printf "the values cannot work:\n- %s" (join "\n- " .)) }}{{ end -}}
{{- end }}
