# Runs five controllers, which tolerate two failures. Controllers 4 and 5 start as observers. To make them voters, run
# `k8s/scale controllers 5` or `ottla quorum add-voter`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
replicas:
  - {name: controller, count: 5}
configMapGenerator:
  - name: ottla-settings
    behavior: merge
    literals:
      # A controller that has lost its disk queries all five controllers, so it never bootstraps a second cluster.
      - OTTLA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=controller-1.controller-internal:9090,controller-2.controller-internal:9090,controller-3.controller-internal:9090,controller-4.controller-internal:9090,controller-5.controller-internal:9090
