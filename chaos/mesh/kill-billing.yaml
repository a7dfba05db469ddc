# As the round kill-billing.
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: trunkline-kill-billing}
spec:
  action: container-kill
  containerNames: [billing]
  mode: one
  selector:
    labelSelectors: {app.kubernetes.io/name: trunkline, app.kubernetes.io/component: billing}
