{{- /*
Earlier versions of this chart stored the settings in a ConfigMap. Helm would delete it during the upgrade, and pods
that k8s/rollout has not replaced yet could no longer restart. This template keeps such a ConfigMap in the release for
as long as a pod refers to it.
*/}}
{{- $used := dict }}
{{- if .Release.IsUpgrade }}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items }}
{{- range .spec.containers }}
{{- range .envFrom }}
{{- $name := dig "configMapRef" "name" "" . }}
{{- if hasPrefix "ottla-settings-" $name }}{{ $_ := set $used $name true }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $_ := $used }}
{{- $map := lookup "v1" "ConfigMap" $.Release.Namespace $name }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $map) $.Release.Name }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {app.kubernetes.io/part-of: ottla, app.kubernetes.io/managed-by: Helm}
data: {{ toJson $map.data }}
{{- end }}
{{- end }}
