# In place of the rounds pause-agent-state-…, since Chaos Mesh sends no SIGSTOP: one pod loses all packets for 10 s.
apiVersion: chaos-mesh.org/v1alpha1
kind: NetworkChaos
metadata: {name: trunkline-cut-off-agent-state}
spec:
  action: loss
  loss: {loss: "100"}
  duration: 10s
  mode: one
  selector:
    labelSelectors: {app.kubernetes.io/name: trunkline, app.kubernetes.io/component: agent-state}
