apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "time-machine.name" . }}
  labels: {{- include "time-machine.labels" . | nindent 4 }}
data:
  # The hook of the next upgrade reads this.
  replicas: {{ include "time-machine.replicas" . | quote }}
