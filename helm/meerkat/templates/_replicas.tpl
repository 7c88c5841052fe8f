{{/* The StatefulSet's `replicas`, or nothing while an autoscaler manages it.

     The autoscaler's count must stay out of the release: a rollback would restore it, or fail with a conflict in Helm 4. But if
     an upgrade drops the field that Helm has set, Kubernetes resets it to 1 and the other nodes leave the cluster. So the current
     count is kept for as long as dropping it would reset it. */}}
{{- define "meerkat.replicas" -}}
{{- if not .Values.autoscaling.enabled -}}
{{- if hasKey .Values "replicaCount" }}{{ int .Values.replicaCount }}{{ end -}}
{{- else -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "meerkat.fullname" .) -}}
{{- if not .spec.replicas -}}
{{- /* An autoscaler does not scale up from 0. */ -}}
{{- int $.Values.autoscaling.minReplicas -}}
{{- else if include "meerkat.droppingReplicasResets" (list $ .) -}}
{{- int .spec.replicas -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Non-empty if an upgrade without `replicas` would reset the field: (list ROOT STATEFULSET). */}}
{{- define "meerkat.droppingReplicasResets" -}}
{{- $root := index . 0 -}}
{{- $live := index . 1 -}}
{{- $applier := "" -}}
{{- $updaters := list -}}
{{- $owners := list -}}
{{- range $live.metadata.managedFields -}}
{{- $fields := dig "fieldsV1" "f:spec" dict . -}}
{{- if hasKey $fields "f:replicas" }}{{ $owners = append $owners .manager }}{{ end -}}
{{- if eq .operation "Update" }}{{ $updaters = append $updaters .manager }}
{{- else if hasKey $fields "f:serviceName" }}{{ $applier = .manager }}{{ end -}}
{{- end -}}
{{- if and $applier (not (has $applier $updaters)) (not (hasPrefix "v3" $root.Capabilities.HelmVersion.Version)) -}}
{{- /* Server-side apply (Helm 4) resets a field when its last owner drops it. */ -}}
{{- if and $owners (not (without $owners $applier)) }}yes{{ end -}}
{{- else if not (dig "metadata" "annotations" "meerkat/replicas" "" $live) -}}
{{- /* A client-side patch (Helm 3) resets a field that the previous revision had. */ -}}
yes
{{- end -}}
{{- end }}
