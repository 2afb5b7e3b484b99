{{/* The name of all objects, and the first part of each node's name. A CronJob's name has at most 52 characters. */}}
{{- define "time-machine.name" -}}
{{- $name := .Values.fullnameOverride | default .Release.Name -}}
{{- if gt (len $name) 45 }}{{ fail "The name of the release may have at most 45 characters." }}{{ end -}}
{{ $name }}
{{- end }}

{{/* Two subcharts of one release must not select each other's pods. */}}
{{- define "time-machine.labels" -}}
app.kubernetes.io/name: {{ .Values.fullnameOverride | default "time-machine" | quote }}
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- define "time-machine.nodeLabels" -}}
{{ include "time-machine.labels" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "time-machine.replicas" -}}
{{ ternary 1 .Values.replicas (.Values.singleNode | default false) }}
{{- end }}

{{- define "time-machine.hasScaleHook" -}}
{{ if and .Values.scaleHook (not .Values.singleNode) }}true{{ end }}
{{- end }}

{{- define "time-machine.scheme" -}}
{{ if .Values.https.secret }}https{{ else }}http{{ end }}
{{- end }}

{{- define "time-machine.host" -}}
{{ include "time-machine.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "time-machine.secretRef" -}}
valueFrom: { secretKeyRef: { name: {{ quote .secret }}, key: {{ quote .key }}{{ if .optional }}, optional: true{{ end }} } }
{{- end }}

{{/* The fields that all pods share. */}}
{{- define "time-machine.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "time-machine.container" -}}
{{- $repository := required "Set image.repository to where you have pushed the image." .Values.image.repository -}}
image: {{ printf "%s:%s" $repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }
{{- end }}

{{- define "time-machine.tmpVolume" -}}
- { name: tmp, emptyDir: { sizeLimit: {{ toJson .Values.tmpSize }} } }
{{- end }}

{{- define "time-machine.tmVariables" -}}
- name: TIME_MACHINE_URLS
  value: {{ include "time-machine.scheme" . }}://{{ include "time-machine.host" . }}:8001
{{- if .Values.https.secret }}
- { name: TIME_MACHINE_AUTHORITY_FILE, value: /etc/time-machine/https/ca.crt }
{{- end }}
{{- end }}

{{/* A pod that runs tm once. It takes root, args, and optionally envFrom, claim and mayLackSecrets. */}}
{{- define "time-machine.tm" -}}
{{- $values := .root.Values -}}
{{ include "time-machine.pod" .root }}
restartPolicy: Never
containers:
  - name: tm
    {{- include "time-machine.container" .root | nindent 4 }}
    command: [/app/tm]
    args: {{ toJson .args }}
    resources: {{ toJson $values.jobResources }}
    env:
      {{- include "time-machine.tmVariables" .root | nindent 6 }}
      - name: TIME_MACHINE_KEY
        {{- include "time-machine.secretRef" (merge (dict "optional" .mayLackSecrets) $values.apiKey) | nindent 8 }}
    {{- with .envFrom }}
    envFrom: {{ toJson . }}
    {{- end }}
    volumeMounts:
      - { name: tmp, mountPath: /tmp }
      {{- if $values.https.secret }}
      - { name: https, mountPath: /etc/time-machine/https }
      {{- end }}
      {{- if .claim }}
      - { name: backups, mountPath: /backups }
      {{- end }}
volumes:
  {{- include "time-machine.tmpVolume" .root | nindent 2 }}
  {{- with $values.https.secret }}
  - name: https
    secret:
      secretName: {{ quote . }}
      items: [{ key: ca.crt, path: ca.crt }]
      optional: {{ $.mayLackSecrets | default false }}
  {{- end }}
  {{- with .claim }}
  - name: backups
    persistentVolumeClaim: { claimName: {{ quote . }} }
  {{- end }}
{{- end }}
