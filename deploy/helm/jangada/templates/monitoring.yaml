{{- if .Values.monitoring.enabled }}
{{- $labels := merge (dict) .Values.monitoring.labels (include "jangada.labels" . | fromYaml) }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "jangada.name" . }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: {{- include "jangada.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        # The rules group the members of a cluster by this label.
        - {targetLabel: job, replacement: "jangada/{{ .Release.Namespace }}/{{ include "jangada.name" . }}"}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "jangada.name" . }}
  labels: {{ toJson $labels }}
spec: {{- .Files.Get "files/alerts.yml" | required "The chart lacks files/alerts.yml." | nindent 2 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "jangada.name" . }}-dashboard
  labels: {{ toJson (merge (dict "grafana_dashboard" "1") $labels) }}
data:
  jangada.json: {{ .Files.Get "files/dashboard.json" | quote }}
{{- end }}
