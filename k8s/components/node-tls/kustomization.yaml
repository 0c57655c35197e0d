# Nodes talk TLS to each other, with the certificates in the secrets ottla-controller-internal-tls and ottla-broker-internal-tls (tls.crt,
# tls.key, ca.crt; as cert-manager writes them), which are renewed without a restart. Their names: *.controller-internal, *.broker-internal.
# Needs components/node-secrets. For a cluster that runs without, see "Production" in docs/guides/operations.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: brokers.yaml
  - path: controllers.yaml
