{{- $name := include "meerkat.fullname" . -}}
{{- $portNames := dict "5222" "c2s" "5223" "c2s-tls" "5269" "s2s" "5270" "s2s-tls" "5280" "http" "5443" "https"
      "5285" "bosh-wss" "5541" "gql-dom-admin" "5551" "gql-admin" "5561" "gql-user" "9091" "prometheus" -}}
{{- /* The load balancer forwards MongooseIM's HTTPS port to Meerkat's, unless the configuration listens on it. */ -}}
{{- $forwardedPort := 0 -}}
{{- if and (include "meerkat.dropInName" .) (not (regexMatch `(?m)^[^#\n]*\bport\s*=\s*5285\b` (include "meerkat.config" .))) -}}
{{- $forwardedPort = 5285 -}}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "meerkat.labels" (list . "server") | nindent 4 }}
spec:
  clusterIP: None
  # Nodes must discover each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {{- include "meerkat.selector" (list . "server") | nindent 4 }}
  ports:
    - { name: cluster, port: 4369 }
    - { name: c2s, port: 5222 }
    - { name: s2s, port: 5269 }
    - { name: http, port: 5280 }
    - { name: metrics, port: 9100 }
    {{- range include "meerkat.mongooseimPorts" (list . 5223 5285 5541 5551 5561 9091) | fromJsonArray }}
    {{- if ne (int .) $forwardedPort }}
    - { name: {{ get $portNames (toString .) }}, port: {{ . }} }
    {{- end }}
    {{- end }}
{{- if .Values.service.lb.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-lb
  labels: {{- include "meerkat.labels" (list . "server") | nindent 4 }}
  {{- with .Values.loadBalancerAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: LoadBalancer
  {{- with .Values.loadBalancerIP }}
  loadBalancerIP: {{ . }}
  {{- end }}
  {{- with .Values.loadBalancerClass }}
  loadBalancerClass: {{ quote . }}
  {{- end }}
  {{- with .Values.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  externalTrafficPolicy: {{ .Values.service.lb.externalTrafficPolicy }}
  selector: {{- include "meerkat.selector" (list . "server") | nindent 4 }}
  ports:
    {{- range include "meerkat.loadBalancerPorts" . | fromJsonArray }}
    - { name: {{ get $portNames (toString .) }}, port: {{ . }}{{ if eq (int .) $forwardedPort }}, targetPort: https{{ end }} }
    {{- end }}
{{- end }}
{{- if .Values.service.admin.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-admin
  labels: {{- include "meerkat.labels" (list . "server") | nindent 4 }}
spec:
  type: ClusterIP
  selector: {{- include "meerkat.selector" (list . "server") | nindent 4 }}
  ports:
    - { name: admin, port: 5551 }
{{- end }}
{{- if .Values.nodeport.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodeport
  labels: {{- include "meerkat.labels" (list . "server") | nindent 4 }}
spec:
  type: NodePort
  selector: {{- include "meerkat.selector" (list . "server") | nindent 4 }}
  ports:
    - { name: c2s, port: 5222 }
    {{- range include "meerkat.mongooseimPorts" (list . 5223) | fromJsonArray }}
    - { name: {{ get $portNames (toString .) }}, port: {{ . }} }
    {{- end }}
{{- end }}
