{{- if .Values.run }}
{{- $name := include "time-machine.name" . }}
{{- $isOffline := and .Values.singleNode (eq (first .Values.run) "node") }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-run
  labels: {{- include "time-machine.labels" . | nindent 4 }}
  annotations:
    {{- with .Values.jobAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
    {{- if $isOffline }}
    time-machine/settings: | {{- include "time-machine.settings" . | nindent 6 }}
    {{- end }}
spec:
  {{- if $isOffline }}
  {{- include "time-machine.pod" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: tm
      {{- include "time-machine.container" . | nindent 6 }}
      command: [/app/tm]
      args: {{ toJson .Values.run }}
      resources: {{ toJson .Values.resources }}
      env:
        - { name: TIMEMACHINE_NODE__NAME, value: {{ $name }}-0 }
        {{- include "time-machine.nodeVariables" . | nindent 8 }}
      volumeMounts: {{- include "time-machine.nodeMounts" . | nindent 8 }}
  volumes:
    - name: data
      persistentVolumeClaim: { claimName: data-{{ $name }}-0 }
    {{- include "time-machine.nodeVolumes" . | nindent 4 }}
  {{- else }}
  {{- include "time-machine.tm" (dict "root" . "args" .Values.run "claim" .Values.backup.claim) | nindent 2 }}
  {{- end }}
{{- end }}
