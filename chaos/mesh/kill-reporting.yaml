# As the round kill-reporting.
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: trunkline-kill-reporting}
spec:
  action: container-kill
  containerNames: [reporting]
  mode: one
  selector:
    labelSelectors: {app.kubernetes.io/name: trunkline, app.kubernetes.io/component: reporting}
