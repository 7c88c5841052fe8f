{{/* Compatibility with MongooseIM's chart (docs/migrate/mongooseim-configuration.md). */}}

{{/* "mongooseim" in the chart helm/mongooseim, which shares these templates; otherwise nothing. The chart's name would not
     identify it, because an alias in a parent chart replaces that. */}}
{{- define "meerkat.dropInName" -}}
{{- index .Chart.Annotations "meerkat/replaces" -}}
{{- end }}

{{/* An error if the release was installed from MongooseIM's chart, or from the other one of Meerkat's two. The upgrade would
     take the running servers offline, and leave their data behind. */}}
{{- define "meerkat.otherChartError" -}}
{{- $ownName := ternary .Release.Name (print .Release.Name "-meerkat") (contains "meerkat" .Release.Name) -}}
{{- range $name := list "mongooseim" $ownName (include "meerkat.fullname" .) | uniq -}}
{{- $live := lookup "apps/v1" "StatefulSet" $.Release.Namespace $name -}}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $live) $.Release.Name -}}
{{- $chart := dig "metadata" "labels" "helm.sh/chart" "" $live | regexFind `^(meerkat|mongooseim)\b` -}}
{{- if eq (dig "spec" "selector" "matchLabels" "app" "" $live) "mongooseim" -}}
this release runs MongooseIM: install a new release in another namespace, and import the data (docs/migrate/mongooseim.md)
{{- else if and $chart (not (hasPrefix $chart $.Chart.Name)) -}}
this release was installed from Meerkat's chart `{{ $chart }}`, whose objects have other names: upgrade it with that chart
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Non-empty if the configuration file is a mongooseim.toml, which the server converts. */}}
{{- define "meerkat.hasMongooseimConfig" -}}
{{- if regexMatch `(?m)^[^#\n]*\bdefault_server_domain["']?\s*=` (or .Values.config .Values.mimConfig "") }}yes{{ end -}}
{{- end }}

{{/* The configuration file with its templates rendered. Those of a mongooseim.toml expect the defaults of its chart. */}}
{{- define "meerkat.config" -}}
{{- $text := or .Values.config .Values.mimConfig "" -}}
{{- if regexMatch `\{\{[{#^]` $text -}}
{{- /* The error of `tpl` would print the whole file, with its passwords. */ -}}
{{- fail "invalid values:\n- config or mimConfig: this is the Mustache template from MongooseIM's sources: use etc/mongooseim.toml of an installation" -}}
{{- end -}}
{{- $defaults := dict "volatileDatabase" "mnesia" "persistentDatabase" "mnesia"
      "certs" (dict "fullChain" "fake_cert.pem" "privKey" "fake_key.pem" "fullChainWithKey" "fake_server.pem") -}}
{{- if include "meerkat.hasMongooseimConfig" . -}}
{{- tpl $text (set (omit . "Values") "Values" (merge (deepCopy .Values.AsMap) $defaults)) -}}
{{- else if $text -}}
{{- tpl $text . -}}
{{- end -}}
{{- end }}

{{/* Those of the ports on which a mongooseim.toml listens, as a JSON list: (list ROOT PORT...). Without such a file,
     helm/mongooseim has the client ports, but not 5269: MongooseIM's chart denies federation by default. */}}
{{- define "meerkat.mongooseimPorts" -}}
{{- $ports := list -}}
{{- if include "meerkat.hasMongooseimConfig" (first .) -}}
{{- $config := include "meerkat.config" (first .) -}}
{{- /* The `port` of outgoing federation is not a listener. */ -}}
{{- $config = regexReplaceAll `s2s\.outgoing\][^\[]*|outgoing\.port` $config "" -}}
{{- range rest . -}}
{{- if regexMatch (printf `(?m)^[^#\n]*\bport\s*=\s*%d\b` .) $config }}{{ $ports = append $ports . }}{{ end -}}
{{- end -}}
{{- else if include "meerkat.dropInName" (first .) -}}
{{- range rest . }}{{ if has . (list 5223 5280 5285) }}{{ $ports = append $ports . }}{{ end }}{{ end -}}
{{- end -}}
{{- toJson $ports -}}
{{- end }}

{{/* The load balancer's ports as a JSON list. As in MongooseIM's chart, they never include the admin API or the metrics. */}}
{{- define "meerkat.loadBalancerPorts" -}}
{{- $former := include "meerkat.mongooseimPorts" (list . 5223 5269 5280 5285 5541 5561) | fromJsonArray -}}
{{- .Values.service.lb.ports | default (prepend $former 5222) | toJson -}}
{{- end }}

{{/* `resources`. MongooseIM's chart has no default limit, so its values may request more memory than ours, which Kubernetes rejects. */}}
{{- define "meerkat.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) -}}
{{- $request := toString ($resources.requests).memory -}}
{{- $unit := get (dict "M" 1e6 "G" 1e9 "Mi" 1048576 "Gi" 1073741824) (regexFind `[A-Za-z]+$` $request) -}}
{{- if and $unit (eq (toString ($resources.limits).memory) "2Gi") (gt (mulf (regexFind `^[\d.]+` $request) $unit) 2147483648.0) -}}
{{- $_ := set $resources.limits "memory" $request -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end }}

{{/* `rdbms.host`. With Mnesia, MongooseIM's chart ignores `rdbms`, for which it has sample values. */}}
{{- define "meerkat.databaseHost" -}}
{{- if ne (toString .Values.persistentDatabase) "mnesia" }}{{ .Values.rdbms.host | default "" }}{{ end -}}
{{- end }}

{{/* `rdbms.password`, unless it belongs to an ignored `rdbms.host`. */}}
{{- define "meerkat.givenDatabasePassword" -}}
{{- if or (not .Values.rdbms.host) (include "meerkat.databaseHost" .) }}{{ .Values.rdbms.password | default "" }}{{ end -}}
{{- end }}

{{/* `nodeCookie`, unless it is the published default from the values of MongooseIM's chart. */}}
{{- define "meerkat.givenCookie" -}}
{{- $cookie := .Values.nodeCookie | default "" -}}
{{- if not (and .Values.persistentDatabase (eq $cookie "mongooseim")) }}{{ $cookie }}{{ end -}}
{{- end }}

{{- define "meerkat.hasMongooseimImage" -}}
{{- if regexMatch `(^|/)(erlangsolutions|mongooseim)/mongooseim$` .Values.image.repository }}yes{{ end -}}
{{- end }}

{{/* `ingress.hosts` as a JSON list of names. MongooseIM's chart has an object for each. */}}
{{- define "meerkat.ingressHosts" -}}
{{- $names := list -}}
{{- range .Values.ingress.hosts -}}
{{- if kindIs "map" . }}{{ $names = append $names .host }}{{ else }}{{ $names = append $names . }}{{ end -}}
{{- end -}}
{{- toJson $names -}}
{{- end }}

{{/* `certs.fullChainWithKey`, which served the XMPP ports in MongooseIM's chart until June 2025, unless it is that chart's sample. */}}
{{- define "meerkat.combinedTlsKey" -}}
{{- $key := (.Values.certs).fullChainWithKey | default "" -}}
{{- if and .Values.tlsCertSecret (not .Values.certManager.issuer) (ne $key "fake_server.pem") }}{{ $key }}{{ end -}}
{{- end }}

{{/* The keys of the certificate and the private key in the TLS Secret, as JSON: `certs`, or else the first files of priv/ssl that a
     mongooseim.toml names, other than MongooseIM's samples. */}}
{{- define "meerkat.tlsKeys" -}}
{{- $keys := dict "certfile" "tls.crt" "keyfile" "tls.key" -}}
{{- if not .Values.certManager.issuer -}}
{{- $config := include "meerkat.config" . -}}
{{- range $option := list "certfile" "keyfile" -}}
{{- $path := regexFind (printf `(?m)^[^#\n]*\b%s\s*=\s*["'](/usr/lib/mongooseim/)?priv/ssl/[\w.-]+` $option) $config -}}
{{- if and $path (not (hasPrefix "fake_" (base $path))) -}}
{{- /* Without a `keyfile`, the key is in the `certfile`. */ -}}
{{- $_ := set (set $keys $option (base $path)) "keyfile" (base $path) -}}
{{- end -}}
{{- end -}}
{{- with (.Values.certs).fullChain }}{{ $_ := set $keys "certfile" . }}{{ end -}}
{{- with (.Values.certs).privKey }}{{ $_ := set $keys "keyfile" . }}{{ end -}}
{{- with include "meerkat.combinedTlsKey" . }}{{ $keys = dict "certfile" . "keyfile" . }}{{ end -}}
{{- end -}}
{{- toJson $keys -}}
{{- end }}

{{- define "meerkat.mongooseimWarnings" -}}
{{- $name := include "meerkat.fullname" . -}}
{{- range $value := list "vmConfig" "appConfig" }}{{ if get $.Values $value }}

WARNING: {{ $value }} is ignored: there is no Erlang VM to configure.
{{- end }}{{ end }}
{{- if .Values.volatileDatabase }}

WARNING: volatileDatabase is ignored: the nodes replicate their sessions themselves.
{{- end }}
{{- if include "meerkat.combinedTlsKey" . }}

WARNING: certs.fullChainWithKey also serves HTTPS: certs.fullChain and certs.privKey are ignored.
{{- else if (.Values.certs).fullChainWithKey }}

WARNING: certs.fullChainWithKey is ignored: name the files of tlsCertSecret in certs.fullChain and certs.privKey.
{{- end }}
{{- if or .Values.service.type .Values.service.port }}

WARNING: service.type and service.port are ignored, as in MongooseIM's chart: use service.lb.
{{- end }}
{{- if and .Values.service.lb.enabled (not .Values.service.lb.ports) (include "meerkat.mongooseimPorts" (list . 5541 5561) | fromJsonArray) }}

WARNING: the load balancer exposes GraphQL (5541 or 5561), whose requests carry passwords: give those listeners TLS, or set service.lb.ports.
{{- end }}
{{- if include "meerkat.hasMongooseimImage" . }}

WARNING: image.repository and image.tag are ignored, because they name MongooseIM's image.
{{- end }}
{{- if and .Values.nodeCookie (not (include "meerkat.givenCookie" .)) }}

WARNING: nodeCookie is ignored, because it is MongooseIM's published default: the nodes use a random cookie.
{{- end }}
{{- if and .Values.rdbms.host (not (include "meerkat.databaseHost" .)) }}

WARNING: rdbms.host is ignored with persistentDatabase=mnesia.
{{- else if and .Values.persistentDatabase .Values.rdbms.host }}

WARNING: the nodes refuse a database with MongooseIM's tables: rdbms.database must be a new one (docs/migrate/mongooseim.md).
{{- end }}
{{- if include "meerkat.hasMongooseimConfig" . }}

WARNING: the nodes convert this mongooseim.toml, but do not use its database. Review the result: kubectl -n {{ .Release.Namespace }} exec {{ $name }}-0 -- meerkatctl config convert /etc/meerkat/meerkat.toml
{{- end }}
{{- end }}
