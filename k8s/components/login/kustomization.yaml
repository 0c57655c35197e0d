# Clients authenticate with passwords or API keys, and ACLs authorize their requests. Requires components/tls. Before
# you enable this component, create the user admin and store its password in the Secret ottla-admin. See "Production" in
# docs/guides/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: brokers.yaml
  - path: controllers.yaml
