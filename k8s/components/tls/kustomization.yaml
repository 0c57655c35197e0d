# Enables TLS for clients. The certificate is in the Secret ottla-tls (tls.crt and tls.key, as cert-manager writes
# them). It must be valid for ottla, ottla.NAMESPACE, ottla.NAMESPACE.svc and the host names that external clients use.
# With components/kafka, it must also be valid for ottla-kafka and *.broker-internal.NAMESPACE.svc.
# Brokers load a renewed certificate without a restart.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: brokers.yaml
