apiVersion: v1
kind: Service
metadata:
  name: {{ include "time-machine.name" . }}
  labels: {{- include "time-machine.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  {{- if .Values.singleNode }}
  # A node with a damaged vnode is not ready, but it still serves the other vnodes.
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{- include "time-machine.nodeLabels" . | nindent 4 }}
  ports:
    - { name: rest, port: 8001, targetPort: rest }
---
# Every node, ready or not: for Prometheus, for Orleans clients, and to repair a cluster.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "time-machine.name" . }}-nodes
  labels: {{- include "time-machine.nodeLabels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "time-machine.nodeLabels" . | nindent 4 }}
  ports:
    - { name: rest, port: 8001, targetPort: rest }
    {{- if not .Values.singleNode }}
    - { name: gateway, port: 30001, targetPort: gateway }
    {{- end }}
