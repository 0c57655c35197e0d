# Opens node ports for Kafka clients outside Kubernetes: 30000 to bootstrap, and 30000 plus its ID for each broker. List
# this component after components/kafka and components/login. See "Kafka clients outside Kubernetes" in
# docs/guides/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - listener.yaml
  - network-policy.yaml
  - services.yaml
patches:
  - path: brokers.yaml
replacements:
  # Changes nothing, and fails the build without components/login.
  - source:
      kind: StatefulSet
      name: broker
      fieldPath: spec.template.spec.containers.[name=broker].env.[name=OTTLA_AUTHENTICATION_MECHANISMS].value
    targets:
      - select: {kind: StatefulSet, name: broker}
        fieldPaths: ["spec.template.spec.containers.[name=broker].env.[name=OTTLA_AUTHENTICATION_MECHANISMS].value"]
  # An index beyond the end of a list appends to the list.
  - source: {kind: ConfigMap, name: kafka-external-listener, fieldPath: data.listener}
    targets:
      - select: {kind: StatefulSet, name: broker}
        fieldPaths: ["spec.template.spec.containers.[name=broker].env.[name=EXTRA_LISTENERS].value"]
        options: {delimiter: ",", index: 99}
  - source: {kind: ConfigMap, name: kafka-external-listener, fieldPath: data.advertised}
    targets:
      - select: {kind: StatefulSet, name: broker}
        fieldPaths: ["spec.template.spec.containers.[name=broker].env.[name=EXTRA_ADVERTISED_LISTENERS].value"]
        options: {delimiter: ",", index: 99}
