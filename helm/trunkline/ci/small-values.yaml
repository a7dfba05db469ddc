# Every service in five pods with three volumes: the back office shares one pod, and the stores share one bucket.
cluster: cls_small
kafka: {brokers: "kafka:9092", replicas: 1, minInSync: 1}
sharedBucket: {bucket: "s3://trunkline", endpoint: "https://minio.storage:9000", secret: trunkline-bucket}
keyStore: {masterKeySecret: trunkline-master-key}
recordings: {keySecret: trunkline-recordings-key}
backup: {bucket: "s3://trunkline-backups", endpoint: "https://s3.elsewhere.example", secret: trunkline-backups}
backOffice: {enabled: true}
dialler: {replicas: 1}
quality: {replicas: 1}
workforce: {replicas: 1}
agentState: {replicas: 1}
media: {replicas: 1}
routing: {replicas: 1}
gateway: {replicas: 1}
