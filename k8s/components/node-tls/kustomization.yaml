# Enables TLS between nodes. The certificates are in the Secrets ottla-controller-internal-tls and
# ottla-broker-internal-tls (tls.crt, tls.key and ca.crt, as cert-manager writes them) and must be valid for
# *.controller-internal and *.broker-internal respectively. Nodes load renewed certificates without a restart.
# Requires components/node-secrets. To enable this component on a running cluster, see "Production" in
# docs/guides/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: brokers.yaml
  - path: controllers.yaml
