{{/*
The pod of a service. Of the dictionary:
  root, service    the chart's context and the service's name, or back-office
  of               the service's own values: resources, files and the options of its pod
  args             further arguments of its command
  ports            of the container
  volumes, mounts  beside its data and settings; a volume called `data` replaces the one that lasts as long as the pod
  grace            how many seconds it may take to end
  tag, host        another image tag; whether it is on the network of its machine
  single, apart    that there is one pod of it; that each has a machine of its own
  zones            that they must be spread evenly over the zones
  among            a label expression for the pods of the service that are spread over the zones together
  nodes            the machines it may run on, as keys of their addresses
*/}}
{{- define "trunkline.pod" -}}
{{- $root := .root }}
{{- $options := include "trunkline.options" (list $root .of) | fromJson }}
{{- $settings := include "trunkline.settings" (list $root .service) | fromJson }}
{{- $secrets := include "trunkline.namedSecrets" (list $root $settings) | fromJson }}
{{- range .of.files }}{{ $_ := set $secrets . . }}{{ end }}
{{- /* A machine that is gone is not waited for as long as usual. */}}
{{- $gone := list }}
{{- range list "unreachable" "not-ready" }}
{{- $gone = append $gone (dict "key" (printf "node.kubernetes.io/%s" .) "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 30) }}
{{- end }}
{{- $_ := set $options "tolerations" (concat $gone ($options.tolerations | default list)) }}
{{- if .apart }}
{{- $same := dict "matchLabels" (include "trunkline.selector" (list $root .service) | fromYaml) }}
{{- include "trunkline.avoid" (list $options "required" (dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $same)) }}
{{- end }}
{{- with .nodes }}
{{- include "trunkline.onlyOn" (list $options (keys . | sortAlpha)) }}
{{- $_ := set $settings "advertised" . }}
{{- end }}
{{- /* Settings are read at the start: other settings, other pods. */}}
{{- $checksum := dict "checksum/settings" (include "trunkline.checksum" (list .service $settings)) }}
metadata: {{- include "trunkline.podMetadata" (list $root .service $options $checksum) | nindent 2 }}
spec:
  {{- include "trunkline.podBasics" (list $root $options) | nindent 2 }}
  {{- if $root.Values.chaos.enabled }}
  shareProcessNamespace: true
  {{- end }}
  terminationGracePeriodSeconds: {{ .grace | default 30 }}
  {{- if .host }}
  hostNetwork: true
  dnsPolicy: ClusterFirstWithHostNet
  {{- end }}
  {{- if not .single }}
  topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (default false .zones) }}
    labelSelector: {matchLabels: {{ include "trunkline.selector" (list $root .service) }}{{ with .among }}, matchExpressions: [{{ . }}]{{ end }}}
  {{- if not .apart }}
  # Two of a kind on one machine would be lost together. Machines that take no pods do not count.
  - topologyKey: kubernetes.io/hostname
    maxSkew: 1
    whenUnsatisfiable: DoNotSchedule
    nodeTaintsPolicy: Honor
    labelSelector: {matchLabels: {{ include "trunkline.selector" (list $root .service) }}}
  {{- end }}
  {{- end }}
  containers:
  - name: {{ .service }}
    image: {{ include "trunkline.image" . }}
    imagePullPolicy: {{ $root.Values.image.pullPolicy }}
    args:
    - serve
    {{- range include "trunkline.services" (list $root .service) | splitList " " }}
    - {{ . }}
    {{- end }}
    {{- range .args }}
    - --set={{ . }}
    {{- end }}
    env:
    - {name: TRUNKLINE_DATA_DIR, value: /data}
    # Memory that is free is given back at once. By default a process that rests keeps what it needed at its start.
    - {name: MIMALLOC_PURGE_DELAY, value: "0"}
    # Without these, each of a hundred threads keeps the memory that other threads have freed.
    - {name: MIMALLOC_PAGE_RECLAIM_ON_FREE, value: "-1"}
    - {name: MIMALLOC_GENERIC_COLLECT, value: "1000"}
    - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
    - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
    - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
    {{- with .env }}
    {{- . | nindent 4 }}
    {{- end }}
    {{- range $name, $value := $root.Values.env }}
    - {name: {{ $name }}, value: {{ quote $value }}}
    {{- end }}
    {{- include "trunkline.more" (list $options.extraEnv 4) }}
    {{- with include "trunkline.secret" $root }}
    {{- . | nindent 4 }}
    {{- end }}
    ports:
    {{- range $name, $port := .ports }}
    - {name: {{ $name }}, containerPort: {{ $port }}, protocol: {{ ternary "UDP" "TCP" (hasSuffix "-udp" $name) }}}
    {{- end }}
    readinessProbe: {httpGet: {path: /readyz, port: ops}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3}
    # To end a process because its machine is busy would make the machine busier, and end calls.
    livenessProbe: {httpGet: {path: /livez, port: ops}, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 12}
    {{- with .lifecycle }}
    lifecycle: {{- . | nindent 6 }}
    {{- end }}
    resources: {{- toYaml .of.resources | nindent 6 }}
    securityContext: {{- include "trunkline.security" . | nindent 6 }}
    volumeMounts:
    - {name: data, mountPath: /data}
    # Where every `trunkline` command in the pod finds it, too.
    - {name: settings, mountPath: /data/trunkline.toml, subPathExpr: {{ .file | default (printf "of_%s.toml" .service) }}, readOnly: true}
    {{- with .mounts }}
    {{- . | nindent 4 }}
    {{- end }}
    {{- range $nth, $folder := keys $secrets | sortAlpha }}
    - {name: files-{{ $nth }}, mountPath: /files/{{ $folder }}, readOnly: true}
    {{- end }}
    {{- with include "trunkline.mounts" (list $root .service) }}
    {{- trim . | nindent 4 }}
    {{- end }}
    {{- include "trunkline.more" (list $options.extraVolumeMounts 4) }}
  volumes:
  - {name: settings, configMap: {name: {{ include "trunkline.name" $root }}}}
  {{- if not .claimed }}
  - {name: data, emptyDir: {}}
  {{- end }}
  {{- with .volumes }}
  {{- . | nindent 2 }}
  {{- end }}
  {{- range $nth, $folder := keys $secrets | sortAlpha }}
  - {name: files-{{ $nth }}, {{ include "trunkline.filesSource" (list $root $folder (index $secrets $folder)) }}}
  {{- end }}
  {{- with include "trunkline.volumes" (list $root .service) }}
  {{- trim . | nindent 2 }}
  {{- end }}
  {{- include "trunkline.more" (list $options.extraVolumes 2) }}
{{- end }}

{{/* Files that are secrets: those for Kafka, and the certificate of a service, if one is named: (list $ "media"). */}}
{{- define "trunkline.volumes" -}}
{{- $root := index . 0 }}
{{- $secrets := $root.Values.kafka.files }}
{{- if and (eq $root.Values.kafka.mode "strimzi") $root.Values.kafka.strimzi.secure }}
{{- $name := include "trunkline.name" $root }}
{{- $secrets = concat $secrets (list (printf "%s-kafka-cluster-ca-cert" $name) $name) }}
{{- end }}
{{- if or $secrets $root.Values.kafka.tokenAudience }}
- name: kafka
  projected:
    defaultMode: 0440
    sources:
    {{- with $root.Values.kafka.tokenAudience }}
    - serviceAccountToken: {audience: {{ quote . }}, path: token}
    {{- end }}
    {{- range $secrets }}
    {{- /* Of Strimzi's two Secrets both have a ca.crt: that of the brokers counts. */}}
    - secret: {name: {{ . }}{{ if and (eq $root.Values.kafka.mode "strimzi") (eq . (include "trunkline.name" $root)) }}, items: [{key: user.crt, path: user.crt}, {key: user.key, path: user.key}]{{ end }}}
    {{- end }}
{{- end }}
{{- if and $root.Values.tls.enabled (index . 1) }}
- {name: tls, secret: {secretName: {{ include "trunkline.name" $root }}-{{ index . 1 }}-tls, defaultMode: 0440}}
{{- end }}
{{- end }}

{{- define "trunkline.mounts" -}}
{{- $kafka := (index . 0).Values.kafka }}
{{- if or $kafka.files $kafka.tokenAudience (and (eq $kafka.mode "strimzi") $kafka.strimzi.secure) }}
- {name: kafka, mountPath: /kafka, readOnly: true}
{{- end }}
{{- if and (index . 0).Values.tls.enabled (index . 1) }}
- {name: tls, mountPath: /tls, readOnly: true}
{{- end }}
{{- end }}

{{- define "trunkline.podSecurity" -}}
runAsNonRoot: true
runAsUser: 10001
runAsGroup: 10001
fsGroup: 10001
fsGroupChangePolicy: OnRootMismatch
seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "trunkline.security" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: {drop: [ALL]}
{{- end }}

{{/* Settings that are secrets: each key of a Secret is one. Those of librdkafka, and the keys of the archive. */}}
{{- define "trunkline.secret" -}}
{{- $archive := ((include "trunkline.stores" . | fromJson).archive).secret }}
{{- $secrets := dict "TRUNKLINE_LOG__CLIENT__" .Values.kafka.clientSecret "TRUNKLINE_LOG__S3_" $archive }}
{{- if or .Values.kafka.clientSecret $archive -}}
envFrom:
{{- range $prefix, $name := $secrets }}
{{- if $name }}
- {prefix: {{ $prefix }}, secretRef: {name: {{ $name }}}}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The volume of a StatefulSet's pod: the service's values. It outlives the pod and the release. */}}
{{- define "trunkline.claims" -}}
persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
volumeClaimTemplates:
- metadata: {name: data}
  spec:
    accessModes: [ReadWriteOnce]
    {{- with .storageClass }}
    storageClassName: {{ . }}
    {{- end }}
    resources: {requests: {storage: {{ .storage }}}}
{{- end }}

{{- /* The site of a pod: the zone of its machine. */}}
{{- define "trunkline.zone" -}}
# Kubernetes tells it from 1.35 on; before, it is empty.
- {name: ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
{{- end }}
