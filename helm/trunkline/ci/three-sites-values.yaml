# Three sites, each a zone of one Kubernetes cluster: voters 2 + 2 + 1, so that any one site may be lost. Calls are at the two that
# have the label; the third only votes.
cluster: cls_three-sites
zones: {required: true, sites: true}
kafka: {mode: strimzi, strimzi: {secure: true}}
tls: {enabled: true, issuer: company, issuerKind: ClusterIssuer}
# The buckets have no keys: the pods reach them with the role of their ServiceAccount. The master key stays in Vault.
serviceAccount: {create: true, annotations: {eks.amazonaws.com/role-arn: "arn:aws:iam::111122223333:role/trunkline"}}
archive: {bucket: "s3://trunkline-archive"}
keyStore:
  bucket: "s3://trunkline-keys"
  transit: {address: "https://vault.vault:8200", role: trunkline}
recordings: {bucket: "s3://trunkline-recordings", keySecret: trunkline-recordings}
backup: {bucket: "s3://trunkline-backups"}
agentState: {replicas: 5, priorityClassName: calls}
media:
  priorityClassName: calls
  podLabels: {sidecar.istio.io/inject: "false"}
  replicas: 4
  nodeSelector: {trunkline/calls: "yes"}
  autoscaling: {enabled: true, min: 4, max: 12, prometheus: "http://prometheus.monitoring:9090"}
routing: {replicas: 3, nodeSelector: {trunkline/calls: "yes"}}
directory: {replicas: 2}
billing: {replicas: 2}
reporting: {replicas: 2}
gateway: {replicas: 4, service: {type: LoadBalancer}}
networkPolicy: {enabled: true, nodeNetworks: [10.0.0.0/8]}
monitoring:
  serviceMonitor: {enabled: true}
  alerts: {enabled: true}
  boards: {enabled: true}
