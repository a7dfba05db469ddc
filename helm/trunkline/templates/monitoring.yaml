{{- with .Values.monitoring.serviceMonitor }}
{{- if .enabled }}
---
# The job of every series is the name of its service.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "trunkline.metadata" (list $ "" "") | nindent 2 }}
    {{- with .labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  jobLabel: app.kubernetes.io/component
  selector: {matchLabels: {{ include "trunkline.selector" (list $ "") }}}
  endpoints: [{port: ops, path: /metrics, interval: {{ .interval }}}]
{{- end }}
{{- end }}
{{- with .Values.monitoring.alerts }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "trunkline.metadata" (list $ "" "") | nindent 2 }}
    {{- with .labels }}{{ toYaml . | nindent 4 }}{{ end }}
{{- /* Other namespaces may have jobs of the same names, and absent() knows only the labels that it is given. */}}
{{- $here := printf "namespace=%q" $.Release.Namespace }}
{{- $backup := $.Values.backup | default dict }}
spec: {{- $.Files.Get "files/alerts.yaml"
  | replace "backup_age_seconds) > 26 *" (printf "backup_age_seconds) > %v *" ($backup.alertAfterHours | default 26))
  | replace "verified_age_seconds) > 192 *" (printf "verified_age_seconds) > %v *" (($backup.verify).alertAfterHours | default 192))
  | replace "up{" (printf "up{%s, " $here)
  | replace "absent(trunkline_process_ready)" (printf "absent(trunkline_process_ready{%s})" $here) | nindent 2 }}
{{- end }}
{{- end }}
{{- with .Values.monitoring.boards }}
{{- if .enabled }}
---
# Grafana's sidecar looks for the label.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "trunkline.metadata" (list $ "" "-boards") | nindent 2 }}
    {{- with .labels }}{{ toYaml . | nindent 4 }}{{ end }}
data:
  {{- range $path, $_ := $.Files.Glob "files/boards/*.json" }}
  {{ base $path }}: |
    {{- $.Files.Get $path | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
