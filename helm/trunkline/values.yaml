# docs/operate/kubernetes.md says which of these matter, and why. Unknown keys are refused.

# Whose logs these are: a name that no other cluster on the same Kafka has. Required; never changed again.
cluster: ""

image:
  repository: trunkline
  tag: ""                  # the chart's appVersion when empty
  pullPolicy: IfNotPresent
  pullSecrets: []          # names of Secrets

# An upgrade replaces the services in steps (docs/operate/kubernetes.md#upgrade).
upgrade:
  from: ""                 # the tag that the services of later steps keep
  step: 1                  # 1 to 7

# Partitions of each log. A cell is a set of companies and the agents that serve them; one is right up to thousands of agents.
# An upgrade can add cells, and cannot remove any.
cells: 1

kafka:
  mode: external           # external, or strimzi: then the chart asks Strimzi's operator for a Kafka cluster
  brokers: ""              # external: host:port,host:port
  topicPrefix: trunkline.
  replicas: 3              # of each partition
  minInSync: 2             # how many of them have a record before it counts as written
  client: {}               # how librdkafka reaches the brokers, as security.protocol: SASL_SSL; a text may be {file: /kafka/password}
  clientSecret: ""         # a Secret with more of these settings, as sasl.password
  files: []                # Secrets whose files are in the folder /kafka, as ca.crt; each replaced file is read by the next connection
  tokenAudience: ""        # with it, /kafka/token holds a token of the ServiceAccount for this audience, for OAUTHBEARER
  strimzi:
    secure: false          # whether brokers ask their clients for certificates, which Strimzi issues. Decide before the first install
    version: ""            # of Kafka; the newest that the operator knows when empty
    brokers: 3
    storage: 100Gi
    storageClass: ""
    memory: 4Gi

# One bucket, without versioning, for the stores that name none of their own: in its folders archive, keys, messages and recordings.
# It needs keyStore.masterKeySecret or keyStore.transit. Any bucket without a secret is reached with the role of the ServiceAccount.
sharedBucket:
  bucket: ""               # s3://bucket/folder
  endpoint: ""             # of another service than Amazon, as https://minio.example:9000
  region: us-east-1
  secret: ""               # a Secret with access_key_id and secret_access_key

# Where old records go, so that Kafka keeps only the last weeks: a bucket that outlives the cluster. Without one, Kafka keeps everything.
archive:
  bucket: ""               # s3://bucket/folder
  endpoint: ""             # of another service than Amazon, as https://minio.example:9000
  region: us-east-1
  secret: ""               # a Secret with access_key_id and secret_access_key

# The keys that encrypt personal data, so that it can be erased: a bucket of its own, without versioning. Without one, callers'
# numbers and agents' notes are written in the clear. In a running release, set it after the upgrade to this version.
keyStore:
  bucket: ""               # s3://bucket/folder
  endpoint: ""             # of another service than Amazon, as https://minio.example:9000
  region: us-east-1
  secret: ""               # a Secret with access_key_id and secret_access_key; and master_keys, unless one of the next two is set
  masterKeySecret: ""      # a Secret with master_keys: 64 hex digits a line
  transit:                 # the master key in the transit engine of Vault or OpenBao
    address: ""            # https://vault.example:8200
    key: trunkline
    mount: transit
    namespace: ""          # of a server that has namespaces
    role: ""               # sign in with this role of the Kubernetes auth method, as the pod's ServiceAccount
    authMount: kubernetes
    audience: vault        # that of the role
    tokenSecret: ""        # in place of role: a Secret with token; a new one takes effect without a restart
    caSecret: ""           # a Secret with ca.crt, for a server with a private authority

# Recordings and voicemail. Without a bucket they are on the volumes of media: outside every backup, and away while their node is.
recordings:
  bucket: ""               # s3://bucket/folder
  endpoint: ""             # of another service than Amazon, as https://minio.example:9000
  region: us-east-1
  secret: ""               # a Secret with access_key_id and secret_access_key
  keySecret: ""            # a Secret with key: 64 hex digits. Keep a copy: no recording can be played without it

# Backups, and the journal of erasures and opt-outs that a restore applies. Choose a bucket that outlives the others.
backup:
  bucket: ""               # s3://bucket/folder; without it there are no CronJobs
  endpoint: ""             # of another service than Amazon, as https://minio.example:9000
  region: us-east-1
  secret: ""               # a Secret with access_key_id and secret_access_key
  keepDays: 30
  schedule: "17 */6 * * *"
  timeZone: ""             # of both schedules, as Europe/Berlin; that of Kubernetes when empty
  suspend: false
  deadlineHours: 12        # a run that takes longer is ended
  alertAfterHours: 26      # without a good backup
  verify:                  # restores the newest backup into a scratch volume, and checks it
    schedule: "47 3 * * 0"
    storage: ""            # of that volume, three times the logs, as 100Gi; the machine's own disk when empty
    storageClass: ""
    alertAfterHours: 192
  resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 1Gi}}

# A pod for `trunkline recover`, `backup` and `rotate-key`. It holds the credentials of every store, so enable it only while you need it.
maintenance:
  enabled: false
  stopServices: false      # for a restore: this pod runs, and no service, backup or job that creates topics does
  resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 1Gi}}

# Directory, billing, reporting, channels, and each of dialler, quality and workforce that has replicas, in one pod with one volume.
# Of their own values, `files` and channels' bucket still apply.
backOffice:
  enabled: false
  storage: 40Gi
  storageClass: ""
  resources: {requests: {cpu: 250m, memory: 512Mi}, limits: {memory: 4Gi}}

# Encryption between the services, and who may call what. Each has a Secret of the type kubernetes.io/tls with its certificate,
# for the name SERVICE.RELEASE.NAMESPACE, and ca.crt: RELEASE-SERVICE-tls. cert-manager makes them, or you do.
tls:
  enabled: false
  mode: require            # offer, prefer, require: a running release goes through them one by one
  issuer: ""               # cert-manager's Issuer; the Secrets are yours when empty
  issuerKind: Issuer       # or ClusterIssuer

# Variables for every process, as OTEL_EXPORTER_OTLP_ENDPOINT: https://collector.monitoring:4317
env: {}

# Settings of the processes, section by section as in docs/reference.md. The chart sets addresses, peers and drains itself.
settings:
  telemetry:
    log_format: json

zones:
  required: false          # whether voters must be spread evenly over the zones of the cluster, or only should be
  sites: false             # whether each zone is a site; media nodes take over calls only within their site. Needs Kubernetes 1.35

# An existing ServiceAccount for the pods, for workload identity. They never get a token for Kubernetes itself.
serviceAccountName: ""
serviceAccount:
  create: false            # whether the chart makes it, and NAME-topics for the job that creates the topics
  annotations: {}          # as eks.amazonaws.com/role-arn

# Options of every pod. Each service, backOffice, backup, maintenance and load take the same keys, and serviceAccountName: their
# maps are merged over these, and their lists added.
pod:
  priorityClassName: ""
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}             # the chart's own rules are added to it
  extraEnv: []             # these three as in a pod; the job that creates the topics and `helm test` do not get them
  extraVolumes: []
  extraVolumeMounts: []

# The voters: 1, 3 or 5. Each has a node of its own.
agentState:
  replicas: 3
  tag: ""                  # another image than the rest, while an upgrade is on its way
  storage: 10Gi
  storageClass: ""
  resources: {requests: {cpu: 250m, memory: 512Mi}, limits: {memory: 1Gi}}
  nodeSelector: {}
  tolerations: []

# Media nodes, one a machine at most. Callers and phones reach them at the addresses of their machines.
media:
  replicas: 2
  cells: []                # the cells that these replicas serve; all when empty
  pools: {}                # further nodes for some cells, as east: {cells: [2, 3], replicas: 2, nodeSelector: {}}
  hostNetwork: true
  advertised: {}           # node name: the address that peers are told, where it is not the node's own
  trunks: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16]   # where callers may come from; others hear 403
  drainSeconds: 1800       # how long calls may go on when the pod is to end
  # Browsers connect at `webrtc`, with UDP and TCP. Without that key: 7600.
  ports: {sip: 5060, sipTls: 5061, grpc: 7510, ops: 7590, rtpMin: 20000, rtpMax: 29999}
  tlsSecret: ""            # a Secret with tls.crt and tls.key, for carriers and phones that call over TLS; no TLS when empty
  files: []                # Secrets whose files are in /files/NAME of these pods alone, as carriers' passwords and the key of recordings
  soundsClaim: ""          # a PersistentVolumeClaim with the directories prompts and music; the image's sounds when empty
  storage: 20Gi            # callers' messages, and facts while Kafka is away
  storageClass: ""
  autoscaling:             # by KEDA, which asks Prometheus for the number of calls
    enabled: false
    min: 2
    max: 10
    callsPerNode: 500
    prometheus: ""         # http://host:port
  resources: {requests: {cpu: "1", memory: 512Mi}, limits: {memory: 1Gi}}
  nodeSelector: {}
  tolerations: []

# coturn, for browsers whose network lets out only TLS to port 443. Its pods need machines without media.
turn:
  host: ""                 # the DNS name of its Service's address; no coturn when empty
  tlsSecret: ""            # a Secret with tls.crt and tls.key for that name, from an authority that browsers trust
  secret: ""               # a Secret whose key `secret` signs the credentials; coturn also accepts its other keys
  mediaNetworks: []        # the networks of the media nodes; not needed with media.advertised
  userQuota: 100           # allocations at one pod: of one agent, or of all visitors of one call button
  totalQuota: 2000         # and of all together
  replicas: 2
  service: {type: LoadBalancer, annotations: {}}
  resources: {requests: {cpu: 250m, memory: 256Mi}, limits: {memory: 1Gi}}
  nodeSelector: {}
  tolerations: []

# One owns, the others stand by.
routing:
  replicas: 2              # they share the cells, and each is the standby of the others
  resources: {requests: {cpu: 500m, memory: 512Mi}, limits: {memory: 2Gi}}
  nodeSelector: {}
  tolerations: []

directory:
  replicas: 1              # a second one is a standby
  resources: {requests: {cpu: 50m, memory: 128Mi}, limits: {memory: 512Mi}}
  nodeSelector: {}
  tolerations: []

billing:
  replicas: 1              # they share the cells, and each is the standby of the others
  resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 2Gi}}
  nodeSelector: {}
  tolerations: []

reporting:
  replicas: 1              # each has all reports on its volume; they share the cells' requests and publications
  storage: 20Gi
  storageClass: ""
  files: []                # Secrets whose files are in /files/NAME of this pod alone, as the password of the mail server
  resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 2Gi}}
  nodeSelector: {}
  tolerations: []

# Chats, e-mail, messengers and webhooks (docs/configure/channels.md). Without a bucket there are no inboxes and no webhooks.
channels:
  replicas: 2              # they share the cells, and stand by for each other
  storage: 10Gi
  storageClass: ""
  bucket: ""               # for the encrypted messages and files, as s3://bucket/folder; it needs keyStore
  endpoint: ""             # of another service than Amazon, as https://minio.example:9000
  region: us-east-1
  secret: ""               # a Secret with access_key_id and secret_access_key
  files: []                # Secrets whose files are in /files/NAME of these pods alone; name one in settings.channels.secret_dir
  resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 1Gi}}
  nodeSelector: {}
  tolerations: []

# Outbound campaigns (docs/configure/campaigns.md); it needs keyStore. With 0 replicas it does not run.
dialler:
  replicas: 0              # a second one is a standby
  storage: 20Gi
  storageClass: ""
  files: []                # Secrets whose files are in /files/NAME of these pods alone
  resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 2Gi}}
  nodeSelector: {}
  tolerations: []

# Evaluations, exams, trials and speech analytics (docs/configure/quality.md). With 0 replicas it does not run.
quality:
  replicas: 0              # a second one is a standby
  storage: 10Gi
  storageClass: ""
  files: []                # Secrets whose files are in /files/NAME of these pods alone
  resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 1Gi}}
  nodeSelector: {}
  tolerations: []

# whisper.cpp, for the transcripts of quality (docs/configure/speech-analytics.md). It sets settings.quality.speech.url unless you do.
speech:
  enabled: false
  replicas: 1              # each transcribes one request at a time
  image: ghcr.io/ggml-org/whisper.cpp:main
  release:                 # downloaded at each start, because the image's own server runs only on processors like its builder's
    url: https://github.com/ggml-org/whisper.cpp/releases/download/v1.9.2/whisper-bin-ubuntu-x64.tar.gz   # the image's server when empty
    sha256: 46811a3ecf584307480a220b9ef5ff81b7b22dc41577cbc274ce3afc61f753b1
  model:
    url: https://huggingface.co/ggerganov/whisper.cpp/resolve/main/ggml-small-q8_0.bin
    sha256: 49c8fb02b65e6049d5fa6c04f81f53b867b5ec9540406812c643f177317f779f
    claim: ""              # in place of the download: a PersistentVolumeClaim
    file: ""               # and the model's path in it
  extraArgs: []            # of whisper-server
  resources: {requests: {cpu: "2", memory: 1Gi}, limits: {memory: 2Gi}}   # a thread for each core of the CPU limit, or else of the request
  nodeSelector: {kubernetes.io/arch: amd64}
  tolerations: []

# Forecasts and rosters (docs/use/planner.md). With 0 replicas it does not run.
workforce:
  replicas: 0              # a second one is a standby
  storage: 1Gi
  storageClass: ""
  files: []                # Secrets whose files are in /files/NAME of these pods alone
  resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 2Gi}}
  nodeSelector: {}
  tolerations: []

gateway:
  replicas: 2
  autoscaling:             # a HorizontalPodAutoscaler; it needs the metrics server
    enabled: false
    min: 2
    max: 10
    cpuPercent: 70
  service:
    type: ClusterIP        # NodePort and LoadBalancer add the Service RELEASE-gateway-public, with plain HTTP alone
    annotations: {}
    port: 80               # this and the next apply to that Service; so do nodePort and externalTrafficPolicy
    loadBalancerSourceRanges: []
  ingress:                 # with it, set settings.gateway.proxies to the network of the ingress controller
    enabled: false
    className: ""
    host: ""
    tlsSecret: ""
    annotations: {}
  files: []                # Secrets whose files are in /files/NAME of these pods alone, as the secret that an identity provider gave
  resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 512Mi}}
  nodeSelector: {}
  tolerations: []

# Who may open connections to the pods.
networkPolicy:
  enabled: false
  nodeNetworks: []         # of the machines media runs on: a policy sees the machine, not the pod, on the host network

# `trunkline load` inside the cluster (docs/operate/load.md): a CronJob that is suspended unless it has a schedule, and a Job on request.
load:
  enabled: false
  keySecret: ""            # a Secret whose entry `key` is an operator's API key
  scenario: {}             # as in a scenario file, without `gateway` and `sip`
  setup: false             # whether a run adds the test company and its agents where they are missing
  run: ""                  # with any word here, the install or upgrade starts a Job; another word starts another
  schedule: ""             # as "0 3 * * 0"
  logsClaim: ""            # a PersistentVolumeClaim with call logs, which a scenario finds in /logs
  resources: {requests: {cpu: "1", memory: 256Mi}, limits: {memory: 1Gi}}
  nodeSelector: {}
  tolerations: []

# Lets the chaos rounds send SIGKILL and SIGSTOP (docs/develop/testing.md#chaos-rounds). The program is then not process 1 of its pod, which ignores them.
chaos:
  enabled: false

monitoring:
  serviceMonitor: {enabled: false, interval: 15s, labels: {}}
  alerts: {enabled: false, labels: {}}
  boards: {enabled: false, labels: {grafana_dashboard: "1"}}
