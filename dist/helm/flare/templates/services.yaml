apiVersion: v1
kind: Service
metadata:
  name: {{ include "flare.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flare.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.externalTrafficPolicy | default (ternary "Local" "" (eq .Values.service.type "LoadBalancer")) }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  selector:
    {{- include "flare.selector" . | nindent 4 }}
  ports:
    - name: s3
      port: {{ int .Values.service.port }}
      targetPort: s3
      {{- with .Values.service.nodePort }}
      nodePort: {{ int . }}
      {{- end }}
      appProtocol: {{ if .Values.tls.existingSecret }}https{{ else }}http{{ end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "flare.name" . }}-admin
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flare.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "flare.selector" . | nindent 4 }}
  ports:
    - {name: admin, port: 8001, targetPort: admin}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "flare.name" . }}-headless
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flare.labels" . | nindent 4 }}
    app.kubernetes.io/component: headless
spec:
  clusterIP: None
  # The pods must find each other before they can become ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "flare.selector" . | nindent 4 }}
  ports:
    - {name: admin, port: 8001, targetPort: admin}
