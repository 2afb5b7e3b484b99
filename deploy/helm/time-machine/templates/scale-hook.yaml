{{- $name := include "time-machine.name" . }}
{{- if not (include "time-machine.hasScaleHook" .) }}
  {{- /* 'helm template' finds nothing here. Then only the policy in scale-guard.yaml refuses. */}}
  {{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 }}
  {{- if and (not .Values.singleNode) (lt (int .Values.replicas) (int $running)) }}
    {{- fail "To remove nodes, run 'helm upgrade' with --set scaleHook=true." }}
  {{- end }}
{{- else }}
# Argo CD also runs the hook before the first install. This stands in for size.yaml, which does not exist then.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-scale
  labels: {{- include "time-machine.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  replicas: {{ quote .Values.replicas }}
---
# Moves the replicas off the pods that the upgrade removes. If that fails, Helm changes nothing.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-scale
  labels: {{- include "time-machine.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # Argo CD would wait for ever for a pod that cannot start. A move goes on, and the next run waits for it again.
  activeDeadlineSeconds: 3600
  template:
    metadata:
      labels: {{- include "time-machine.labels" . | nindent 8 }}
      annotations: {{ toJson .Values.jobAnnotations }}
    spec:
      {{- $args := list "cluster" "scale" $name "--from" "$(replicas)" "--to" (toString .Values.replicas) }}
      {{- /* The last source that exists sets the variable. */}}
      {{- $sizes := list
        (dict "configMapRef" (dict "name" (print $name "-scale")))
        (dict "configMapRef" (dict "name" $name "optional" true)) }}
      {{- include "time-machine.tm" (dict "root" . "args" $args "envFrom" $sizes "mayLackSecrets" true) | nindent 6 }}
{{- end }}
