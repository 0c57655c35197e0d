# Three controllers and three brokers for data that matters, in the namespace ottla: see "Production" in docs/guides/operations.md for the secrets,
# the certificates and the storage class that it needs first.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ottla
resources:
  - ../../base
  - namespace.yaml
components:
  - ../../components/node-secrets
  - ../../components/node-tls
  - ../../components/tls
# Better by digest: kustomize edit set image ottla=registry.example.com/ottla@sha256:...
images:
  - name: ottla
    newTag: 0.2.0
patches:
  - path: controllers.yaml
  - path: brokers.yaml
  - path: network-policies.yaml
