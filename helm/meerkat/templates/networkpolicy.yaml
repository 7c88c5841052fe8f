{{- if .Values.networkPolicy.enabled }}
{{- $name := include "meerkat.fullname" . -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "meerkat.labels" (list . "server") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "meerkat.selector" (list . "server") | nindent 6 }}
  # Egress stays open: nodes connect to other XMPP servers, to their backends, and to the cloud's credential services.
  policyTypes: [Ingress]
  ingress:
    # Clients and federated servers may connect from any address.
    - ports: [{ port: c2s }, { port: c2s-tls }, { port: s2s }, { port: s2s-tls }, { port: http }, { port: https }]
    {{- if include "meerkat.hasMongooseimConfig" . }}
    # MongooseIM's ports for HTTPS, and for the GraphQL APIs of domain admins and users.
    - ports: [{ port: 5285 }, { port: 5541 }, { port: 5561 }]
    # Its port for Prometheus.
    - ports: [{ port: 9091 }]
      from: [{ namespaceSelector: {} }]
    {{- end }}
    - ports: [{ port: metrics }, { port: admin }]
      from: [{ namespaceSelector: {} }]
    - ports: [{ port: cluster }]
      from:
        - podSelector:
            matchLabels: {{- include "meerkat.selector" (list . "server") | nindent 14 }}
{{- if eq (include "meerkat.database" .) "bundled" }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-postgresql
  labels: {{- include "meerkat.labels" (list . "postgresql") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "meerkat.selector" (list . "postgresql") | nindent 6 }}
  # PostgreSQL needs no outgoing connections.
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{ port: postgresql }]
      from:
        - podSelector:
            matchLabels: {{- include "meerkat.selector" (list . "server") | nindent 14 }}
{{- end }}
{{- end }}
