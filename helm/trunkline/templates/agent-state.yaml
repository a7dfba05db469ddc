{{- $name := printf "%s-agent-state" (include "trunkline.name" .) }}
{{- $of := .Values.agentState }}
# Voters find each other before any of them is ready.
apiVersion: v1
kind: Service
metadata: {{- include "trunkline.metadata" (list . "agent-state" "-agent-state") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "trunkline.selector" (list . "agent-state") }}
  ports:
  - {name: grpc, port: 7500}
  - {name: ops, port: 7590}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "trunkline.metadata" (list . "agent-state" "-agent-state") | nindent 2 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ include "trunkline.replicas" (list . $of.replicas) }}
  podManagementPolicy: Parallel
  selector: {matchLabels: {{ include "trunkline.selector" (list . "agent-state") }}}
  {{- include "trunkline.claims" $of | nindent 2 }}
  template: {{- include "trunkline.pod" (dict "root" . "service" "agent-state" "of" $of "tag" $of.tag "claimed" true
      "apart" true "zones" .Values.zones.required
      "args" (list
        "process.ops_listen=0.0.0.0:7590"
        "listen.agent_state=$(POD_IP):7500"
        (printf "agent_state.advertise=$(POD_NAME).%s:7500" $name)
        (printf "agent_state.peers=%s" (include "trunkline.pods" (list . "agent-state" $of.replicas)))
        "agent_state.site=$(ZONE)")
      "env" (include "trunkline.zone" .)
      "ports" (dict "grpc" 7500 "ops" 7590)) | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "trunkline.metadata" (list . "agent-state" "-agent-state") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ include "trunkline.selector" (list . "agent-state") }}}
