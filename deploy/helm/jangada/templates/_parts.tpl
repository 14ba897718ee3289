{{/* The name of the StatefulSet and of the service for clients. Kubernetes appends up to 18 characters to it. */}}
{{- define "jangada.name" -}}
{{- if gt (len .Release.Name) 45 }}{{ fail "The name of the release is too long. Use at most 45 characters." }}{{ end }}
{{- .Release.Name }}
{{- end }}

{{- define "jangada.selector" -}}
app.kubernetes.io/name: jangada
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: server
{{- end }}

{{- define "jangada.labels" -}}
app.kubernetes.io/name: jangada
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "jangada.scheme" }}{{ if .Values.tls.secretName }}https{{ else }}http{{ end }}{{ end }}

{{- define "jangada.peerSecret" }}{{ .Values.tls.peerSecretName | default .Values.tls.secretName }}{{ end }}

{{- define "jangada.endpoint" -}}
{{ include "jangada.scheme" . }}://{{ include "jangada.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:{{ .Values.ports.client }}
{{- end }}

{{/* The variables with which a command reaches the cluster. */}}
{{- define "jangada.clientEnv" -}}
- name: JANGADA_ENDPOINTS
  value: {{ include "jangada.endpoint" . }}
{{- if .Values.tls.secretName }}
- name: JANGADA_CACERT
  value: /etc/jangada/tls/ca.crt
- name: JANGADA_CERT
  value: /etc/jangada/tls/tls.crt
- name: JANGADA_KEY
  value: /etc/jangada/tls/tls.key
{{- end }}
{{- with .Values.auth.secretName }}
- name: JANGADA_USER
  valueFrom:
    secretKeyRef: {name: {{ . | quote }}, key: username}
- name: JANGADA_PASSWORD
  valueFrom:
    secretKeyRef: {name: {{ . | quote }}, key: password}
{{- end }}
{{- end }}

{{- define "jangada.pod" -}}
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "jangada.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{ toJson .Values.securityContext }}
{{- end }}
