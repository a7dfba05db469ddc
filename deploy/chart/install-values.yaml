# For an install that is a test: on machines that share one machine's processors, with calls of a few seconds.
cluster: cls_check
kafka:
  replicas: 1
  minInSync: 1
  client: {security.protocol: SASL_SSL, sasl.mechanism: SCRAM-SHA-512, ssl.ca.location: /kafka/ca.crt}
  clientSecret: kafka
  files: [kafka-files]
tls: {enabled: true}
# A process that waits for a processor for seconds is not dead here.
settings:
  agent_state: {heartbeat_ms: 400, election_ms: 2000}
  media: {lease_ttl_ms: 60000, trunk_password_dir: /files/carriers}
media:
  drainSeconds: 300
  tlsSecret: sip-tls
  files: [carriers]
  resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}
agentState: {resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}}
routing: {resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}}
directory: {resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}}
billing: {resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}}
reporting: {resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}}
channels: {replicas: 1, resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}}
gateway: {resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}}
networkPolicy: {enabled: true, nodeNetworks: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16]}
chaos: {enabled: true}
load:
  enabled: true
  keySecret: load
  setup: true
  resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}
  scenario:
    company: cmp_load
    number: "+49 30 23125 999"
    agents: 10
    talk: 3s
    stages: [{duration: 20s, rate: 0.5, ramp_to: 1.5}]
    thresholds: {failed: 0 %, abandoned: 0 %}
