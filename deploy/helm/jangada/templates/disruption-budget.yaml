apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "jangada.name" . }}
  labels: {{- include "jangada.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "jangada.selector" . | nindent 6 }}
