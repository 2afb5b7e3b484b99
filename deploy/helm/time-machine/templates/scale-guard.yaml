{{- if .Values.scaleGuard }}
{{- $name := include "time-machine.name" . }}
{{- $policy := printf "%s.%s.time-machine" $name .Release.Namespace }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
  labels: {{- include "time-machine.labels" . | nindent 4 }}
spec:
  matchConstraints:
    namespaceSelector:
      matchLabels: { kubernetes.io/metadata.name: {{ quote .Release.Namespace }} }
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ quote $name }}]
  variables:
    - { name: isScale, expression: "request.kind.kind == 'Scale'" }
    - { name: before, expression: "has(oldObject.spec.replicas) ? oldObject.spec.replicas : 0" }
    - { name: after, expression: "has(object.spec.replicas) ? object.spec.replicas : 0" }
    - { name: tool, expression: "has(request.options.fieldManager) ? string(request.options.fieldManager) : ''" }
    # These tools apply a hook like any other object, and do not wait for it.
    - name: skipsHook
      expression: >-
        variables.isScale || variables.tool.startsWith('kubectl') || variables.tool == 'kustomize-controller'
        || (has(object.metadata.annotations) && 'time-machine/no-scale-hook' in object.metadata.annotations)
  validations:
    # Stopping all nodes loses nothing, and neither does starting them again.
    - expression: "!variables.isScale || variables.after in [0, {{ include "time-machine.replicas" . }}]"
      message: >-
        {{- if .Values.singleNode }}
        only 0 and 1 are allowed, because the release has singleNode=true
        {{- else }}
        only 0 and {{ .Values.replicas }} are allowed, because nodes must hand over their replicas before they go.
        Set replicas in your values, and run:
        helm upgrade {{ .Release.Name }} CHART --namespace {{ .Release.Namespace }} -f VALUES --wait --timeout 1h
        {{- end }}
    - expression: >-
        variables.after == 0 || variables.after >= variables.before
        || !variables.skipsHook || variables.tool == 'decommissioned'
      message: >-
        nodes must hand over their replicas before they go. Use Helm or Argo CD with scaleHook=true. Or run
        'kubectl exec {{ $name }}-0 -- tm cluster scale {{ $name }} --to SIZE', and then repeat this change with
        'kubectl apply --field-manager decommissioned'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
  labels: {{- include "time-machine.labels" . | nindent 4 }}
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
{{- end }}
