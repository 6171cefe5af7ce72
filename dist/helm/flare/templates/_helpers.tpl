{{/* The name of the StatefulSet. Kubernetes appends a revision hash in a label, which leaves 52 characters. */}}
{{- define "flare.name" -}}
{{- $default := ternary .Release.Name (printf "%s-flare" .Release.Name) (contains "flare" .Release.Name) -}}
{{- .Values.fullnameOverride | default $default | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{/* These labels are also used in fields that cannot change, so they contain no version. */}}
{{- define "flare.selector" -}}
app.kubernetes.io/name: flare
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "flare.labels" -}}
{{ include "flare.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{/* Returns "true" for a cluster, and an empty string for a single server. */}}
{{- define "flare.isCluster" -}}
{{- if gt (int .Values.replicas) 1 }}true{{ end -}}
{{- end -}}

{{- define "flare.authSecret" -}}
{{- .Values.auth.existingSecret | default (printf "%s-auth" (include "flare.name" .)) -}}
{{- end -}}

{{- define "flare.publicUrl" -}}
{{- if .Values.publicUrl -}}
{{- .Values.publicUrl -}}
{{- else if .Values.hosts.s3 -}}
{{- ternary "http" "https" (and .Values.ingress.enabled (not .Values.ingress.tlsSecret)) }}://{{ .Values.hosts.s3 -}}
{{- end -}}
{{- end -}}

{{/* The public host names of the S3 endpoint and its websites, as a JSON array. */}}
{{- define "flare.s3Hosts" -}}
{{- $hosts := list .Values.hosts.s3 -}}
{{- if .Values.hosts.bucketSubdomains -}}
{{- $hosts = append $hosts (printf "*.%s" .Values.hosts.s3) -}}
{{- end -}}
{{- with .Values.hosts.websites -}}
{{- $hosts = append $hosts (printf "*.%s" .) -}}
{{- end -}}
{{- toJson $hosts -}}
{{- end -}}

{{/* The name of the pods' service account, or an empty string for the namespace's default. */}}
{{- define "flare.serviceAccount" -}}
{{- with .Values.serviceAccount -}}
{{- if .name }}{{ .name }}{{ else if .create }}{{ include "flare.name" $ }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* The list extraEnv. FLARE_JAVA_OPTS would replace the image's options, so they are put in front of its value. */}}
{{- define "flare.extraEnv" -}}
{{- $variables := deepCopy .Values.extraEnv -}}
{{- range $variables -}}
{{- if and (eq .name "FLARE_JAVA_OPTS") (not .valueFrom) -}}
{{- $_ := set . "value" (printf "-XX:MaxRAMPercentage=50 -XX:-UsePerfData %s" (.value | default "")) -}}
{{- end -}}
{{- end -}}
{{- toYaml $variables -}}
{{- end -}}

{{/* One line "KEY = VALUE" for each setting, whether its key has dots or is nested, as with --set. */}}
{{- define "flare.settingLines" -}}
{{- range $key, $value := .settings -}}
{{- $path := printf "%s%s" $.prefix $key -}}
{{- if kindIs "map" $value -}}
{{- include "flare.settingLines" (dict "prefix" (printf "%s." $path) "settings" $value) -}}
{{- else -}}
{{- printf "%s = %s\n" (trimPrefix "flare." $path) (toJson $value) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "flare.settings" -}}
{{- include "flare.settingLines" (dict "prefix" "" "settings" .Values.settings) | trim -}}
{{- end -}}

{{/* The declaration file. Each reference to a Secret becomes the path at which the Secret is mounted. */}}
{{- define "flare.declaration" -}}
{{- $users := deepCopy .Values.users -}}
{{- range $user := $users -}}
{{- range $key := get $user "keys" | default list -}}
{{- $_ := set $key "secret-key-file" (printf "/etc/flare/keys/%s/%s" $key.secretKeyRef.name $key.secretKeyRef.key) -}}
{{- $_ := unset $key "secretKeyRef" -}}
{{- end -}}
{{- end -}}
{{- $targets := deepCopy (.Values.targets | default dict) -}}
{{- range $target := $targets -}}
{{- range $option, $ref := get $target "secretRefs" | default dict -}}
{{- $_ := set $target (printf "%s-file" $option) (printf "/etc/flare/keys/%s/%s" $ref.name $ref.key) -}}
{{- end -}}
{{- $_ := unset $target "secretRefs" -}}
{{- end -}}
{{- $sections := dict "buckets" .Values.buckets "policies" .Values.policies "users" $users -}}
{{- /* Empty newer sections are omitted, because pods with an older version read the file during an upgrade. */ -}}
{{- with .Values.namedPolicies }}{{ $_ := set $sections "named-policies" . }}{{ end -}}
{{- with .Values.groups }}{{ $_ := set $sections "groups" . }}{{ end -}}
{{- with $targets }}{{ $_ := set $sections "targets" . }}{{ end -}}
{{- toPrettyJson $sections -}}
{{- end -}}

{{/* The Secrets that the users' keys and the targets refer to, as the JSON object {SECRET: {KEY: true}}. */}}
{{- define "flare.declaredSecrets" -}}
{{- $secrets := dict -}}
{{- range $user := .Values.users -}}
{{- range $key := get $user "keys" | default list -}}
{{- $keys := get $secrets $key.secretKeyRef.name | default dict -}}
{{- $_ := set $secrets $key.secretKeyRef.name (set $keys $key.secretKeyRef.key true) -}}
{{- end -}}
{{- end -}}
{{- range $target := .Values.targets -}}
{{- range $ref := get $target "secretRefs" | default dict -}}
{{- $_ := set $secrets $ref.name (set (get $secrets $ref.name | default dict) $ref.key true) -}}
{{- end -}}
{{- end -}}
{{- toJson $secrets -}}
{{- end -}}
