{{/* Releases without PostgreSQL: a standalone server, or a cluster on replicated SQLite. */}}

{{/* Non-empty if the configuration file or the variables select PostgreSQL: (list CONFIG VARIABLES). */}}
{{- define "meerkat.selectsPostgres" -}}
{{- $found := regexMatch `(?m)^[^#\n]*(postgres(ql)?://|main\s*=\s*["']postgres)` (index . 0) -}}
{{- $main := "" -}}
{{- range index . 1 -}}
{{- if hasPrefix "MEERKAT__STORAGE__POSTGRES__URL" .name }}{{ $found = true }}{{ end -}}
{{- if eq .name "MEERKAT__STORAGE__MAIN" }}{{ $main = .value | default "" }}{{ end -}}
{{- end -}}
{{- if or (eq $main "postgres") (and $found (not $main)) }}yes{{ end -}}
{{- end }}

{{- define "meerkat.usesPostgres" -}}
{{- or (include "meerkat.database" .)
      (include "meerkat.selectsPostgres" (list (or .Values.config .Values.mimConfig "") (.Values.extraEnv | default list))) -}}
{{- end }}

{{/* The source of the key of login tokens: "own" (`auth.fast.key`), "cookie", or "unknown" if the chart cannot see it. */}}
{{- define "meerkat.tokenKey" -}}
{{- $names := list -}}
{{- range .Values.extraEnv }}{{ $names = append $names (trimSuffix "_FILE" .name) }}{{ end -}}
{{- $key := `(?m)^\s*\[auth\.fast\].*\n(\s*[^\[\s].*\n)*\s*key\s*=|^[^#\n]*fast(\.|\s*=\s*\{.*\b)key\s*=` -}}
{{- if or (has "MEERKAT__AUTH__FAST__KEY" $names) (regexMatch $key (or .Values.config .Values.mimConfig "")) -}}own
{{- else if or .Values.extraEnvFrom (has "CLUSTER_COOKIE" $names) -}}unknown
{{- else -}}cookie
{{- end -}}
{{- end }}

{{/* Non-empty for a single SQLite server, which is faster without a Raft log. Outside a cluster, the server does not derive
     tokens from the cookie, so the chart passes the cookie as their key. If it cannot, the server stays a cluster of one. */}}
{{- define "meerkat.isStandalone" -}}
{{- if not (or (.Values.sqlite).replicated (include "meerkat.usesPostgres" .) (eq (include "meerkat.tokenKey" .) "unknown")) -}}
yes
{{- end -}}
{{- end }}

{{/* An error if an upgrade would leave the data behind, or never finish. Without a cluster, `lookup` finds nothing. */}}
{{- define "meerkat.storeError" -}}
{{- $name := include "meerkat.fullname" . -}}
{{- with $live := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $variables := (first $live.spec.template.spec.containers).env | default list -}}
{{- $config := include "meerkat.storedSecret" (list $ $name "meerkat.toml") -}}
{{- $wasReplicated := dig "spec" "template" "metadata" "annotations" "meerkat/sqlite" "" $live -}}
{{- $isReplicated := ($.Values.sqlite).replicated -}}
{{- $usesPostgres := include "meerkat.usesPostgres" $ -}}
{{- if include "meerkat.selectsPostgres" (list $config $variables) -}}
{{- if and (not $usesPostgres) (or $isReplicated (not $.Values.extraEnvFrom) (contains "secrets/postgres-url" (toJson $variables))) -}}
postgresql.enabled: this release keeps its data in PostgreSQL, and would restart on an empty SQLite database: keep
{{- "" }} postgresql.enabled or rdbms as installed, or install a new release for SQLite
{{- end -}}
{{- else if and $wasReplicated (not $isReplicated) (not (and $usesPostgres $.Values.maintenance)) -}}
sqlite.replicated: this release keeps its data in replicated SQLite: keep sqlite.replicated=true and postgresql.enabled=false
{{- "" }} (use --reset-then-reuse-values). To move to PostgreSQL, also set maintenance=true and copy the data
{{- else if and $isReplicated (not $wasReplicated) (dig "spec" "replicas" 1 $live) (gt (int $.Values.replicaCount) 1) -}}
{{- /* A rolling update restarts the first pod only when the others are ready, and they need a copy from it. */ -}}
replicaCount: the running server must create the cluster before others can join: upgrade with sqlite.replicated=true and
{{- "" }} replicaCount=1 first, then raise replicaCount
{{- end -}}
{{- end -}}
{{- end }}
