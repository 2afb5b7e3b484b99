# Checks the service, the key, and that all nodes are ready and each vnode has its replicas. It stores nothing.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "time-machine.name" . }}-test
  labels: {{- include "time-machine.labels" . | nindent 4 }}
  annotations:
    {{- with .Values.jobAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  {{- $args := list "cluster" "wait" "--nodes" (include "time-machine.replicas" .) }}
  {{- include "time-machine.tm" (dict "root" . "args" $args) | nindent 2 }}
