{{- $name := include "meerkat.fullname" . -}}
{{- with .Values.monitoring.serviceMonitor }}{{ if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{- merge (include "meerkat.labels" (list $ "server") | fromYaml) .labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "meerkat.selector" (list $ "server") | nindent 6 }}
  endpoints:
    # Only the headless Service has this port. The alert rules match jobs whose name contains "meerkat".
    - port: metrics
      relabelings: [{ targetLabel: job, replacement: meerkat/{{ $name }} }]
{{- end }}{{ end }}
{{- with .Values.monitoring.prometheusRule }}{{ if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- merge (include "meerkat.labels" (list $ "server") | fromYaml) .labels | toYaml | nindent 4 }}
{{- $rules := $.Files.Get "files/rules.yml" }}
{{- with $.Values.projectUrl }}
{{- $rules = replace "runbook_url: docs/" (printf "runbook_url: %s/blob/main/docs/" (trimSuffix "/" .)) $rules }}
{{- end }}
spec: {{- $rules | nindent 2 }}
{{- end }}{{ end }}
{{- with .Values.monitoring.dashboard }}{{ if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboards
  labels: {{- merge (include "meerkat.labels" (list $ "server") | fromYaml) .labels | toYaml | nindent 4 }}
data: {{- ($.Files.Glob "files/dashboards/*.json").AsConfig | nindent 2 }}
{{- end }}{{ end }}
