{{- if .Values.monitoring.enabled }}
{{- $labels := merge (dict) .Values.monitoring.labels (include "jangada.labels" . | fromYaml) }}
{{- $job := printf "jangada/%s/%s" .Release.Namespace (include "jangada.name" .) }}
{{- $rules := .Files.Get "files/alerts.yml" | required "The chart lacks files/alerts.yml." }}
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
        - {targetLabel: job, replacement: {{ $job | quote }} }
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "jangada.name" . }}
  labels: {{ toJson $labels }}
# Each release has its own rules. If they matched the jobs of all releases, each alert would fire once for each release.
spec: {{ $rules | replace `job=~".*jangada.*"` (printf "job=%q" $job) | fromYaml | toJson }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "jangada.name" . }}-dashboard
  labels: {{ toJson (merge (dict "grafana_dashboard" "1") $labels) }}
data:
  jangada.json: {{ .Files.Get "files/dashboard.json" | quote }}
{{- end }}
