{{- if and .Values.tls.enabled .Values.tls.issuer }}
{{- range $service := include "trunkline.components" . | splitList " " }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "trunkline.metadata" (list $ $service (printf "-%s" $service)) | nindent 2 }}
spec:
  secretName: {{ include "trunkline.name" $ }}-{{ $service }}-tls
  # The names of the services, whatever the addresses of their pods.
  dnsNames:
  {{- range include "trunkline.services" (list $ $service) | splitList " " }}
  - {{ . }}.{{ include "trunkline.domain" $ }}
  {{- end }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {name: {{ $.Values.tls.issuer }}, kind: {{ $.Values.tls.issuerKind }}}
{{- end }}
{{- end }}
