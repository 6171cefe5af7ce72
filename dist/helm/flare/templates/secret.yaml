{{- if not .Values.auth.existingSecret -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "flare.name" . }}-auth
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flare.labels" . | nindent 4 }}
data:
  root-access-key: {{ b64enc .Values.auth.rootAccessKey | quote }}
  root-secret-key: {{ b64enc .Values.auth.rootSecretKey | quote }}
  admin-token: {{ b64enc .Values.auth.adminToken | quote }}
  {{- if include "flare.isCluster" . }}
  cluster-secret: {{ b64enc .Values.auth.clusterSecret | quote }}
  {{- end }}
{{- end }}
