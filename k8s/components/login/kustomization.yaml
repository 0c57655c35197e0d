# Clients log in with passwords or API keys, and may do what access control lists allow. Needs components/tls, and first the user admin with
# the password in the secret ottla-admin: see "Production" in docs/guides/operations.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: brokers.yaml
  - path: controllers.yaml
