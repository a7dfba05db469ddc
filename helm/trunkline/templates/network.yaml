{{- if .Values.networkPolicy.enabled }}
{{- /* The callers of each service. ./dev chart compares them with crates/host/src/callers.rs. */}}
{{- $grpc := dict
  "agent-state" (list "agent-state" "billing" "channels" "dialler" "directory" "gateway" "media" "quality" "reporting" "routing" "workforce")
  "billing" (list "gateway")
  "channels" (list "dialler" "gateway" "reporting" "routing")
  "dialler" (list "gateway" "reporting")
  "directory" (list "agent-state" "billing" "directory" "gateway" "quality" "reporting")
  "media" (list "dialler" "directory" "gateway" "media" "quality" "routing")
  "quality" (list "billing" "gateway" "reporting")
  "reporting" (list "billing" "channels" "gateway" "quality" "reporting" "workforce")
  "routing" (list "dialler" "directory" "gateway" "media")
  "workforce" (list "gateway" "quality" "reporting") }}
# Nothing may connect to a pod but what is named below. Media on the host network is beyond a policy's reach: there the
# machine's own firewall counts.
{{- range $service := list "agent-state" "directory" "routing" "billing" "reporting" "channels" "dialler" "quality" "workforce" "media" "gateway" }}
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
    - {port: {{ $.Values.media.ports.webrtc | default 7600 }}, protocol: UDP}
    - {port: {{ $.Values.media.ports.webrtc | default 7600 }}}
    - {port: {{ $.Values.media.ports.rtpMin }}, endPort: {{ $.Values.media.ports.rtpMax }}, protocol: UDP}
  {{- end }}
  {{- with index $grpc $service }}
  - from:
    - podSelector:
        matchLabels: {{ include "trunkline.selector" (list $ "") }}
        matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: [{{ join ", " (append . "test") }}]}]
    {{- if and (has "media" .) $.Values.media.hostNetwork }}
    {{- range $.Values.networkPolicy.nodeNetworks }}
    - ipBlock: {cidr: {{ . }}}
    {{- end }}
    {{- end }}
    ports: [{port: grpc}]
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
