{{- include "meerkat.checkValues" . -}}
{{- $hasPrivSsl := and .Values.tlsCertSecret (include "meerkat.hasMongooseimConfig" .) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "meerkat.fullname" . }}
  labels: {{- include "meerkat.labels" (list . "server") | nindent 4 }}
  {{- $replicas := include "meerkat.replicas" . }}
  {{- if not $replicas }}
  # Records for the next upgrade that this revision has no `replicas`.
  annotations: { meerkat/replicas: autoscaler }
  {{- end }}
spec:
  serviceName: {{ include "meerkat.fullname" . }}
  {{- with $replicas }}
  replicas: {{ . }}
  {{- end }}
  # After an outage, pods must start together, because no node becomes ready without a quorum.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "meerkat.selector" (list . "server") | nindent 6 }}
  template:
    metadata:
      # No version label: pods restart for a new image or configuration, but not for a new chart version.
      labels: {{- include "meerkat.podLabels" (list . "server") | nindent 8 }}
      annotations:
        # A changed configuration or password restarts the nodes. The random cookie salts the checksum against password guessing.
        checksum/secret: {{ include "meerkat.secretData" . | sha256sum }}
        {{- if (.Values.sqlite).replicated }}
        # Records for the next upgrade where the data is.
        meerkat/sqlite: replicated
        {{- end }}
        {{- with .Values.rolloutId }}
        rollout: {{ quote . }}
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ include "meerkat.serviceAccount" . }}
      # `preStop` uses the token to check whether this node will be restarted.
      automountServiceAccountToken: true
      # Long enough to drain and then to shut down. On a scale-down, the handover uses what the drain leaves.
      terminationGracePeriodSeconds: {{ add (mul 2 .Values.drainSeconds) 25 }}
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "meerkat.selector" (list $ "server") | nindent 14 }}
        {{- end }}
      containers:
        - name: meerkat
          image: {{ include "meerkat.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env: {{- include "meerkat.environment" . | nindent 12 }}
          {{- with .Values.extraEnvFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - { name: c2s, containerPort: 5222 }
            - { name: c2s-tls, containerPort: 5223 }
            - { name: s2s, containerPort: 5269 }
            - { name: s2s-tls, containerPort: 5270 }
            - { name: http, containerPort: 5280 }
            - { name: https, containerPort: 5443 }
            - { name: cluster, containerPort: 4369 }
            - { name: admin, containerPort: 5551 }
            - { name: metrics, containerPort: 9100 }
          {{- if .Values.maintenance }}
          # The image has no `sleep`. This command waits for a server that never starts.
          args: [meerkatctl, started, --timeout, "604800"]
          {{- else }}
          startupProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 1
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 3
          lifecycle:
            preStop:
              exec: { command: [meerkatctl, cluster, drain, --kubernetes] }
          {{- end }}
          resources: {{- include "meerkat.resources" . | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/meerkat }
            - { name: config, mountPath: /etc/meerkat, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            {{- if $hasPrivSsl }}
            - { name: mongooseim-tls, mountPath: /usr/lib/mongooseim/priv/ssl, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: config
          projected:
            defaultMode: 0440
            sources: {{- include "meerkat.files" . | nindent 14 }}
        - { name: tmp, emptyDir: {} }
        {{- if $hasPrivSsl }}
        - { name: mongooseim-tls, secret: { secretName: {{ .Values.tlsCertSecret }}, defaultMode: 0440 } }
        {{- end }}
        {{- if not .Values.persistence.enabled }}
        - { name: data, emptyDir: {} }
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  {{- with .Values.persistence }}{{ if .enabled }}
  # The default retention policy must stay: a pod that has not finished its handover needs its volume.
  volumeClaimTemplates:
    - metadata:
        name: data
        # An upgrade cannot change these labels, so they contain no version.
        labels: {{- include "meerkat.selector" (list $ "server") | nindent 10 }}
      spec:
        accessModes: {{- toYaml .accessModes | nindent 10 }}
        {{- with .storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources: { requests: { storage: {{ .size }} } }
  {{- end }}{{ end }}
