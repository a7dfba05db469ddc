{{- if and .Values.tls.enabled .Values.tls.issuer }}
{{- range $service := list "agent-state" "billing" "channels" "dialler" "directory" "gateway" "media" "quality" "reporting" "routing" "workforce" }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "trunkline.metadata" (list $ $service (printf "-%s" $service)) | nindent 2 }}
spec:
  secretName: {{ include "trunkline.name" $ }}-{{ $service }}-tls
  # The name of the service, whatever the addresses of its pods.
  dnsNames: [{{ $service }}.{{ include "trunkline.domain" $ }}]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {name: {{ $.Values.tls.issuer }}, kind: {{ $.Values.tls.issuerKind }}}
{{- end }}
{{- end }}
