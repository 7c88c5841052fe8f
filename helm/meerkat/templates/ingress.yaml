{{- if .Values.ingress.enabled }}
{{- $name := printf "%s-http" (include "meerkat.fullname" .) -}}
# The Ingress needs its own Service, because the headless Service includes nodes that are not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "meerkat.labels" (list . "server") | nindent 4 }}
spec:
  selector: {{- include "meerkat.selector" (list . "server") | nindent 4 }}
  ports:
    - { name: http, port: 5280 }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "meerkat.fullname" . }}
  labels: {{- include "meerkat.labels" (list . "server") | nindent 4 }}
  {{- with .Values.ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with .Values.ingress.tls }}
  tls: {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range include "meerkat.ingressHosts" . | fromJsonArray }}
    - host: {{ . | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: { service: { name: {{ $name }}, port: { name: http } } }
    {{- end }}
{{- end }}
