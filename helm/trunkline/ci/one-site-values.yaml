# One site with three machines or more: any one of them may fail. Everything that a cluster can offer is on.
cluster: cls_one-site
kafka:
  brokers: "kafka-0.kafka:9092,kafka-1.kafka:9092,kafka-2.kafka:9092"
  client: {security.protocol: SASL_SSL, sasl.mechanism: SCRAM-SHA-512, ssl.ca.location: /kafka/ca.crt, sasl.password: {file: /kafka/password}}
  tokenAudience: kafka
  clientSecret: trunkline-kafka
  files: [trunkline-kafka-files]
archive: {bucket: "s3://trunkline/logs", endpoint: "https://minio.storage:9000", secret: trunkline-archive}
keyStore: {bucket: "s3://trunkline-keys", endpoint: "https://minio.storage:9000", secret: trunkline-keys}
channels: {bucket: "s3://trunkline-messages", endpoint: "https://minio.storage:9000", secret: trunkline-messages}
backup: {bucket: "s3://trunkline-backups", endpoint: "https://s3.elsewhere.example", secret: trunkline-backups, verify: {storage: 100Gi}}
dialler: {replicas: 2}
quality: {replicas: 1}
workforce: {replicas: 1}
tls: {enabled: true, issuer: trunkline}
env: {OTEL_EXPORTER_OTLP_ENDPOINT: "https://collector.monitoring:4317"}
settings:
  media:
    ring_ms: 500
    contact_count_max: 1000
    trunk_password_dir: /files/trunk-passwords
    tts: {engine: piper, url: "http://piper.speech:5000/synthesize", voices: {en: en_US-ljspeech-medium}}
    recordings:
      place: s3://trunkline/recordings
      key_file: /files/trunkline-recordings/key
      s3_endpoint: https://minio.storage:9000
      s3_access_key_id: recordings
      s3_secret_access_key: {file: /files/trunkline-recordings/secret}
  gateway:
    public_address: https://portal.example.com
    proxies: [10.0.0.0/16]
    providers:
    - id: corp
      name: Example
      issuer: https://login.example.com
      client_id: trunkline
      client_secret: {file: /files/trunkline-login/secret}
      roles: {supervisors: supervisor}
  reporting:
    exports: {mail_host: mail.example.com, mail_from: Reports <reports@example.com>, mail_password: {file: /files/trunkline-mail/password}, mail_user: reports}
  routing: {lease_ttl_ms: 2000}
media:
  advertised: {node1: 203.0.113.11, node2: 203.0.113.12, node3: 203.0.113.13}
  trunks: [198.51.100.0/24]
  soundsClaim: sounds
  tlsSecret: trunkline-sip-tls
  files: [trunk-passwords, trunkline-recordings]
turn: {host: turn.example.com, tlsSecret: turn-tls, secret: trunkline-turn}   # on a further machine
directory: {replicas: 2}
billing: {replicas: 2}
reporting: {replicas: 2, files: [trunkline-mail]}
gateway:
  files: [trunkline-login]
  autoscaling: {enabled: true}
  ingress: {enabled: true, className: nginx, host: portal.example.com, tlsSecret: portal-tls}
networkPolicy: {enabled: true, nodeNetworks: [10.0.0.0/16]}
monitoring:
  serviceMonitor: {enabled: true, labels: {release: prometheus}}
  alerts: {enabled: true, labels: {release: prometheus}}
  boards: {enabled: true}
load:
  enabled: true
  keySecret: trunkline-load
  run: first
  logsClaim: call-logs
  scenario: {company: cmp_load, number: "+49 30 23125 999", agents: 400, stages: [{duration: 10m, rate: 5}]}
chaos: {enabled: true}
serviceAccountName: trunkline
