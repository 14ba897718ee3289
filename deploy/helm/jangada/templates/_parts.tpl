{{/*
The name of the StatefulSet and of the service for clients. Kubernetes appends up to 18 characters to it.
The default must stay the name of the release, because the volumes of existing releases are named after it.
*/}}
{{- define "jangada.name" -}}
{{- $name := .Release.Name }}
{{- with .Values.nameOverride }}{{ if not (contains . $name) }}{{ $name = printf "%s-%s" $name . }}{{ end }}{{ end }}
{{- $name = .Values.fullnameOverride | default $name }}
{{- if not (regexMatch "^[a-z0-9]([-.a-z0-9]{0,43}[a-z0-9])?$" $name) }}
{{- fail (printf "Cannot name the objects %q. Set fullnameOverride to at most 45 lower-case letters, digits and hyphens." $name) }}
{{- end }}
{{- $name }}
{{- end }}

{{/* Two clusters in one release need different selectors. The selector of an existing StatefulSet cannot change. */}}
{{- define "jangada.application" -}}
{{- $name := include "jangada.name" . }}
{{- if eq $name .Release.Name }}jangada{{ else }}{{ $name }}{{ end }}
{{- end }}

{{- define "jangada.selector" -}}
app.kubernetes.io/name: {{ include "jangada.application" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: server
{{- end }}

{{- define "jangada.labels" -}}
app.kubernetes.io/name: {{ include "jangada.application" . }}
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
