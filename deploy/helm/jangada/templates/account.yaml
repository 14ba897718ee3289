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
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "jangada.name" . }}
  labels: {{- include "jangada.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "jangada.name" . }} }
subjects:
  - {kind: ServiceAccount, name: {{ include "jangada.name" . }}, namespace: {{ .Release.Namespace | quote }} }
