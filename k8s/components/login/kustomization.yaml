# Clients authenticate with passwords or API keys, and ACLs authorize their requests. List this component after
# components/node-secrets and components/tls. The Secret ottla-admin holds the password of the user admin. A new cluster
# creates that user. In a running cluster, create it first. See "Authentication" in docs/guides/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: brokers.yaml
  - path: controllers.yaml
replacements:
  # Changes nothing, and fails the build without components/node-secrets.
  - source:
      kind: StatefulSet
      name: broker
      fieldPath: spec.template.spec.containers.[name=broker].env.[name=OTTLA_BROKER_SECRET_FILE].value
    targets:
      - select: {kind: StatefulSet, name: broker}
        fieldPaths: ["spec.template.spec.containers.[name=broker].env.[name=OTTLA_BROKER_SECRET_FILE].value"]
