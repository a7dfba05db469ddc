{{- if (.Values.serviceAccount).create }}
{{- $annotations := .Values.serviceAccount.annotations | default dict }}
{{- $name := include "trunkline.serviceAccount" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "trunkline.labels" (list . "") | nindent 4 }}
  annotations: {{ toJson $annotations }}
automountServiceAccountToken: false
{{- if ne .Values.kafka.mode "strimzi" }}
---
# The hook that creates the topics runs before the account above exists. Were that one a hook, each upgrade would replace it, and
# end the tokens of the running pods.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-topics
  labels: {{- include "trunkline.labels" (list . "topics") | nindent 4 }}
  annotations: {{ merge (dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded") $annotations | toJson }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
