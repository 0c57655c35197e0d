{{/* Fails if kafkaExternal is incomplete, or has a value that its type would ignore. */}}
{{- define "ottla.checkExternalValues" -}}
{{- $external := include "ottla.external" . | fromJson }}
{{- $type := $external.type }}
{{- $ids := untilStep 101 (int (add 101 .Values.brokers.replicas)) 1 }}
{{- if not (include "ottla.kafka" .) }}
{{- fail "kafkaExternal: the Kafka protocol is disabled; set kafka to true or auto, or leave kafkaExternal.type empty" }}
{{- end }}
{{- if eq $type "nodeport" }}
{{- if gt (add $external.basePort (last $ids)) 65535 }}
{{- fail (printf "kafkaExternal.basePort: the port of broker %d would exceed 65535; choose a lower basePort" (last $ids)) }}
{{- end }}
{{- if and $external.sourceRanges (ne $external.externalTrafficPolicy "Local") }}
{{- fail "kafkaExternal.sourceRanges: the network policy sees the addresses of clients only if externalTrafficPolicy is Local; remove one of the two values" }}
{{- end }}
{{- else }}
{{- if or (not (contains "{id}" $external.host)) (include "ottla.isIp" $external.host) }}
{{- fail (printf "kafkaExternal.host: the type %s needs a DNS name for each broker, such as broker-{id}.kafka.example.com, but the value is %q" $type $external.host) }}
{{- end }}
{{- if or (include "ottla.isIp" $external.bootstrapHost) (and (eq $type "tlsroute") (not $external.bootstrapHost)) }}
{{- fail (printf "kafkaExternal.bootstrapHost: the type %s needs a DNS name, such as bootstrap.kafka.example.com, but the value is %q" $type $external.bootstrapHost) }}
{{- end }}
{{- range $ids }}
{{- if eq $external.bootstrapHost (replace "{id}" (toString .) $external.host) }}
{{- fail (printf "kafkaExternal.bootstrapHost: %s is the name of broker %d; choose another name" $external.bootstrapHost .) }}
{{- end }}
{{- end }}
{{- if ne (int $external.basePort) 30000 }}
{{- fail (printf "kafkaExternal.basePort: the type %s has a fixed port; remove basePort" $type) }}
{{- end }}
{{- end }}
{{- if eq $type "tlsroute" }}
{{- if not $external.parentRefs }}
{{- fail "kafkaExternal.parentRefs: the type tlsroute needs a Gateway, such as [{name: my-gateway, namespace: gateways}]" }}
{{- end }}
{{- if or $external.sourceRanges (ne $external.externalTrafficPolicy "Local") }}
{{- fail "kafkaExternal: sourceRanges and externalTrafficPolicy have no effect behind a Gateway; remove them, and configure the Gateway instead" }}
{{- end }}
{{- else if $external.parentRefs }}
{{- fail (printf "kafkaExternal.parentRefs: the type %s uses no Gateway; remove parentRefs, or use the type tlsroute" $type) }}
{{- end }}
{{- end }}

{{/*
Fails if the external listener would be missing or insecure. The check reads the brokers' final environment, because
`settings` and `extraEnv` can also enable or disable TLS and authentication.
*/}}
{{- define "ottla.checkExternalListener" -}}
{{- $external := include "ottla.external" . | fromJson }}
{{- $env := dict }}
{{- range include "ottla.env" (dict "values" .Values "role" "broker" "nodes" .Values.brokers "combined" false "kafka" true "external" $external) | fromYamlArray }}
{{- $_ := set $env .name (hasKey . "valueFrom" | ternary "unknown" (.value | default "")) }}
{{- end }}
{{- range list "EXTRA_LISTENERS" "EXTRA_ADVERTISED_LISTENERS" }}
{{- if not (contains "KAFKA_EXTERNAL://" (get $env .)) }}
{{- fail (printf "kafkaExternal: extraEnv replaces %s without the listener KAFKA_EXTERNAL; add that listener, or remove the variable" .) }}
{{- end }}
{{- end }}
{{- $plaintext := regexMatch "KAFKA_EXTERNAL:(SASL_)?PLAINTEXT" (get $env "OTTLA_LISTENER_SECURITY_PROTOCOL_MAP") }}
{{- $encrypted := and (get $env "OTTLA_SSL_BUNDLE_CLIENT") (not $plaintext) }}
{{- $anonymous := not (has (get $env "OTTLA_ALLOW_ANONYMOUS" | lower) (list "" "false")) }}
{{- $authenticated := and (get $env "OTTLA_AUTHENTICATION_MECHANISMS") (not $anonymous) }}
{{- if and (eq $external.type "tlsroute") (not $encrypted) }}
{{- fail "kafkaExternal: a Gateway selects the broker by the server name in the TLS handshake, so the type tlsroute requires TLS; set tls to true" }}
{{- end }}
{{- if not (or $external.insecure (and $encrypted $authenticated)) }}
{{- $missing := compact (list (empty $encrypted | ternary "TLS" "") (empty $authenticated | ternary "authentication" "")) }}
{{- fail (printf "kafkaExternal: the external listener would not require %s; set tls, nodeSecrets and login to true without allowing anonymous or plaintext clients, or set kafkaExternal.insecure to true" (join " and " $missing)) }}
{{- end }}
{{- end }}
