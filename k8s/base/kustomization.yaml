# Three controllers and three brokers. Overlays set the namespace, the image, sizes and storage.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/part-of: ottla
      app.kubernetes.io/managed-by: kustomize
resources:
  - service-accounts.yaml
  - controllers.yaml
  - brokers.yaml
  - services.yaml
  - disruption-budgets.yaml
  - network-policies.yaml
# Static settings of every node. Its name carries a hash of its contents, so that k8s/rollout restarts the pods after a change.
# Pods that have not been restarted yet still need the old ConfigMap: do not prune it before the rollout has finished.
configMapGenerator:
  - name: ottla-settings
    literals:
      - OTTLA_CONTROLLER_QUORUM_INITIAL_VOTERS=1@controller-1.controller-internal:9090,2@controller-2.controller-internal:9090,3@controller-3.controller-internal:9090
      - OTTLA_LOG_DIRS=/var/lib/ottla/data # a fresh volume has a lost+found of its own
