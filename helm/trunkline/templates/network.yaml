{{- if .Values.networkPolicy.enabled }}
{{- /* The callers of each service. ./dev chart compares them with crates/host/src/callers.rs. */}}
{{- $grpc := dict
  "agent-state" (list "agent-state" "billing" "channels" "dialler" "directory" "gateway" "media" "quality" "reporting" "routing" "workforce")
  "billing" (list "billing" "gateway" "reporting")
  "channels" (list "dialler" "gateway" "quality" "reporting" "routing")
  "dialler" (list "channels" "gateway" "media" "reporting")
  "directory" (list "agent-state" "billing" "channels" "dialler" "directory" "gateway" "media" "quality" "reporting")
  "media" (list "dialler" "directory" "gateway" "media" "quality" "routing")
  "quality" (list "billing" "gateway" "reporting")
  "reporting" (list "billing" "channels" "gateway" "quality" "reporting" "workforce")
  "routing" (list "dialler" "directory" "gateway" "media")
  "workforce" (list "gateway" "quality" "reporting") }}
# Nothing may connect to a pod but what is named below. Media on the host network is beyond a policy's reach: there the
# machine's own firewall counts.
{{- $backOffice := include "trunkline.backOffice" . | splitList " " }}
{{- range $service := include "trunkline.components" . | splitList " " }}
{{- if not (and (eq $service "media") $.Values.media.hostNetwork) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "trunkline.metadata" (list $ $service (printf "-%s" $service)) | nindent 2 }}
spec:
  podSelector: {matchLabels: {{ include "trunkline.selector" (list $ $service) }}}
  policyTypes: [Ingress]
  ingress:
  # Metrics and readiness: from anywhere in the cluster.
  - from: [{namespaceSelector: {}}]
    ports: [{port: ops}]
  {{- if eq $service "gateway" }}
  - ports: [{port: http}]
  {{- end }}
  {{- if eq $service "media" }}
  - ports:
    - {port: sip-udp, protocol: UDP}
    - {port: sip-tcp}
    {{- if $.Values.media.tlsSecret }}
    - {port: sip-tls}
    {{- end }}
    {{- if include "trunkline.webrtcPort" $ }}
    - {port: webrtc-udp, protocol: UDP}
    - {port: webrtc-tcp}
    {{- end }}
    - {port: {{ $.Values.media.ports.rtpMin }}, endPort: {{ $.Values.media.ports.rtpMax }}, protocol: UDP}
  {{- end }}
  {{- range $called := include "trunkline.services" (list $ $service) | splitList " " }}
  {{- with index $grpc $called }}
  {{- $callers := list "maintenance" "test" }}
  {{- range . }}{{ $callers = append $callers (ternary "back-office" . (has . $backOffice)) }}{{ end }}
  - from:
    - podSelector:
        matchLabels: {{ include "trunkline.selector" (list $ "") }}
        matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: [{{ join ", " (uniq $callers | sortAlpha) }}]}]
    {{- if and (has "media" .) $.Values.media.hostNetwork }}
    {{- range $.Values.networkPolicy.nodeNetworks }}
    - ipBlock: {cidr: {{ . }}}
    {{- end }}
    {{- end }}
    ports: [{port: {{ ternary $called "grpc" (eq $service "back-office") }}}]
  {{- end }}
  {{- end }}
{{- end }}
{{- end }}
---
# These pods hold the credentials of every store, and serve nothing.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "trunkline.metadata" (list . "backup" "-backup") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ include "trunkline.selector" (list . "") }}
    matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: [backup, maintenance]}]
  policyTypes: [Ingress]
{{- end }}
