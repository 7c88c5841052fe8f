{{/* `helm upgrade --reuse-values` replaces values.yaml with that of the installed chart, so values that were added since then are
     absent. Templates treat an absent value as empty. The values below have other defaults, which are repeated here. */}}

{{/* Non-empty if the defaults are those of an older chart. One key is not enough to detect that: the operator may have set it. */}}
{{- define "meerkat.hasOlderDefaults" -}}
{{- if not (and (hasKey .Values "maintenance") (hasKey .Values "projectUrl") (hasKey .Values "priorityClassName")) }}yes{{ end -}}
{{- end }}

{{- define "meerkat.pingSeconds" -}}
{{- ternary .Values.pingSeconds 50 (hasKey .Values "pingSeconds") | int -}}
{{- end }}

{{- define "meerkat.hasAdminService" -}}
{{- if dig "admin" "enabled" true .Values.service }}yes{{ end -}}
{{- end }}

{{- define "meerkat.postgresqlPodSecurityContext" -}}
{{- $context := dict -}}
{{- if include "meerkat.hasOlderDefaults" . -}}
{{- $context = dict "runAsNonRoot" true "runAsUser" 999 "runAsGroup" 999 "fsGroup" 999 "fsGroupChangePolicy" "OnRootMismatch"
      "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- end -}}
{{- range $key, $value := .Values.postgresql.podSecurityContext -}}
{{- $_ := set $context $key $value -}}
{{- if kindIs "invalid" $value }}{{ $_ := unset $context $key }}{{ end -}}
{{- end -}}
{{- toYaml $context -}}
{{- end }}
