{{/* The secrets that an installed release uses, and the checks that keep an upgrade from replacing them under running nodes.
     Without a cluster (`helm template`, Argo CD), `lookup` finds nothing and the checks pass. */}}

{{/* One key of a Secret in the cluster, or nothing: (list ROOT SECRET KEY). */}}
{{- define "meerkat.storedSecret" -}}
{{- dig "data" (index . 2) "" (lookup "v1" "Secret" (index . 0).Release.Namespace (index . 1)) | b64dec -}}
{{- end }}

{{/* The Secret that contains the cookie of the installed nodes. */}}
{{- define "meerkat.installedCookieSecret" -}}
{{- $secret := include "meerkat.fullname" . -}}
{{- range dig "spec" "template" "spec" "volumes" list (lookup "apps/v1" "StatefulSet" .Release.Namespace $secret) -}}
{{- range $source := dig "projected" "sources" list . -}}
{{- range dig "secret" "items" list $source -}}
{{- if eq .path "secrets/cookie" }}{{ $secret = $source.secret.name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $secret -}}
{{- end }}

{{/* The Secret that contains the password of the installed bundled PostgreSQL. */}}
{{- define "meerkat.installedPasswordSecret" -}}
{{- $secret := printf "%s-postgresql" (include "meerkat.fullname" .) -}}
{{- range dig "spec" "template" "spec" "volumes" list (lookup "apps/v1" "StatefulSet" .Release.Namespace $secret) -}}
{{- if eq .name "password" }}{{ $secret = .secret.secretName }}{{ end -}}
{{- end -}}
{{- $secret -}}
{{- end }}

{{/* Non-empty if both secrets are known and differ. Their readers ignore a final line break: (list ONE OTHER). */}}
{{- define "meerkat.secretsDiffer" -}}
{{- $one := regexReplaceAll "[\r\n]+$" (index . 0 | default "") "" -}}
{{- $other := regexReplaceAll "[\r\n]+$" (index . 1) "" -}}
{{- if and $one $other (ne $one $other) }}yes{{ end -}}
{{- end }}

{{/* An error if nodes with the old and the new cookie would run together: they refuse each other, and the rollout hangs. */}}
{{- define "meerkat.cookieError" -}}
{{- $given := include "meerkat.givenCookie" . -}}
{{- with .Values.nodeCookieSecret }}{{ $given = include "meerkat.storedSecret" (list $ . "cookie") }}{{ end -}}
{{- $installed := include "meerkat.storedSecret" (list . (include "meerkat.installedCookieSecret" .) "cookie") -}}
{{- if include "meerkat.secretsDiffer" (list $given $installed) -}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "meerkat.fullname" .) -}}
{{- $running := max (dig "spec" "replicas" 0 $live) (dig "status" "replicas" 0 $live) -}}
{{- $wanted := ternary .Values.autoscaling.maxReplicas .Values.replicaCount .Values.autoscaling.enabled | int -}}
{{- if and $running $wanted (gt (max $running $wanted) 1) (not .Values.maintenance) -}}
{{ ternary "nodeCookie" "nodeCookieSecret" (empty .Values.nodeCookieSecret) }}: the cookie differs from that of the running nodes,
{{- "" }} which would refuse every restarted node. Keep their cookie (Secret {{ include "meerkat.installedCookieSecret" . }}),
{{- "" }} or stop all nodes first with replicaCount=0 or maintenance=true: see "Change the cookie" in docs/install/kubernetes-operations.md
{{- end -}}
{{- end -}}
{{- end }}

{{/* An error if the nodes would get a password that the bundled PostgreSQL does not accept. It reads its Secret only when it
     initializes an empty volume. */}}
{{- define "meerkat.passwordError" -}}
{{- if eq (include "meerkat.database" .) "bundled" -}}
{{- $name := printf "%s-postgresql" (include "meerkat.fullname" .) -}}
{{- $existing := .Values.postgresql.existingSecret -}}
{{- $given := include "meerkat.givenDatabasePassword" . -}}
{{- with $existing }}{{ $given = include "meerkat.storedSecret" (list $ . "password") }}{{ end -}}
{{- $secret := include "meerkat.installedPasswordSecret" . -}}
{{- if and $existing (hasSuffix "\n" $given) -}}
postgresql.existingSecret: the password in the Secret {{ $existing }} ends with a line break: create it with --from-literal
{{- else if include "meerkat.secretsDiffer" (list $given (include "meerkat.storedSecret" (list . $secret "password"))) -}}
{{- if or (lookup "apps/v1" "StatefulSet" .Release.Namespace $name)
      (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name)) -}}
{{ ternary "rdbms.password" "postgresql.existingSecret" (empty $existing) }}: the password differs from that of the existing
{{- "" }} database, which would refuse all nodes. Keep its password (Secret {{ $secret }}), or change it in PostgreSQL and in
{{- "" }} that Secret first: see "Change the database password" in docs/install/kubernetes-operations.md
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
