# In place of the rounds pause-routing-…, since Chaos Mesh sends no SIGSTOP: one pod loses all packets for 10 s.
apiVersion: chaos-mesh.org/v1alpha1
kind: NetworkChaos
metadata: {name: trunkline-cut-off-routing}
spec:
  action: loss
  loss: {loss: "100"}
  duration: 10s
  mode: one
  selector:
    labelSelectors: {app.kubernetes.io/name: trunkline, app.kubernetes.io/component: routing}
