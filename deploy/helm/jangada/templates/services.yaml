apiVersion: v1
kind: Service
metadata:
  name: {{ include "jangada.name" . }}
  labels: {{- include "jangada.labels" . | nindent 4 }}
spec:
  selector: {{- include "jangada.selector" . | nindent 4 }}
  ports:
    - {name: client, port: {{ .Values.ports.client }}, targetPort: client}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "jangada.name" . }}-peers
  labels: {{- include "jangada.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # The members must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{- include "jangada.selector" . | nindent 4 }}
  ports:
    - {name: client, port: {{ .Values.ports.client }}, targetPort: client}
    - {name: peer, port: {{ .Values.ports.peer }}, targetPort: peer}
    - {name: founding, port: {{ .Values.ports.founding }}, targetPort: founding}
