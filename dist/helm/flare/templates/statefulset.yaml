{{- $name := include "flare.name" . -}}
{{- $cluster := include "flare.isCluster" . -}}
{{- $disks := untilStep 1 (int (add1 .Values.persistence.disks)) 1 -}}
{{- $declaredSecrets := include "flare.declaredSecrets" . | fromJson -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flare.labels" . | nindent 4 }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ $name }}-headless
  # No pod becomes ready until the others have started.
  podManagementPolicy: Parallel
  {{- if $cluster }}
  minReadySeconds: 15
  {{- end }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      {{- include "flare.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "flare.selector" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        # Covers only what Flare reads once. It reloads the declaration and the cluster secret.
        checksum/settings: {{ list .Values.settings (omit .Values.auth "clusterSecret") | toJson | sha256sum | quote }}
        {{- with include "flare.oidcSettings" . }}
        checksum/oidc: {{ sha256sum . | quote }}
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      enableServiceLinks: false
      {{- with include "flare.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "topologySpreadConstraints" "priorityClassName" }}
      {{- with get $.Values $field }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      {{- if or $cluster .Values.nodeAffinity }}
      affinity:
        {{- with .Values.nodeAffinity }}
        nodeAffinity:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- if $cluster }}
        {{- $selector := dict "matchLabels" (include "flare.selector" . | fromYaml) }}
        {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector }}
        podAntiAffinity:
          {{- if eq .Values.podAntiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            {{- list $term | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- list (dict "weight" 100 "podAffinityTerm" $term) | toYaml | nindent 12 }}
          {{- end }}
        {{- end }}
      {{- end }}
      containers:
        - name: flare
          image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [server, -Dconfig.file=/etc/flare/config/flare.conf]
          env:
            - name: FLARE_DISKS
              value: {{ range $disks }}{{ if gt . 1 }},{{ end }}/mnt/flare/disk{{ . }}{{ end }}
            - name: FLARE_DECLARE_FILE
              value: /etc/flare/config/declaration.json
            - name: FLARE_ROOT_ACCESS_KEY
              valueFrom:
                secretKeyRef: {name: {{ include "flare.authSecret" . | quote }}, key: root-access-key}
            - name: FLARE_ROOT_SECRET_KEY_FILE
              value: /etc/flare/auth/root-secret-key
            - name: FLARE_ADMIN_TOKEN
              valueFrom:
                secretKeyRef: {name: {{ include "flare.authSecret" . | quote }}, key: admin-token}
            {{- if $cluster }}
            - name: FLARE_PEERS
              value: "{{ $name }}-{0...{{ sub .Values.replicas 1 }}}.{{ $name }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}"
            {{- /* Kubernetes mounts every claim before the container starts, and claims may share a file system. */}}
            - name: FLARE_REQUIRE_MOUNTS
              value: "false"
            - name: FLARE_CLUSTER_SECRET_FILE
              value: /etc/flare/auth/cluster-secret
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            - name: FLARE_TLS_CERTIFICATE
              value: /etc/flare/tls/tls.crt
            - name: FLARE_TLS_KEY
              value: /etc/flare/tls/tls.key
            {{- end }}
            {{- with include "flare.publicUrl" . }}
            - name: FLARE_PUBLIC_URL
              value: {{ quote . }}
            {{- end }}
            {{- if .Values.hosts.bucketSubdomains }}
            - name: FLARE_DOMAIN
              value: {{ quote .Values.hosts.s3 }}
            {{- end }}
            {{- with .Values.hosts.websites }}
            - name: FLARE_WEBSITE_DOMAIN
              value: {{ quote . }}
            {{- end }}
            {{- with .Values.trustedProxies }}
            - name: FLARE_TRUSTED_PROXIES
              value: {{ join "," . | quote }}
            {{- end }}
            {{- if .Values.extraEnv }}
            {{- include "flare.extraEnv" . | nindent 12 }}
            {{- end }}
          {{- with .Values.envFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - {name: s3, containerPort: 8000}
            - {name: admin, containerPort: 8001}
          # Restarting a pod does not help if the other pods are down, so these two probes need no majority.
          startupProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/serving, port: admin}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            # Keeps serving until the proxies have removed the pod.
            preStop:
              sleep: {seconds: 5}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          # No mount uses subPath, because Kubernetes would not update its files.
          volumeMounts:
            {{- range $disks }}
            - {name: disk{{ . }}, mountPath: /mnt/flare/disk{{ . }}}
            {{- end }}
            - {name: data-dir, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/flare/config, readOnly: true}
            - {name: auth, mountPath: /etc/flare/auth, readOnly: true}
            {{- if $declaredSecrets }}
            - {name: keys, mountPath: /etc/flare/keys, readOnly: true}
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            - {name: tls, mountPath: /etc/flare/tls, readOnly: true}
            {{- end }}
            {{- if .Values.encryption.existingSecret }}
            - {name: encryption, mountPath: /etc/flare/encryption, readOnly: true}
            {{- end }}
            {{- if include "flare.oidcSources" . }}
            - {name: oidc, mountPath: /etc/flare/oidc, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      # The mode 288 is 0440 in octal.
      volumes:
        # The data directory holds no data. If it outlived the disks of a pod, the pod would wait for them to return.
        - name: data-dir
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: config
          configMap:
            name: {{ $name }}
        - name: auth
          secret:
            secretName: {{ include "flare.authSecret" . | quote }}
            defaultMode: 288
            items:
              - {key: root-secret-key, path: root-secret-key}
              {{- if $cluster }}
              - {key: cluster-secret, path: cluster-secret}
              {{- end }}
        {{- if $declaredSecrets }}
        - name: keys
          projected:
            defaultMode: 288
            sources:
              {{- range $secret, $keys := $declaredSecrets }}
              - secret:
                  name: {{ quote $secret }}
                  items:
                    {{- range $key, $_ := $keys }}
                    - {key: {{ quote $key }}, path: {{ printf "%s/%s" $secret $key | quote }}}
                    {{- end }}
              {{- end }}
        {{- end }}
        {{- with .Values.tls.existingSecret }}
        - name: tls
          secret:
            secretName: {{ quote . }}
            defaultMode: 288
        {{- end }}
        {{- with .Values.encryption.existingSecret }}
        - name: encryption
          secret:
            secretName: {{ quote . }}
            defaultMode: 288
            items:
              - {key: encryption-key, path: encryption-key}
        {{- end }}
        {{- with include "flare.oidcSources" . }}
        - name: oidc
          projected:
            defaultMode: 288
            sources: {{ . }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    {{- range $disks }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: disk{{ . }}
        labels:
          {{- include "flare.selector" $ | nindent 10 }}
          # Claim templates cannot change, so this label makes Kubernetes reject a switch between the two topologies.
          flare/topology: {{ if $cluster }}cluster{{ else }}single{{ end }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.persistence.storageClass }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote $.Values.persistence.size }}
    {{- end }}
