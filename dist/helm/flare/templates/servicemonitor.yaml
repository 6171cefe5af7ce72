{{- if .Values.serviceMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "flare.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flare.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # The alert rules and the dashboard expect the job name "flare", which is the value of this label.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "flare.selector" . | nindent 6 }}
      app.kubernetes.io/component: headless
  endpoints:
    - port: admin
      path: /metrics
      interval: {{ quote .Values.serviceMonitor.interval }}
      authorization:
        credentials: {name: {{ include "flare.authSecret" . | quote }}, key: admin-token}
      relabelings:
        # The default instance label is the pod's address, which changes at every restart.
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance, action: replace}
{{- end }}
