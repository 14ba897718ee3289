{{- $restores := or (.Values.restore).file (.Values.restore).url -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "jangada.name" . }}
  labels: {{- include "jangada.labels" . | nindent 4 }}
  {{- with (.Values.serviceAccount).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
---
# The pods read their number, to distinguish a smaller cluster from a restart.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "jangada.name" . }}
  labels: {{- include "jangada.labels" . | nindent 4 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [{{ include "jangada.name" . }}]
    verbs: [get]
  {{- if $restores }}
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ include "jangada.name" . }}-restore]
    verbs: [get, update]
---
# Pod 0 records here which backup it has restored. The record outlasts the volumes, so no backup is restored twice.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "jangada.name" . }}-restore
  labels: {{- include "jangada.labels" . | nindent 4 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "jangada.name" . }}
  labels: {{- include "jangada.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "jangada.name" . }} }
subjects:
  - {kind: ServiceAccount, name: {{ include "jangada.name" . }}, namespace: {{ .Release.Namespace | quote }} }
