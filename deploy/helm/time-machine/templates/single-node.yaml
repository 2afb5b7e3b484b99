{{- /* Refuses values that a single node cannot honour. It renders no object. */}}
{{- if .Values.singleNode }}
  {{- if not (has (int .Values.replicas) (list 1 3)) }}
    {{- fail "With singleNode, the release has one pod. Remove replicas." }}
  {{- end }}
  {{- if not (has .Values.backup.schedule (list "" "17 2 * * *")) }}
    {{- fail "A single node does not follow backup.schedule. Set settings.Backup.IntervalMinutes instead." }}
  {{- end }}
{{- end }}
{{- /* 'helm template' finds nothing here. Then Kubernetes refuses the change, because it alters serviceName. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "time-machine.name" .) }}
  {{- if ne ($.Values.singleNode | default false) (eq .spec.serviceName .metadata.name) }}
    {{- fail "An installed release cannot change singleNode. Install another release, and restore a backup into it." }}
  {{- end }}
{{- end }}
