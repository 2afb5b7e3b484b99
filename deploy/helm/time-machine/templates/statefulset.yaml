{{- $name := include "time-machine.name" . }}
{{- $scheme := include "time-machine.scheme" . | upper }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "time-machine.nodeLabels" . | nindent 4 }}
  {{- if not (include "time-machine.hasScaleHook" .) }}
  # For the policy in scale-guard.yaml.
  annotations: { time-machine/no-scale-hook: "true" }
  {{- end }}
spec:
  replicas: {{ include "time-machine.replicas" . }}
  {{- /* Kubernetes lets no tool change this field, so a single node cannot become a cluster, or the reverse. */}}
  serviceName: {{ $name }}{{ if not .Values.singleNode }}-nodes{{ end }}
  # No node is ready before a majority runs, so pods that start in order would wait for ever.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels: {{- include "time-machine.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "time-machine.nodeLabels" . | nindent 8 }}
      annotations:
        {{- /* The cluster autoscaler would otherwise never move a pod that has an emptyDir. */}}
        {{- $defaults := dict "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes" "tmp" }}
        {{- mustMergeOverwrite $defaults (.Values.podAnnotations | default dict) | toYaml | nindent 8 }}
        # A ConfigMap would also change under the old pods, which could then not restart during an upgrade.
        time-machine/settings: | {{- include "time-machine.settings" . | nindent 10 }}
    spec:
      {{- include "time-machine.pod" . | nindent 6 }}
      priorityClassName: {{ quote .Values.priorityClassName }}
      terminationGracePeriodSeconds: 70
      # 'kubectl exec POD -- tm' asks this node, ready or not, under the name in the certificate.
      hostAliases:
        - { ip: 127.0.0.1, hostnames: [{{ include "time-machine.host" . }}] }
      affinity:
        podAntiAffinity:
          {{- $selector := dict "matchLabels" (include "time-machine.nodeLabels" . | fromYaml) }}
          {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector }}
          {{- if eq .Values.spread.hosts "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: {{ toJson $term }} }]
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          {{- if eq .Values.spread.zones "required" }}
          whenUnsatisfiable: DoNotSchedule
          {{- with .Values.spread.zonesMin }}
          minDomains: {{ . }}
          {{- end }}
          {{- else }}
          whenUnsatisfiable: ScheduleAnyway
          {{- end }}
          labelSelector: {{ toJson $selector }}
      containers:
        - name: node
          {{- include "time-machine.container" . | nindent 10 }}
          resources: {{ toJson .Values.resources }}
          ports:
            - { name: rest, containerPort: 8001 }
            {{- if not .Values.singleNode }}
            - { name: silo, containerPort: 11111 }
            - { name: link, containerPort: 12111 }
            - { name: gateway, containerPort: 30001 }
            {{- end }}
          env:
            - name: TIMEMACHINE_NODE__NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            {{- include "time-machine.nodeVariables" . | nindent 12 }}
          startupProbe:
            httpGet: { path: /livez, port: rest, scheme: {{ $scheme }} }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /livez, port: rest, scheme: {{ $scheme }} }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 9
          readinessProbe:
            httpGet: { path: /readyz, port: rest, scheme: {{ $scheme }} }
            periodSeconds: 2
            timeoutSeconds: 3
          lifecycle:
            # The service keeps sending requests to a deleted pod for a moment.
            preStop: { sleep: { seconds: 5 } }
          volumeMounts:
            {{- include "time-machine.nodeMounts" . | nindent 12 }}
      volumes:
        {{- include "time-machine.nodeVolumes" . | nindent 8 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ .Values.storage.size }} } }
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
