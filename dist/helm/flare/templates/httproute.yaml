{{- if .Values.httpRoute.enabled -}}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ include "flare.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flare.labels" . | nindent 4 }}
spec:
  parentRefs:
    {{- toYaml .Values.httpRoute.parentRefs | nindent 4 }}
  hostnames: {{ include "flare.s3Hosts" . }}
  rules:
    - backendRefs:
        - {name: {{ include "flare.name" . }}, port: {{ int .Values.service.port }}}
      # Disables the gateway's timeout, which would abort large transfers.
      timeouts: {request: 0s}
{{- if .Values.hosts.console }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ include "flare.name" . }}-console
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flare.labels" . | nindent 4 }}
spec:
  parentRefs:
    {{- toYaml .Values.httpRoute.parentRefs | nindent 4 }}
  hostnames: [{{ quote .Values.hosts.console }}]
  rules:
    # The rest of the admin port stays private.
    - matches:
        - path: {type: PathPrefix, value: /console/}
      backendRefs:
        - {name: {{ include "flare.name" . }}-admin, port: 8001}
      timeouts: {request: 0s}
{{- end }}
{{- end }}
