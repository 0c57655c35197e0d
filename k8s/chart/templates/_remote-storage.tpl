{{/*
The value remoteStorage with its defaults as a JSON object, which is empty if tiered storage is disabled. The defaults
are repeated here, because `helm upgrade --reuse-values` keeps those of the installed chart.
*/}}
{{- define "ottla.remoteStorage" -}}
{{- $storage := dict "region" "us-east-1" "credentials" "file" "encryptUsers" true }}
{{- range $name, $value := .remoteStorage }}{{ $_ := set $storage $name $value }}{{ end }}
{{- $keys := list }}
{{- if eq $storage.credentials "file" }}{{ $keys = append $keys "credentials" }}{{ end }}
{{- if $storage.encryptUsers }}{{ $keys = append $keys "secret" }}{{ end }}
{{- if $storage.privateCa }}{{ $keys = append $keys "ca.crt" }}{{ end }}
{{- $_ := set $storage "secretKeys" $keys }}
{{- if not $storage.egress }}
{{- $endpoint := $storage.endpoint | default "https://" }}
{{- $port := (urlParse $endpoint).host | regexFind ":[0-9]+$" | trimPrefix ":" | default (hasPrefix "https" $endpoint | ternary 443 80) }}
{{- $_ := set $storage "egress" (list (dict "ports" (list (dict "port" (int $port))))) }}
{{- end }}
{{- toJson (empty $storage.url | ternary dict $storage) }}
{{- end }}
