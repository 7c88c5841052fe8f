{{/* The domains of the MUC and PubSub services, for the certificate. Helm has no TOML parser before 3.17, so patterns find them. */}}

{{/* A key of a module, as written in its table, as a dotted key or in an inline table: (list CONFIG MODULE KEY). */}}
{{- define "meerkat.moduleSetting" -}}
{{- $module := index . 1 -}}
{{- $config := regexReplaceAll `(?m)(^|\s)#.*` (first .) "" -}}
{{- /* The overrides for single domains have the same keys. */ -}}
{{- $config = regexReplaceAll `(?m)^\s*\[+(domain|host_config)\b.*(\n\s*[^\[\s].*)*` $config "" -}}
{{- $table := printf `\[modules\.%s\].*\n(\s*[^\[\s].*\n)*?\s*` $module -}}
{{- $line := printf `(modules\.)?%s(\.|\s*=\s*\{(.*,)?\s*)` $module -}}
{{- regexFind (printf `(?m)^\s*(%s|%s)%s\s*=\s*["'][^"']+` $table $line (last .)) $config | regexFind `[^"']+$` -}}
{{- end }}

{{/* The domain of a service of one of `hosts`: (list ROOT "muc"|"pubsub" HOST). */}}
{{- define "meerkat.serviceDomain" -}}
{{- $root := first . -}}
{{- $module := index . 1 -}}
{{- $host := last . -}}
{{- $config := include "meerkat.config" $root -}}
{{- $name := or (include "meerkat.moduleSetting" (list $config $module "domain"))
      (include "meerkat.moduleSetting" (list $config (printf "mod_%s(_old)?" $module) "host")) -}}
{{- range $root.Values.extraEnv -}}
{{- if and .value (eq .name (printf "MEERKAT__MODULES__%s__DOMAIN" (upper $module))) }}{{ $name = .value }}{{ end -}}
{{- end -}}
{{- /* As in the server, a name without @HOST@ applies only to the first domain. */ -}}
{{- if not (or (contains "@HOST@" $name) (and $name (eq $host (first $root.Values.hosts)))) -}}
{{- $name = ternary "conference.@HOST@" "pubsub.@HOST@" (eq $module "muc") -}}
{{- end -}}
{{- replace "@HOST@" $host $name -}}
{{- end }}
