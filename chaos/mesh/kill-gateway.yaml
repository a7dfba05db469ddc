# As the round kill-gateway.
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: trunkline-kill-gateway}
spec:
  action: container-kill
  containerNames: [gateway]
  mode: one
  selector:
    labelSelectors: {app.kubernetes.io/name: trunkline, app.kubernetes.io/component: gateway}
