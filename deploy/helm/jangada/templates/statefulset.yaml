{{- $name := include "jangada.name" . }}
{{- $host := printf "$(JANGADA_NAME).%s-peers.%s.svc.%s" $name .Release.Namespace .Values.clusterDomain }}
{{- $peerSecret := include "jangada.peerSecret" . }}
{{- $insecure := eq (toString .Values.insecure) "true" }}
{{- if not (or .Values.tls.secretName $insecure) }}
{{- fail "Cannot open the ports without protection: every pod could read and change all data. Set tls.secretName to a secret with tls.crt, tls.key and ca.crt. To run in plain text, or to upgrade a cluster that does, set insecure=true." }}
{{- end }}
{{- /* Charts up to 0.4.0 ignore the overrides, so an upgrade can bring a new name without a change of the values. */}}
{{- if ne $name .Release.Name }}
{{- $old := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $labels := dig "metadata" "labels" dict $old }}
{{- if and (eq (get $labels "app.kubernetes.io/name") "jangada")
  (eq (get $labels "app.kubernetes.io/instance") .Release.Name)
  (eq (dig "metadata" "annotations" "jangada/chart" .Chart.Name $old) .Chart.Name) }}
{{- fail (printf "Cannot rename the StatefulSet %s to %s: its pods would start with empty volumes. Set fullnameOverride to %[1]s." .Release.Name $name) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "jangada.labels" . | nindent 4 }}
  annotations:
    # Distinguishes the aliases of this chart in one release.
    jangada/chart: {{ .Chart.Name | quote }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-peers
  # No pod is ready without a majority, so the pods must not wait for each other.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "jangada.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "jangada.selector" . | nindent 8 }}
      annotations:
        checksum/settings: {{ include (print .Template.BasePath "/settings.yaml") . | sha256sum }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "jangada.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      # A surplus pod tries for up to 60 seconds to leave the cluster.
      terminationGracePeriodSeconds: 90
      priorityClassName: {{ .Values.priorityClassName | quote }}
      {{- if .Values.affinity }}
      affinity: {{ toJson .Values.affinity }}
      {{- else }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "jangada.selector" . | nindent 20 }}
      {{- end }}
      containers:
        - name: jangada
          {{- include "jangada.container" . | nindent 10 }}
          command: [jangada, pod]
          args:
            - --config=/etc/jangada/settings/jangada.yaml
            - --founding-port={{ .Values.ports.founding }}
            {{- with .Values.restore }}
            {{- if .file }}
            - {{ printf "--restore=%s" .file | quote }}
            {{- end }}
            {{- if .url }}
            {{- if .file }}{{ fail "restore.file and restore.url exclude each other. Set only one of them." }}{{ end }}
            - {{ printf "--restore=%s" .url | quote }}
            {{- with .time }}
            - {{ printf "--time=%s" . | quote }}
            {{- end }}
            {{- with .timeline }}
            - {{ printf "--timeline=%s" . | quote }}
            {{- end }}
            {{- if .identitySecretName }}
            - --identity=/etc/jangada/identity/identity
            {{- end }}
            {{- end }}
            {{- if and .keepRevision (or .file .url) }}
            - --keep-revision
            {{- end }}
            {{- end }}
          env:
            - name: JANGADA_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: JANGADA_ADVERTISE_CLIENT_URLS
              value: {{ include "jangada.scheme" . }}://{{ $host }}:{{ .Values.ports.client }}
            - name: JANGADA_INITIAL_ADVERTISE_PEER_URLS
              value: {{ if $peerSecret }}https{{ else }}http{{ end }}://{{ $host }}:{{ .Values.ports.peer }}
            {{- if $insecure }}
            - {name: JANGADA_INSECURE, value: "true"}
            {{- end }}
            {{- include "jangada.clientEnv" . | nindent 12 }}
            {{- with .Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- $envFrom := default list .Values.extraEnvFrom }}
          {{- with (.Values.archive).secretName }}
          {{- $envFrom = append $envFrom (dict "secretRef" (dict "name" .)) }}
          {{- end }}
          {{- with $envFrom }}
          envFrom: {{ toJson . }}
          {{- end }}
          ports:
            {{- range $port, $number := .Values.ports }}
            - {name: {{ $port }}, containerPort: {{ $number }} }
            {{- end }}
          resources: {{ toJson .Values.resources }}
          # A pod without data serves no health checks while it waits for the cluster.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          volumeMounts:
            - {name: data, mountPath: /var/lib/jangada}
            - {name: settings, mountPath: /etc/jangada/settings, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.secretName }}
            - {name: tls, mountPath: /etc/jangada/tls, readOnly: true}
            {{- end }}
            {{- if $peerSecret }}
            - {name: peer-tls, mountPath: /etc/jangada/peer-tls, readOnly: true}
            {{- end }}
            {{- if (.Values.restore).identitySecretName }}
            - {name: identity, mountPath: /etc/jangada/identity, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - {name: settings, configMap: {name: {{ $name }} } }
        - {name: tmp, emptyDir: {}}
        {{- with .Values.tls.secretName }}
        - {name: tls, secret: {secretName: {{ . | quote }}, defaultMode: 0440}}
        {{- end }}
        {{- with $peerSecret }}
        - {name: peer-tls, secret: {secretName: {{ . | quote }}, defaultMode: 0440}}
        {{- end }}
        {{- with (.Values.restore).identitySecretName }}
        - {name: identity, secret: {secretName: {{ . | quote }}, defaultMode: 0440}}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }} }
