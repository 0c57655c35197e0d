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
# The static settings of all nodes. The name of the ConfigMap includes a hash of its contents, so that k8s/rollout
# restarts the pods after a change. Pods that have not been restarted yet still need the old ConfigMap, so do not prune
# it before the rollout has finished.
configMapGenerator:
  - name: ottla-settings
    literals:
      - OTTLA_CONTROLLER_QUORUM_INITIAL_VOTERS=1@controller-1.controller-internal:9090,2@controller-2.controller-internal:9090,3@controller-3.controller-internal:9090
      # The data is in a subdirectory, because the root of a new volume contains lost+found.
      - OTTLA_LOG_DIRS=/var/lib/ottla/data
