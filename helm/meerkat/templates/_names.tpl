{{/* The base name of all objects: the release name, followed by the chart name unless it already contains it. The limit of
     40 characters leaves room for the suffixes that Kubernetes and this chart add. helm/mongooseim has a fixed name. */}}
{{- define "meerkat.fullname" -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- $full := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) -}}
{{- coalesce .Values.fullnameOverride (include "meerkat.dropInName" .) $full | trunc 40 | trimSuffix "-" -}}
{{- end }}

{{/* Immutable labels that Services and controllers use to select their pods: (list ROOT COMPONENT). */}}
{{- define "meerkat.selector" -}}
{{- $root := index . 0 -}}
app.kubernetes.io/name: {{ default $root.Chart.Name $root.Values.nameOverride | trunc 63 | trimSuffix "-" }}
app.kubernetes.io/instance: {{ $root.Release.Name }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end }}

{{/* Labels of every object: (list ROOT COMPONENT). */}}
{{- define "meerkat.labels" -}}
{{- $root := index . 0 -}}
{{ include "meerkat.selector" . }}
app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ $root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Labels of a pod: (list ROOT COMPONENT). `podLabels` cannot override those of the selector. */}}
{{- define "meerkat.podLabels" -}}
{{- merge (include "meerkat.selector" . | fromYaml) ((index . 0).Values.podLabels | default dict) | toYaml -}}
{{- end }}

{{- define "meerkat.image" -}}
{{- if include "meerkat.hasMongooseimImage" . -}}
meerkat:{{ .Chart.AppVersion }}
{{- else -}}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) -}}
{{- end -}}
{{- end }}

{{- define "meerkat.serviceAccount" -}}
{{- default (ternary (include "meerkat.fullname" .) "default" .Values.serviceAccount.create) .Values.serviceAccount.name -}}
{{- end }}

{{/* The Secret with the domains' certificate, or nothing. */}}
{{- define "meerkat.tlsSecret" -}}
{{- default (ternary (printf "%s-tls" (include "meerkat.fullname" .)) "" (ne .Values.certManager.issuer "")) .Values.tlsCertSecret -}}
{{- end }}
