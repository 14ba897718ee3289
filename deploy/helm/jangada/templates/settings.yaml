{{- $peerScheme := ternary "https" "http" (ne (include "jangada.peerSecret" .) "") }}
{{- $own := dict
  "data-dir" "/var/lib/jangada/data"
  "listen-client-urls" (printf "%s://0.0.0.0:%v" (include "jangada.scheme" .) .Values.ports.client)
  "listen-peer-urls" (printf "%s://0.0.0.0:%v" $peerScheme .Values.ports.peer)
  "listen-metrics-urls" (printf "http://0.0.0.0:%v" .Values.ports.metrics) }}
{{- if .Values.tls.secretName }}
{{- $own = merge $own (dict
  "cert-file" "/etc/jangada/tls/tls.crt"
  "key-file" "/etc/jangada/tls/tls.key"
  "trusted-ca-file" "/etc/jangada/tls/ca.crt") }}
{{- end }}
{{- if include "jangada.peerSecret" . }}
{{- $own = merge $own (dict
  "peer-cert-file" "/etc/jangada/peer-tls/tls.crt"
  "peer-key-file" "/etc/jangada/peer-tls/tls.key"
  "peer-trusted-ca-file" "/etc/jangada/peer-tls/ca.crt") }}
{{- end }}
{{- with (.Values.archive).url }}
{{- $own = set $own "backup-url" . }}
{{- end }}
{{- with (.Values.archive).publicKey }}
{{- $own = set $own "backup-public-key" . }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "jangada.name" . }}
  labels: {{- include "jangada.labels" . | nindent 4 }}
data:
  jangada.yaml: | {{- toYaml (mergeOverwrite $own .Values.settings) | nindent 4 }}
