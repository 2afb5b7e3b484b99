{{- $name := include "time-machine.name" . }}
{{- $job := printf "%s/%s" .Release.Namespace $name }}
{{- $labels := merge (include "time-machine.labels" . | fromYaml) .Values.monitoring.labels }}
{{- if .Values.monitoring.serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: {{- include "time-machine.nodeLabels" . | nindent 6 }}
  endpoints:
    - port: rest
      scheme: {{ include "time-machine.scheme" . }}
      {{- $key := .Values.monitoring.apiKey | default .Values.apiKey }}
      authorization:
        credentials: { name: {{ quote $key.secret }}, key: {{ quote $key.key }} }
      {{- with .Values.https.secret }}
      tlsConfig:
        serverName: {{ include "time-machine.host" $ }}
        ca: { secret: { name: {{ quote . }}, key: ca.crt } }
      {{- end }}
      relabelings:
        - { targetLabel: job, replacement: {{ quote $job }} }
        - { targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
{{- end }}
{{- if .Values.monitoring.alerts }}
{{- if not .Values.monitoring.serviceMonitor }}
  {{- fail "monitoring.alerts needs monitoring.serviceMonitor, which sets the label that the rules select." }}
{{- end }}
{{- /* Each rule looks only at this release, so that two releases do not report each other's problems. */}}
{{- $rules := .Files.Get "files/alerts.yml" | fromYaml }}
{{- range $rules.groups }}
  {{- range .rules }}
    {{- $own := regexReplaceAll "timemachine_\\w+" .expr "${0}{job=\"time-machine\"}" | replace "}{" "," }}
    {{- $_ := set . "expr" (replace "job=\"time-machine\"" (printf "job=%q" $job) $own) }}
  {{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
