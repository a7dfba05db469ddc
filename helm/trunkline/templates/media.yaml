{{- $of := .Values.media }}
{{- $scaled := and $of.autoscaling.enabled (not (.Values.maintenance).stopServices) }}
{{- $name := printf "%s-media" (include "trunkline.name" .) }}
{{- $ports := dict "sip-udp" $of.ports.sip "sip-tcp" $of.ports.sip "grpc" $of.ports.grpc "ops" $of.ports.ops }}
{{- if $of.tlsSecret }}{{ $_ := set $ports "sip-tls" $of.ports.sipTls }}{{ end }}
{{- $webrtc := include "trunkline.webrtcPort" . }}
{{- with $webrtc }}{{ $_ := merge $ports (dict "webrtc-udp" . "webrtc-tcp" .) }}{{ end }}
{{- $label := "trunkline/media-pool" }}
{{- /* The nodes of `media.replicas` have no pool's name. Their Service and their disruption budget cover the pods of all pools. */}}
{{- range $pool := prepend (keys ($of.pools | default dict) | sortAlpha) "" }}
{{- $of := deepCopy $of }}
{{- $suffix := "-media" }}
{{- $selector := include "trunkline.selector" (list $ "media") | fromYaml }}
{{- if $pool }}
{{- $of = mergeOverwrite $of (index $of.pools $pool) (dict "podLabels" (dict $label $pool)) }}
{{- $suffix = printf "-media-%s" $pool }}
{{- $_ := set $selector $label $pool }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "trunkline.metadata" (list $ "media" $suffix) | nindent 2 }}
spec:
  clusterIP: None
  selector: {{ toJson $selector }}
  ports:
  - {name: sip-udp, port: {{ $of.ports.sip }}, protocol: UDP}
  - {name: sip-tcp, port: {{ $of.ports.sip }}}
  {{- if $of.tlsSecret }}
  - {name: sip-tls, port: {{ $of.ports.sipTls }}}
  {{- end }}
  {{- with $webrtc }}
  - {name: webrtc-udp, port: {{ . }}, protocol: UDP}
  - {name: webrtc-tcp, port: {{ . }}}
  {{- end }}
  {{- if not $pool }}
  - {name: ops, port: {{ $of.ports.ops }}}
  {{- end }}
---
# A node keeps its name, its callers' messages and the facts that Kafka has not taken yet: hence a StatefulSet with volumes.
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "trunkline.metadata" (list $ "media" $suffix) | nindent 2 }}
spec:
  serviceName: {{ include "trunkline.name" $ }}{{ $suffix }}
  {{- if or $pool (not $scaled) }}
  replicas: {{ include "trunkline.replicas" (list $ $of.replicas) }}
  {{- end }}
  podManagementPolicy: Parallel
  selector: {matchLabels: {{ toJson $selector }}}
  {{- include "trunkline.claims" $of | nindent 2 }}
  {{- $pod := dict "root" $ "service" "media" "of" $of "claimed" true "host" $of.hostNetwork "apart" true "ports" $ports
    "grace" (add 30 (int64 $of.drainSeconds))
    "args" (list
      (printf "process.ops_listen=$(POD_IP):%v" $of.ports.ops)
      (printf "process.drain_ms_max=%d" (mul 1000 (add 15 (int64 $of.drainSeconds))))
      (printf "listen.media=$(POD_IP):%v" $of.ports.grpc)
      (printf "media.sip_listen=$(POD_IP):%v" $of.ports.sip)) }}
  {{- with $of.cells }}
  {{- $_ := set $pod "args" (append $pod.args (printf "media.cells=%s" (join "," .))) }}
  {{- if $pool }}
  {{- $_ := set $pod "among" (printf "{key: %s, operator: In, values: [%q]}" $label $pool) }}
  {{- else }}
  {{- $_ := set $pod "among" (printf "{key: %s, operator: DoesNotExist}" $label) }}
  {{- end }}
  {{- end }}
  {{- if $.Values.zones.sites }}
  {{- $_ := set $pod "args" (append $pod.args "media.site=$(ZONE)") }}
  {{- $_ := set $pod "env" (include "trunkline.zone" $) }}
  {{- end }}
  {{- with $webrtc }}
  {{- $_ := set $pod "args" (append $pod.args (printf "media.webrtc.listen=$(POD_IP):%v" .)) }}
  {{- end }}
  {{- if $of.advertised }}
  {{- $_ := set $pod "file" "$(NODE_NAME).toml" }}
  {{- $_ := set $pod "nodes" $of.advertised }}
  {{- end }}
  {{- $mounts := list }}
  {{- $volumes := list }}
  {{- with $of.soundsClaim }}
  {{- $mounts = append $mounts "- {name: sounds, mountPath: /sounds, readOnly: true}" }}
  {{- $volumes = append $volumes (printf "- {name: sounds, persistentVolumeClaim: {claimName: %s, readOnly: true}}" .) }}
  {{- end }}
  {{- with $of.tlsSecret }}
  {{- $mounts = append $mounts "- {name: sip-tls, mountPath: /sip-tls, readOnly: true}" }}
  {{- $volumes = append $volumes (printf "- {name: sip-tls, secret: {secretName: %s, defaultMode: 0440}}" .) }}
  {{- $listen := printf "media.sip_tls.listen=$(POD_IP):%v" $of.ports.sipTls }}
  {{- $_ := set $pod "args" (concat $pod.args (list $listen "media.sip_tls.certificate=/sip-tls/tls.crt" "media.sip_tls.key=/sip-tls/tls.key")) }}
  {{- end }}
  {{- $_ := set $pod "mounts" (join "\n" $mounts) }}
  {{- $_ := set $pod "volumes" (join "\n" $volumes) }}
  template: {{- include "trunkline.pod" $pod | nindent 4 }}
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "trunkline.metadata" (list . "media" "-media") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ include "trunkline.selector" (list . "media") }}}
{{- if $scaled }}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {{- include "trunkline.metadata" (list . "media" "-media") | nindent 2 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: {{ $name }}}
  minReplicaCount: {{ $of.autoscaling.min }}
  maxReplicaCount: {{ $of.autoscaling.max }}
  advanced:
    horizontalPodAutoscalerConfig:
      # A node that goes drains first, and its callers' messages are out of reach until it is back: not for a short lull.
      behavior: {scaleDown: {stabilizationWindowSeconds: 1800, policies: [{type: Pods, value: 1, periodSeconds: 600}]}}
  triggers:
  - type: prometheus
    metadata:
      serverAddress: {{ $of.autoscaling.prometheus }}
      query: sum(trunkline_media_contacts_live{namespace="{{ .Release.Namespace }}"{{ if $of.pools }}, pod=~"{{ $name }}-[0-9]+"{{ end }}})
      threshold: {{ $of.autoscaling.callsPerNode | quote }}
{{- end }}
