{{/* What the schema cannot say: one sentence that begins with the key. */}}
{{- define "trunkline.check" -}}
{{- $kafka := .Values.kafka }}
{{- $media := .Values.media }}
{{- $ports := $media.ports }}
{{- if not (regexMatch "^cls_[a-z0-9][-a-z0-9]{2,59}$" .Values.cluster) }}
{{- fail "cluster: name the cluster whose logs these are, as cls_northwind; no other cluster on the same Kafka may have the name" }}
{{- end }}
{{- if and (eq $kafka.mode "external") (not (regexMatch "^[^\\s:,]+:[0-9]+(,[^\\s:,]+:[0-9]+)*$" $kafka.brokers)) }}
{{- fail "kafka.brokers: name the brokers as host:port,host:port, or set kafka.mode to strimzi" }}
{{- end }}
{{- if and (eq $kafka.mode "strimzi") $kafka.brokers }}
{{- fail "kafka.brokers: Strimzi's cluster has its own; leave it empty, or set kafka.mode to external" }}
{{- end }}
{{- include "trunkline.checkStores" . }}
{{- if and .Values.tls.issuer (not .Values.tls.enabled) }}
{{- fail "tls.issuer: certificates are made only when tls.enabled is true" }}
{{- end }}
{{- if and $kafka.strimzi.secure (ne $kafka.mode "strimzi") }}
{{- fail "kafka.strimzi.secure: Strimzi makes this cluster only when kafka.mode is strimzi; name certificates in kafka.client" }}
{{- end }}
{{- $amount := "^[0-9]+(\\.[0-9]+)?(M|G|T|P|Mi|Gi|Ti|Pi)$" }}
{{- range $key, $of := dict "agentState" .Values.agentState "media" $media "reporting" .Values.reporting "channels" .Values.channels "kafka.strimzi" $kafka.strimzi }}
{{- if not (regexMatch $amount $of.storage) }}
{{- fail (printf "%s.storage: `%s` is no amount of the form 10Gi" $key $of.storage) }}
{{- end }}
{{- end }}
{{- range $key, $networks := dict "media.trunks" $media.trunks "networkPolicy.nodeNetworks" .Values.networkPolicy.nodeNetworks "turn.mediaNetworks" (.Values.turn).mediaNetworks }}
{{- range $networks }}
{{- if not (regexMatch "^([0-9]{1,3}\\.){3}[0-9]{1,3}/([0-9]|[12][0-9]|3[0-2])$" .) }}
{{- fail (printf "%s: `%s` is no network of the form 10.1.0.0/16" $key .) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $node, $address := $media.advertised }}
{{- if not (regexMatch "^([0-9]{1,3}\\.){3}[0-9]{1,3}$" $address) }}
{{- fail (printf "media.advertised.%s: `%s` is no address of the form 203.0.113.1" $node $address) }}
{{- end }}
{{- end }}
{{- if not (regexMatch "^[0-9]+(s|m)$" .Values.monitoring.serviceMonitor.interval) }}
{{- fail (printf "monitoring.serviceMonitor.interval: `%s` is no time of the form 15s" .Values.monitoring.serviceMonitor.interval) }}
{{- end }}
{{- if gt (int $kafka.minInSync) (int $kafka.replicas) }}
{{- fail (printf "kafka.minInSync: at most kafka.replicas, which is %v" $kafka.replicas) }}
{{- end }}
{{- if and (eq $kafka.mode "strimzi") (gt (int $kafka.replicas) (int $kafka.strimzi.brokers)) }}
{{- fail (printf "kafka.replicas: at most kafka.strimzi.brokers, which is %v" $kafka.strimzi.brokers) }}
{{- end }}
{{- if or (mod (int $ports.rtpMin) 2) (le (int $ports.rtpMax) (int $ports.rtpMin)) }}
{{- fail (printf "media.ports.rtpMin: must be even, and below media.ports.rtpMax, which is %v" $ports.rtpMax) }}
{{- end }}
{{- $used := list "sip" "grpc" "ops" }}
{{- if $media.tlsSecret }}{{ $used = append $used "sipTls" }}{{ end }}
{{- if $ports.webrtc }}{{ $used = append $used "webrtc" }}{{ end }}
{{- $numbers := list }}
{{- range $port := $used }}
{{- $number := int (index $ports $port) }}
{{- $numbers = append $numbers $number }}
{{- if and (ge $number (int $ports.rtpMin)) (le $number (int $ports.rtpMax)) }}
{{- fail (printf "media.ports.%s: %d is among the ports for audio, %v to %v" $port $number $ports.rtpMin $ports.rtpMax) }}
{{- end }}
{{- end }}
{{- if ne (len $used) (len (uniq $numbers)) }}
{{- fail (printf "media.ports: %s must differ" (join ", " $used)) }}
{{- end }}
{{- if (.Values.turn).host }}
{{- if not .Values.turn.tlsSecret }}{{ fail "turn.tlsSecret: name a Secret with the certificate of turn.host" }}{{ end }}
{{- if not .Values.turn.secret }}{{ fail "turn.secret: name a Secret whose key `secret` has at least 16 random characters" }}{{ end }}
{{- if not (or .Values.turn.mediaNetworks $media.advertised) }}
{{- fail "turn.mediaNetworks: name the networks of the media nodes, as 10.1.0.0/24; coturn relays to no other address" }}
{{- end }}
{{- if not (include "trunkline.webrtcPort" .) }}{{ fail "media.ports.webrtc: name a port, because 7600 is taken and coturn is confined to one" }}{{ end }}
{{- if ((.Values.settings.media).webrtc).turn_urls }}
{{- fail "settings.media.webrtc.turn_urls: is for a TURN server of your own; leave it out, or leave turn.host empty" }}
{{- end }}
{{- end }}
{{- range $of := list "media" "gateway" }}
{{- with index $.Values $of "autoscaling" }}
{{- if and .enabled (gt (int .min) (int .max)) }}
{{- fail (printf "%s.autoscaling.min: at most %s.autoscaling.max, which is %v" $of $of .max) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and $media.autoscaling.enabled (not (regexMatch "^https?://[^/]+" $media.autoscaling.prometheus)) }}
{{- fail "media.autoscaling.prometheus: name the Prometheus that knows the number of calls, as http://prometheus.monitoring:9090" }}
{{- end }}
{{- if and $media.autoscaling.enabled $media.advertised (gt (int $media.autoscaling.max) (len $media.advertised)) }}
{{- fail (printf "media.autoscaling.max: media.advertised names only %d machines" (len $media.advertised)) }}
{{- end }}
{{- if and $media.advertised (not $media.autoscaling.enabled) (gt (int $media.replicas) (len $media.advertised)) }}
{{- fail (printf "media.replicas: media.advertised names only %d machines" (len $media.advertised)) }}
{{- end }}
{{- $cellsOf := dict "media.cells" $media.cells }}
{{- $nodeCount := int (ternary $media.autoscaling.max $media.replicas $media.autoscaling.enabled) }}
{{- range $name, $pool := $media.pools }}
{{- /* The Service `-media-pods` is the load Job's. */}}
{{- if or (eq $name "pods") (not (regexMatch "^[a-z][a-z0-9]{0,8}$" $name)) }}
{{- fail (printf "media.pools.%s: expected a name of at most 9 small letters and digits that begins with a letter, and not `pods`" $name) }}
{{- end }}
{{- $_ := set $cellsOf (printf "media.pools.%s.cells" $name) $pool.cells }}
{{- $nodeCount = add $nodeCount $pool.replicas }}
{{- end }}
{{- if and $media.advertised (gt (int $nodeCount) (len $media.advertised)) }}
{{- fail (printf "media.pools: media.advertised names only %d machines for %d nodes" (len $media.advertised) $nodeCount) }}
{{- end }}
{{- $unserved := until (int .Values.cells) }}
{{- range $key, $cells := $cellsOf }}
{{- range $cells }}
{{- if ge (int .) (int $.Values.cells) }}{{ fail (printf "%s: there is no cell %v: `cells` is %v, and they count from 0" $key . $.Values.cells) }}{{ end }}
{{- $unserved = without $unserved (int .) }}
{{- end }}
{{- end }}
{{- if and $media.cells $unserved }}
{{- fail (printf "media.cells: no media node serves cell %v: add it here or to one of media.pools" (first $unserved)) }}
{{- end }}
{{- if and .Values.load.enabled (not .Values.load.keySecret) }}
{{- fail "load.keySecret: name a Secret whose entry `key` is an operator's API key" }}
{{- end }}
{{- if and .Values.load.enabled (not .Values.load.scenario.company) }}
{{- fail "load.scenario: expected a scenario with its test company; see docs/operate/load.md" }}
{{- end }}
{{- if and .Values.gateway.ingress.enabled (not .Values.gateway.ingress.host) }}
{{- fail "gateway.ingress.host: name the host under which the portal is reached" }}
{{- end }}
{{- if and .Values.networkPolicy.enabled $media.hostNetwork (not .Values.networkPolicy.nodeNetworks) }}
{{- fail "networkPolicy.nodeNetworks: name the networks of the machines media runs on, as [10.0.0.0/16]; otherwise media cannot reach the voters" }}
{{- end }}
{{- end }}

{{- define "trunkline.checkSpeech" -}}
{{- $of := .Values.speech }}
{{- if not (and $of.image $of.model $of.resources) }}
{{- fail "speech: its defaults are missing; upgrade with --reset-then-reuse-values in place of --reuse-values" }}
{{- end }}
{{- if not (.Values.quality).replicas }}{{ fail "speech.enabled: only quality uses the server, so set quality.replicas too" }}{{ end }}
{{- if not (or $of.model.url $of.model.claim) }}{{ fail "speech.model: name a url, or a claim and a file" }}{{ end }}
{{- if ne (empty $of.model.claim) (empty $of.model.file) }}{{ fail "speech.model: a claim needs a file, and a file a claim" }}{{ end }}
{{- range $name, $download := include "trunkline.speechDownloads" . | fromJson }}
{{- if not (regexMatch "^[0-9a-f]{64}$" ($download.sha256 | default "")) }}
{{- fail (printf "speech.%s.sha256: expected the 64 hex digits that sha256sum prints for the file" $name) }}
{{- end }}
{{- end }}
{{- if not (or ($of.resources.limits).cpu ($of.resources.requests).cpu) }}
{{- fail "speech.resources: name a limit or a request of cpu, which gives the number of threads" }}
{{- end }}
{{- end }}

{{- define "trunkline.checkStores" -}}
{{- $stores := include "trunkline.stores" . | fromJson }}
{{- range $key := list "archive" "keyStore" "channels" "recordings" "backup" "sharedBucket" }}
{{- with index $.Values $key }}
{{- if and .secret (not .bucket) }}
{{- fail (printf "%s: a secret needs a bucket" $key) }}
{{- end }}
{{- if and .bucket (not .secret) (not (include "trunkline.serviceAccount" $)) }}
{{- fail (printf "%s: a bucket needs a secret, or a role of the ServiceAccount in serviceAccountName or serviceAccount" $key) }}
{{- end }}
{{- end }}
{{- end }}
{{- $keys := hasKey $stores "keys" }}
{{- $keyStore := .Values.keyStore | default dict }}
{{- $transit := $keyStore.transit | default dict }}
{{- if and $keys (not (or $keyStore.masterKeySecret $keyStore.secret $transit.address)) }}
{{- fail "keyStore.masterKeySecret: name a Secret with the entry master_keys, or set keyStore.transit" }}
{{- end }}
{{- if and (not $keys) (or $keyStore.masterKeySecret $transit.address) }}
{{- fail "keyStore.bucket: a master key needs a key store; name its bucket, or sharedBucket" }}
{{- end }}
{{- if ne (len (compact (list $transit.tokenSecret $transit.role))) (len (compact (list $transit.address))) }}
{{- fail "keyStore.transit: an address needs a tokenSecret or a role, not both, and either needs an address" }}
{{- end }}
{{- if and $stores.messages (not $keys) }}
{{- fail "channels.bucket: messages are encrypted, so set keyStore too" }}
{{- end }}
{{- if and (.Values.dialler).replicas (not $keys) }}
{{- fail "dialler.replicas: leads are encrypted, so set keyStore too" }}
{{- end }}
{{- if ne (empty $stores.recordings) (empty (.Values.recordings).keySecret) }}
{{- fail "recordings: a bucket needs a keySecret, and a keySecret a bucket" }}
{{- end }}
{{- if and $stores.recordings (dig "media" "recordings" dict .Values.settings) }}
{{- fail "recordings: settings.media.recordings names their store too; keep one of the two" }}
{{- end }}
{{- /* Each store takes all that is below its folder for its own. */}}
{{- range $name, $store := $stores }}
{{- range $other, $outer := omit $stores $name }}
{{- $inside := hasPrefix (printf "%s/" (trimSuffix "/" $outer.bucket)) (printf "%s/" $store.bucket) }}
{{- if and $inside (has "backup" (list $name $other)) (eq ($store.endpoint | default "") ($outer.endpoint | default "")) }}
{{- fail (printf "backup.bucket: %s is within %s; give the backups a bucket of their own" $store.bucket $outer.bucket) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* A warning and no failure, because releases without the setting must go on upgrading. */}}
{{- define "trunkline.proxiesWarning" -}}
{{- if and .Values.gateway.ingress.enabled (not (dig "gateway" "proxies" list .Values.settings)) -}}
Set settings.gateway.proxies to the network of the ingress controller, as [10.0.0.0/16]. Without it all clients share one address in sign-in limits and in the audit log.
{{- end }}
{{- end }}
