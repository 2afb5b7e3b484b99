{{/* The settings file of the nodes. */}}
{{- define "time-machine.settings" }}
{{- $settings := dict "Sql" (dict "Provider" "postgresql") }}
{{- if .Values.singleNode }}
  {{- $settings = include "time-machine.singleNodeSettings" . | fromYaml }}
{{- else if .Values.tls.secret }}
  {{- $_ := set $settings "Tls" (dict
    "CertificateFile" "/etc/time-machine/tls/tls.crt"
    "KeyFile" "/etc/time-machine/tls/tls.key"
    "AuthorityFile" "/etc/time-machine/tls/ca.crt") }}
{{- else if not (dig "Tls" "AllowPlain" false .Values.settings) }}
  {{- fail "Set tls.secret, or settings.Tls.AllowPlain=true if nobody else can reach the network of the pods." }}
{{- end }}
{{- if .Values.https.secret }}
  {{- $_ := set $settings "Api" (dict
    "CertificateFile" "/etc/time-machine/https/tls.crt"
    "KeyFile" "/etc/time-machine/https/tls.key") }}
{{- end }}
{{- if .Values.encryptionKey.secret }}
  {{- $_ := set $settings "Encryption" (dict "KeyFile" "/etc/time-machine/encryption/key") }}
{{- end }}
{{- if not .Values.singleNode }}
  {{- $_ := set $settings "Node" (dict "ExpectedNodes" (min .Values.replicas 3)) }}
{{- end }}
{{- /* "::" is IPv4 and IPv6. */}}
{{- $_ := set $settings "Listen" (dict "Address" "::") }}
{{- dict "TimeMachine" (mustMergeOverwrite $settings (deepCopy .Values.settings)) | toPrettyJson }}
{{- end }}

{{/* By default, a node uses SQLite, and opens only its REST port to other machines. */}}
{{- define "time-machine.singleNodeSettings" }}
Node: { Replicas: 1 }
# A second pod would have its own jobs behind the same service. It refuses to start, because it is not named here.
Nodes: { {{ include "time-machine.name" . }}-0: {} }
{{- if and .Values.backup.claim .Values.backup.schedule }}
Backup: { Directory: /backups, Keep: {{ int .Values.backup.keep }} }
{{- end }}
{{- end }}
