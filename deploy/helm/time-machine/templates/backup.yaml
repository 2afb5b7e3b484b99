{{- if and .Values.backup.claim .Values.backup.schedule (not .Values.singleNode) }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "time-machine.name" . }}-backup
  labels: {{- include "time-machine.labels" . | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      # A backup that hangs would block all later ones.
      activeDeadlineSeconds: 21600
      template:
        metadata:
          labels: {{- include "time-machine.labels" . | nindent 12 }}
          annotations: {{ toJson .Values.jobAnnotations }}
        spec:
          {{- $args := list "backup" "create" "/backups" "--keep" (toString .Values.backup.keep) "--retry-for" "5m" }}
          {{- include "time-machine.tm" (dict "root" . "args" $args "claim" .Values.backup.claim) | nindent 10 }}
{{- end }}
