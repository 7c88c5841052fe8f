{{- if .Values.certManager.issuer }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "meerkat.fullname" . }}
  labels: {{- include "meerkat.labels" (list . "server") | nindent 4 }}
spec:
  secretName: {{ include "meerkat.tlsSecret" . }}
  issuerRef: { kind: {{ .Values.certManager.kind }}, name: {{ .Values.certManager.issuer }} }
  {{- $names := .Values.hosts }}
  {{- if .Values.certManager.serviceDomains }}
  {{- range $host := .Values.hosts }}{{ range list "muc" "pubsub" }}
  {{- $names = append $names (include "meerkat.serviceDomain" (list $ . $host)) }}
  {{- end }}{{ end }}
  {{- end }}
  dnsNames: {{- concat $names (.Values.certManager.extraNames | default list) | uniq | toYaml | nindent 4 }}
{{- end }}
