{{- if .Values.prometheusRule.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "flare.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flare.labels" . | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- $logs := printf "kubectl logs --namespace %s {{ $labels.instance }}" .Release.Namespace }}
  {{- .Files.Get "files/alerts.yml" | replace "journalctl -u flare" $logs | fromYaml | toYaml | nindent 2 }}
{{- end }}
