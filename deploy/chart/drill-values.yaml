# The values of the restore drill: every service, with certificates and network policies. The drill fills in BROKERS and STORAGE.
cluster: cls_drill
image: {tag: check-1}
kafka:
  brokers: "BROKERS"
  replicas: 1
  minInSync: 1
  client: {security.protocol: SASL_SSL, sasl.mechanism: SCRAM-SHA-512, ssl.ca.location: /kafka/ca.crt}
  clientSecret: kafka
  files: [kafka-files]
sharedBucket: {bucket: "s3://stores", endpoint: "http://STORAGE", secret: bucket}
keyStore: {masterKeySecret: master-key}
recordings: {keySecret: recordings-key}
tls: {enabled: true}
networkPolicy: {enabled: true, nodeNetworks: [10.0.0.0/8]}
# A process that waits for a processor for seconds is not dead here.
settings:
  agent_state: {heartbeat_ms: 400, election_ms: 2000}
  billing: &patient {lease_ttl_ms: 20000}
  channels: *patient
  dialler: *patient
  directory: *patient
  quality: *patient
  routing: *patient
  workforce: *patient
  media: {lease_ttl_ms: 60000}
agentState: {replicas: 1, resources: &small {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 2Gi}}}
media: {replicas: 1, drainSeconds: 10, resources: *small}
routing: {replicas: 1, resources: *small}
gateway: {replicas: 1, resources: *small}
backOffice: {enabled: true, resources: *small}
dialler: {replicas: 1}
quality: {replicas: 1}
workforce: {replicas: 1}
maintenance: {resources: *small}
backup:
  bucket: s3://backups
  endpoint: "http://STORAGE"
  secret: bucket
  schedule: "* * * * *"
  # The drill lifts this for one backup, which must be older than the erasure.
  suspend: true
  verify: {storage: 1Gi}
  resources: *small
