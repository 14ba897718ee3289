{{- if .Values.backup.enabled }}
{{- $name := printf "%s-backup" (include "jangada.name" .) }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  labels: {{- include "jangada.labels" . | nindent 4 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        metadata:
          labels: {{- include "jangada.labels" . | nindent 12 }}
        spec:
          {{- include "jangada.pod" . | nindent 10 }}
          automountServiceAccountToken: false
          restartPolicy: OnFailure
          containers:
            - name: backup
              {{- include "jangada.container" . | nindent 14 }}
              command: [sh, -ec]
              args:
                - |
                  cd /backups
                  jangada snapshot save "{{ $name }}-`date -u +%Y%m%dT%H%M%SZ`"
                  find . -maxdepth 1 -name '{{ $name }}-2*' -mmin +{{ mul (max 1 .Values.backup.keepDays) 1440 }} -delete
              env: {{- include "jangada.clientEnv" . | nindent 16 }}
              resources: {{ toJson .Values.backup.resources }}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: tmp, mountPath: /tmp}
                {{- if .Values.tls.secretName }}
                - {name: tls, mountPath: /etc/jangada/tls, readOnly: true}
                {{- end }}
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: {{ .Values.backup.claimName | default $name }}
            - {name: tmp, emptyDir: {}}
            {{- with .Values.tls.secretName }}
            - {name: tls, secret: {secretName: {{ . | quote }}, defaultMode: 0440}}
            {{- end }}
{{- if not .Values.backup.claimName }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  labels: {{- include "jangada.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.backup.className }}
  storageClassName: {{ . | quote }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.backup.size }}
{{- end }}
{{- end }}
