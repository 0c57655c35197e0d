{{/*
The environment of a node's container: the chart's own variables, the settings, and extraEnv. Each name appears once.

Settings are part of the pod template and not of a ConfigMap. A pod keeps its old template until k8s/rollout replaces
it, and its container must be able to restart in the meantime, but Helm deletes the ConfigMaps of the previous revision.
*/}}
{{- define "ottla.env" -}}
{{- $variables := dict }}
{{- $order := list }}
{{- range include "ottla.ownEnv" . | fromYamlArray }}
{{- $_ := set $variables .name . }}
{{- $order = append $order .name }}
{{- end }}
{{- range $name, $value := include "ottla.settings" .values | fromJson }}
{{- if hasKey $variables $name }}
{{- fail (printf "settings: the chart already sets %s. Remove this setting, or use extraEnv to replace the variable." $name) }}
{{- end }}
{{- /* Kubernetes expands $(NAME) and reduces $$ to $ in these values. */}}
{{- $_ := set $variables $name (dict "name" $name "value" (replace "$" "$$" $value)) }}
{{- $order = append $order $name }}
{{- end }}
{{- range concat (.values.extraEnv | default list) (.nodes.extraEnv | default list) }}
{{- $variable := deepCopy . }}
{{- if hasKey . "value" }}{{ $_ := set $variable "value" (include "ottla.text" .value) }}{{ end }}
{{- $_ := set $variables .name $variable }}
{{- $order = append $order .name }}
{{- end }}
{{- $list := list }}
{{- range uniq $order }}{{ $list = append $list (get $variables .) }}{{ end }}
{{- toYaml $list }}
{{- end }}

{{/* The settings of all nodes as a JSON object of environment variables. */}}
{{- define "ottla.settings" -}}
{{- $n := int .controllers.replicas }}
{{- $voters := "1@controller-1.controller-internal:9090,2@controller-2.controller-internal:9090,3@controller-3.controller-internal:9090" }}
{{- if eq $n 0 }}{{ $voters = "101@broker-101.broker-internal:9090" }}{{ end }}
{{- $settings := dict "OTTLA_LOG_DIRS" "/var/lib/ottla/data" "OTTLA_CONTROLLER_QUORUM_INITIAL_VOTERS" $voters }}
{{- if gt $n 3 }}
{{- $all := list }}
{{- range $id := untilStep 1 (int (add $n 1)) 1 }}{{ $all = append $all (printf "controller-%d.controller-internal:9090" $id) }}{{ end }}
{{- $_ := set $settings "OTTLA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS" (join "," $all) }}
{{- end }}
{{- include "ottla.flatten" (dict "into" $settings "prefix" "OTTLA" "from" .settings) }}
{{- toJson $settings }}
{{- end }}

{{/*
Adds the settings in .from to .into. `--set settings.num.partitions=3` produces nested maps. They are added last, so
that --set overrides the key `num.partitions` of a values file.
*/}}
{{- define "ottla.flatten" -}}
{{- range $nested := list false true }}
{{- range $key, $value := $.from }}
{{- $name := printf "%s_%s" $.prefix ($key | replace "." "_" | upper) }}
{{- if and $nested (kindIs "map" $value) }}
{{- include "ottla.flatten" (dict "into" $.into "prefix" $name "from" $value) }}
{{- else if not (or $nested (kindIs "map" $value)) }}
{{- $_ := set $.into $name (include "ottla.text" $value) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The variables that follow from the node's role and from the chart's security values. */}}
{{- define "ottla.ownEnv" -}}
{{- $values := .values }}
{{- $role := .role }}
{{- $combined := .combined }}
{{- $broker := eq $role "broker" }}
- {name: OTTLA_PROCESS_ROLES, value: "{{ $combined | ternary "controller,broker" $role }}"}
- name: OTTLA_NODE_ID
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
{{- if $broker }}
- {name: OTTLA_ADVERTISED_LISTENERS, value: "INTERNAL://$(POD_NAME).broker-internal:9090,CLIENT://$(POD_NAME).broker-internal:8082"}
# The rack is the zone of the Kubernetes node, if Kubernetes copies the zone label to the pod. An empty value means that
# the broker has no rack.
- name: OTTLA_BROKER_RACK
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
{{- else }}
- {name: OTTLA_ADVERTISED_LISTENERS, value: "INTERNAL://$(POD_NAME).controller-internal:9090"}
{{- end }}
{{- if and $broker .kafka }}
- name: POD_NAMESPACE
  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
{{- $external := .external }}
{{- if and $external (not $external.host) }}
- name: KAFKA_EXTERNAL_HOST
  valueFrom: {fieldRef: {fieldPath: status.hostIP}}
{{- end }}
# KAFKA_HOST is for `kubectl port-forward`: broker 101 listens on port 19101 of its pod's loopback interface. The EXTRA_
# variables add to OTTLA_LISTENERS and OTTLA_ADVERTISED_LISTENERS, so TLS and the user's settings can change those.
- {name: EXTRA_LISTENERS, value: "KAFKA://0.0.0.0:9092,KAFKA_HOST://127.0.0.1:19$(OTTLA_NODE_ID){{ if $external }},KAFKA_EXTERNAL://0.0.0.0:9094{{ end }}"}
- {name: EXTRA_ADVERTISED_LISTENERS, value: "KAFKA://$(POD_NAME).broker-internal.$(POD_NAMESPACE).svc:9092{{ with $external }},KAFKA_EXTERNAL://{{ include "ottla.externalAddress" . }}{{ end }}"}
{{- end }}
{{- with and $broker (include "ottla.remoteStorage" $values | fromJson) }}
- {name: OTTLA_REMOTE_STORAGE_URL, value: {{ quote .url }}}
- {name: OTTLA_REMOTE_STORAGE_S3_REGION, value: {{ quote .region }}}
{{- with .endpoint }}
- {name: OTTLA_REMOTE_STORAGE_S3_ENDPOINT, value: {{ quote . }}}
{{- end }}
{{- if eq .credentials "file" }}
- {name: OTTLA_REMOTE_STORAGE_S3_CREDENTIALS_FILE, value: /run/secrets/remote-storage/credentials}
{{- else }}
- {name: OTTLA_REMOTE_STORAGE_S3_CREDENTIALS_PROVIDER, value: sdk}
{{- end }}
{{- if .privateCa }}
- {name: OTTLA_REMOTE_STORAGE_S3_SSL_BUNDLE, value: bucket}
- {name: SPRING_SSL_BUNDLE_PEM_BUCKET_TRUSTSTORE_CERTIFICATE, value: /run/secrets/remote-storage/ca.crt}
- {name: SPRING_SSL_BUNDLE_PEM_BUCKET_RELOADONUPDATE, value: "true"}
{{- end }}
{{- if .encryptUsers }}
- {name: OTTLA_REMOTE_STORAGE_SECRET_FILE, value: /run/secrets/remote-storage/secret}
{{- end }}
{{- end }}
{{- if and $broker (include "ottla.mirrorSecret" $values) }}
- {name: OTTLA_MIRROR_SOURCES_DIR, value: /run/secrets/mirror-sources}
{{- end }}
{{- if $values.nodeSecrets }}
- {name: OTTLA_BROKER_SECRET_FILE, value: /run/secrets/ottla/broker.secret}
{{- if or $combined (not $broker) }}
- {name: OTTLA_CONTROLLER_SECRET_FILE, value: /run/secrets/ottla/controller.secret}
{{- end }}
{{- end }}
{{- if $values.nodeTls }}
- {name: OTTLA_SSL_BUNDLE_INTERNAL, value: nodes}
- {name: SPRING_SSL_BUNDLE_PEM_NODES_KEYSTORE_CERTIFICATE, value: /run/secrets/node-tls/tls.crt}
- {name: SPRING_SSL_BUNDLE_PEM_NODES_KEYSTORE_PRIVATEKEY, value: /run/secrets/node-tls/tls.key}
- {name: SPRING_SSL_BUNDLE_PEM_NODES_TRUSTSTORE_CERTIFICATE, value: /run/secrets/node-tls/ca.crt}
- {name: SPRING_SSL_BUNDLE_PEM_NODES_RELOADONUPDATE, value: "true"}
{{- end }}
{{- if and $broker $values.tls }}
- {name: OTTLA_SSL_BUNDLE_CLIENT, value: web}
- {name: SPRING_SSL_BUNDLE_PEM_WEB_KEYSTORE_CERTIFICATE, value: /run/secrets/tls/tls.crt}
- {name: SPRING_SSL_BUNDLE_PEM_WEB_KEYSTORE_PRIVATEKEY, value: /run/secrets/tls/tls.key}
- {name: SPRING_SSL_BUNDLE_PEM_WEB_RELOADONUPDATE, value: "true"}
# The plaintext loopback listener is for the `ottla` commands that k8s/rollout runs inside the pod. Their traffic does
# not leave the pod.
- {name: OTTLA_LISTENERS, value: "CLIENT://0.0.0.0:8082,CONFLUENT://127.0.0.1:8083,INTERNAL://0.0.0.0:9090"}
- {name: OTTLA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CONFLUENT:PLAINTEXT"}
- {name: OTTLA_SERVER, value: "http://127.0.0.1:8083"}
{{- end }}
{{- if and $broker $values.login }}
- {name: OTTLA_AUTHENTICATION_MECHANISMS, value: basic}
{{- end }}
{{- if $values.login }}
- {name: OTTLA_AUTHORIZER, value: acl}
- {name: OTTLA_SUPER_USERS, value: "User:admin"}
{{- if or $combined (not $broker) }}
- {name: OTTLA_BOOTSTRAP_ADMIN_PASSWORD_FILE, value: /run/secrets/ottla-admin/password}
{{- end }}
{{- end }}
{{- end }}
