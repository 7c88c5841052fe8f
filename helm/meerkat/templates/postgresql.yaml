{{- if eq (include "meerkat.database" .) "bundled" }}
{{- $name := printf "%s-postgresql" (include "meerkat.fullname" .) -}}
{{- if not .Values.postgresql.existingSecret }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "meerkat.labels" (list . "postgresql") | nindent 4 }}
  # The volume outlives the release, and a reinstalled release needs this password for it.
  annotations: { helm.sh/resource-policy: keep }
data:
  password: {{ include "meerkat.databasePassword" . | b64enc | quote }}
---
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "meerkat.labels" (list . "postgresql") | nindent 4 }}
spec:
  selector: {{- include "meerkat.selector" (list . "postgresql") | nindent 4 }}
  ports:
    - { name: postgresql, port: 5432 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "meerkat.labels" (list . "postgresql") | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: 1
  selector:
    matchLabels: {{- include "meerkat.selector" (list . "postgresql") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "meerkat.podLabels" (list . "postgresql") | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext: {{- toYaml .Values.postgresql.podSecurityContext | nindent 8 }}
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
      # No schema is loaded here: the nodes create the tables for their version.
      containers:
        - name: postgresql
          image: {{ .Values.postgresql.image }}
          # Each node opens up to a dozen connections. Parallel queries may need more shared memory than a container has.
          args: [-c, max_connections=300, -c, max_parallel_workers_per_gather=0]
          env:
            - { name: POSTGRES_USER, value: {{ .Values.rdbms.username | quote }} }
            - { name: POSTGRES_DB, value: {{ .Values.rdbms.database | quote }} }
            - { name: POSTGRES_PASSWORD_FILE, value: /run/secrets/postgresql/password }
            # A subdirectory, because the root of the volume may contain lost+found.
            - { name: PGDATA, value: /data/pgdata }
          ports:
            - { name: postgresql, containerPort: 5432 }
          startupProbe:
            exec: { command: [pg_isready, -h, 127.0.0.1, -U, {{ .Values.rdbms.username | quote }}] }
            periodSeconds: 2
            # Long enough for a recovery after a crash.
            failureThreshold: 300
          readinessProbe:
            exec: { command: [pg_isready, -h, 127.0.0.1, -U, {{ .Values.rdbms.username | quote }}] }
            timeoutSeconds: 5
          resources: {{- toYaml .Values.postgresql.resources | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: run, mountPath: /var/run/postgresql }
            - { name: tmp, mountPath: /tmp }
            - { name: password, mountPath: /run/secrets/postgresql, readOnly: true }
      volumes:
        - { name: run, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        - { name: password, secret: { secretName: {{ .Values.postgresql.existingSecret | default $name | quote }}, defaultMode: 0440 } }
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {{- include "meerkat.selector" (list . "postgresql") | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.postgresql.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources: { requests: { storage: {{ .Values.postgresql.size }} } }
{{- end }}
