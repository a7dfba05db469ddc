# Three sites, each a zone of one Kubernetes cluster: voters 2 + 2 + 1, so that any one site may be lost. Calls are at the two that
# have the label; the third only votes.
cluster: cls_three-sites
zones: {required: true, sites: true}
kafka: {mode: strimzi, strimzi: {secure: true}}
tls: {enabled: true, issuer: company, issuerKind: ClusterIssuer}
agentState: {replicas: 5}
media:
  replicas: 4
  nodeSelector: {trunkline/calls: "yes"}
  autoscaling: {enabled: true, min: 4, max: 12, prometheus: "http://prometheus.monitoring:9090"}
routing: {replicas: 3, nodeSelector: {trunkline/calls: "yes"}}
directory: {replicas: 2}
billing: {replicas: 2}
reporting: {replicas: 2}
gateway: {replicas: 4}
networkPolicy: {enabled: true, nodeNetworks: [10.0.0.0/8]}
monitoring:
  serviceMonitor: {enabled: true}
  alerts: {enabled: true}
  boards: {enabled: true}
