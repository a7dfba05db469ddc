{{- $of := .Values.routing }}
# Each has a name of its own: clients go from the one that stands by to the one that owns.
apiVersion: v1
kind: Service
metadata: {{- include "trunkline.metadata" (list . "routing" "-routing") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "trunkline.selector" (list . "routing") }}
  ports:
  - {name: grpc, port: 7500}
  - {name: ops, port: 7590}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "trunkline.metadata" (list . "routing" "-routing") | nindent 2 }}
spec:
  serviceName: {{ include "trunkline.name" . }}-routing
  replicas: {{ include "trunkline.replicas" (list . $of.replicas) }}
  podManagementPolicy: Parallel
  selector: {matchLabels: {{ include "trunkline.selector" (list . "routing") }}}
  template: {{- include "trunkline.pod" (dict "root" . "service" "routing" "of" $of "apart" true
      "args" (list "process.ops_listen=0.0.0.0:7590" "listen.routing=$(POD_IP):7500")
      "ports" (dict "grpc" 7500 "ops" 7590)) | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "trunkline.metadata" (list . "routing" "-routing") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ include "trunkline.selector" (list . "routing") }}}
