{{/* The variables, mounts and volumes of a node. The pod that repairs a single node has them too. */}}
{{- define "time-machine.nodeVariables" -}}
- { name: TIMEMACHINE_CONFIG, value: /etc/time-machine/settings/settings.json }
{{- if not .Values.singleNode }}
- name: TIMEMACHINE_LISTEN__SILOADDRESS
  valueFrom: { fieldRef: { fieldPath: status.podIP } }
- name: TIMEMACHINE_SQL__CONNECTIONSTRING
  {{- include "time-machine.secretRef" .Values.sql | nindent 2 }}
{{- end }}
{{ include "time-machine.tmVariables" . }}
- name: TIME_MACHINE_KEY
  {{- include "time-machine.secretRef" .Values.apiKey | nindent 2 }}
- name: TIMEMACHINE_API__ADMINKEY
  {{- include "time-machine.secretRef" .Values.apiKey | nindent 2 }}
{{- if .Values.spread.replicasByZone }}
- name: TIMEMACHINE_NODE__ZONE
  valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
{{- end }}
{{- with .Values.env }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}

{{- define "time-machine.nodeMounts" -}}
- { name: data, mountPath: /data }
- { name: tmp, mountPath: /tmp }
- { name: settings, mountPath: /etc/time-machine/settings }
{{- range ternary (list "https") (list "tls" "https") (.Values.singleNode | default false) }}
{{- if (index $.Values .).secret }}
- { name: {{ . }}, mountPath: /etc/time-machine/{{ . }} }
{{- end }}
{{- end }}
{{- if .Values.encryptionKey.secret }}
- { name: encryption, mountPath: /etc/time-machine/encryption }
{{- end }}
{{- if and .Values.singleNode .Values.backup.claim }}
- { name: backups, mountPath: /backups }
{{- end }}
{{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}

{{/* The volume "data" is not among them. */}}
{{- define "time-machine.nodeVolumes" -}}
{{ include "time-machine.tmpVolume" . }}
- name: settings
  downwardAPI:
    items:
      - path: settings.json
        fieldRef: { fieldPath: "metadata.annotations['time-machine/settings']" }
{{- range $volume := ternary (list "https") (list "tls" "https") (.Values.singleNode | default false) }}
{{- with (index $.Values $volume).secret }}
- name: {{ $volume }}
  secret: { secretName: {{ quote . }} }
{{- end }}
{{- end }}
{{- with .Values.encryptionKey.secret }}
- name: encryption
  secret: { secretName: {{ quote . }}, items: [{ key: {{ quote $.Values.encryptionKey.key }}, path: key }] }
{{- end }}
{{- if and .Values.singleNode .Values.backup.claim }}
- name: backups
  persistentVolumeClaim: { claimName: {{ quote .Values.backup.claim }} }
{{- end }}
{{- with .Values.extraVolumes }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}
