{{- /* Checks that values.schema.json cannot express, or cannot explain. This template renders nothing. */ -}}
{{- $name := include "flare.name" . -}}
{{- $replicas := int .Values.replicas -}}
{{- $auth := .Values.auth -}}

{{- if not .Values.image.repository -}}
{{- fail "image.repository is not set. Build Flare's image, push it to your registry, and set image.repository." -}}
{{- else if regexMatch ":[^/]*$" .Values.image.repository -}}
{{- fail "image.repository must not contain a tag. Set the tag in image.tag." -}}
{{- end -}}
{{- if eq $replicas 2 -}}
{{- fail "replicas=2 is not allowed, because two pods cannot tolerate the loss of either. Use 1, or 3 and more." -}}
{{- end -}}

{{- if $auth.existingSecret -}}
{{- if or $auth.rootAccessKey $auth.rootSecretKey $auth.adminToken $auth.clusterSecret -}}
{{- fail "auth.existingSecret is set together with other values of auth, which would be ignored. Remove one of them." -}}
{{- end -}}
{{- else -}}
{{- if not (and $auth.rootAccessKey $auth.rootSecretKey $auth.adminToken) -}}
{{- fail "Credentials are missing. Set auth.existingSecret, or auth.rootAccessKey, auth.rootSecretKey and auth.adminToken." -}}
{{- end -}}
{{- if or (lt (len $auth.rootSecretKey) 8) (gt (len $auth.rootSecretKey) 128) -}}
{{- fail "auth.rootSecretKey must be 8 to 128 bytes long." -}}
{{- end -}}
{{- if and (gt $replicas 1) (lt (len $auth.clusterSecret) 32) -}}
{{- fail "A cluster needs auth.clusterSecret with at least 32 characters. Create one with 'openssl rand -hex 32'." -}}
{{- end -}}
{{- end -}}

{{- if and (or .Values.ingress.enabled .Values.httpRoute.enabled .Values.hosts.bucketSubdomains) (not .Values.hosts.s3) -}}
{{- fail "hosts.s3 is not set. Set it to the public host name of the S3 endpoint, such as s3.example.com." -}}
{{- end -}}
{{- if and .Values.hosts.console (eq .Values.hosts.console .Values.hosts.s3) -}}
{{- fail "hosts.console equals hosts.s3, so the console would hide a bucket named console. Use a separate host name." -}}
{{- end -}}
{{- with .Values.hosts.websites -}}
{{- $s3 := $.Values.hosts.s3 -}}
{{- if or (hasSuffix (printf ".%s" .) $s3) (and $.Values.hosts.bucketSubdomains (hasSuffix (printf ".%s" $s3) (printf ".%s" .))) -}}
{{- fail "hosts.websites overlaps with hosts.s3. Use separate domains, such as web.example.com and s3.example.com." -}}
{{- end -}}
{{- end -}}
{{- if and (eq .Values.service.type "ClusterIP") (or .Values.service.nodePort .Values.service.externalTrafficPolicy) -}}
{{- fail "service.nodePort and service.externalTrafficPolicy need the service.type NodePort or LoadBalancer." -}}
{{- end -}}
{{- if and (eq .Values.service.type "NodePort") (not .Values.service.externalTrafficPolicy) -}}
{{- fail "NodePort needs service.externalTrafficPolicy. With Local, only the nodes that run Flare respond. With Cluster, all nodes respond, but aws:SourceIp and the audit log see a node's address instead of the client's." -}}
{{- end -}}
{{- if and .Values.httpRoute.enabled (not .Values.httpRoute.parentRefs) -}}
{{- fail "httpRoute.parentRefs is empty. Name your Gateway, as in [{name: public}]." -}}
{{- end -}}

{{- range $line := include "flare.settings" . | splitList "\n" -}}
{{- $key := splitList " = " $line | first | replace "\"" "" -}}
{{- $isSecret := regexMatch "(?i)(secret|secret-key|token|password|authorization|credentials?)$" $key -}}
{{- $hasSecretUrl := regexMatch "(?i)://([^/\"]*@|[^\"]*\\?[^\"]*(token|key|secret|password|sig|signature)=)" $line -}}
{{- if regexMatch "^(peers|advertise|disks|data-dir|bind|(http|admin)\\.port|declare\\.file)$" $key -}}
{{- fail (printf "settings.%s is not allowed, because the chart sets it. Remove it from settings." $key) -}}
{{- else if regexMatch "^(s3\\.root-(access|secret)-key|admin\\.token|cluster-secret)(-file)?$" $key -}}
{{- fail (printf "settings.%s is not allowed, because settings are stored in a ConfigMap. Use the values of auth." $key) -}}
{{- else if or $hasSecretUrl (and $isSecret (not (regexMatch " = (null|\"\"|true|false)$" $line))) -}}
{{- $remedy := ternary "Use clientSecretRef in oidc.providers" "Set its environment variable from a Secret with extraEnv or envFrom" (hasSuffix "client-secret" $key) -}}
{{- fail (printf "settings.%s contains a secret, but settings are stored in a ConfigMap. %s." $key $remedy) -}}
{{- end -}}
{{- end -}}

{{- /* A required value can also come from settings or extraEnv. */ -}}
{{- $overrides := printf "%s\n%s" (include "flare.settings" .) (toJson .Values.extraEnv) -}}
{{- if and (or .Values.ingress.enabled .Values.httpRoute.enabled) (not .Values.trustedProxies) (not (regexMatch "(?i)trusted.proxies" $overrides)) -}}
{{- fail "trustedProxies is empty, so Flare would see neither the addresses of clients nor whether they use HTTPS. List the addresses of the proxy's pods, as in trustedProxies: [10.244.0.0/16]." -}}
{{- end -}}
{{- range $providerName, $provider := .Values.oidc.providers -}}
{{- if not (regexMatch (printf "(?i)oidc[._](%s[._])?(groups|policy.claim|client.id|audience)\\b" $providerName) $overrides) -}}
{{- if not (or (get $provider "client-id") $provider.audience) -}}
{{- fail (printf "oidc.providers.%s needs client-id for logins to the console, or audience for tokens of workloads." $providerName) -}}
{{- else if and (get $provider "client-id") (not (or $provider.groups (get $provider "policy-claim"))) -}}
{{- fail (printf "oidc.providers.%s needs groups, such as [storage-admins=admins], or policy-claim. Otherwise, nobody could log in." $providerName) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- range $targetName, $target := .Values.targets -}}
{{- range $option, $value := $target -}}
{{- if or (has $option (list "auth-token" "password" "secret-key" "session-token")) (hasSuffix "-file" $option) (regexMatch "://[^/]*@" (toString $value)) -}}
{{- fail (printf "targets.%s.%s must come from a Secret. Use secretRefs: {%s: {name: SECRET, key: KEY}}." $targetName $option (trimSuffix "-file" $option)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range $bucketName, $bucket := .Values.buckets -}}
{{- $bucket = $bucket | default dict -}}
{{- if and (get $bucket "object-lock") (has (get $bucket "versioning" | toString) (list "false" "off")) -}}
{{- fail (printf "buckets.%s has object-lock, which needs versioning. Remove versioning or object-lock." $bucketName) -}}
{{- end -}}
{{- $on := list "true" "on" -}}
{{- if and (has (get $bucket "public" | toString) $on) (has (get $bucket "public-access-block" | toString) $on) -}}
{{- fail (printf "buckets.%s is public and also has public-access-block. Remove one of the two." $bucketName) -}}
{{- end -}}
{{- end -}}

{{- $attached := list -}}
{{- range .Values.users }}{{ $attached = concat $attached (get . "attached-policies" | default list) }}{{ end -}}
{{- range .Values.groups }}{{ $attached = concat $attached (get (. | default dict) "policies" | default list) }}{{ end -}}
{{- range $policy := $attached -}}
{{- if and (hasKey $.Values.policies $policy) (not (hasKey $.Values.namedPolicies $policy)) -}}
{{- fail (printf "The policy %s is attached to a user or a group, so define it in namedPolicies instead of policies." $policy) -}}
{{- end -}}
{{- end -}}

{{- $known := concat (keys .Values.policies) (list "readonly" "writeonly" "readwrite" "owner" "admin" "own-keys") -}}
{{- range $userName, $user := .Values.users -}}
{{- range $policy := get $user "policies" | default list -}}
{{- if not (has $policy $known) -}}
{{- fail (printf "users.%s names the unknown policy %s. Use one of: %s." $userName $policy (sortAlpha $known | join ", ")) -}}
{{- end -}}
{{- end -}}
{{- $limits := concat $known (keys ($.Values.namedPolicies | default dict)) (list "none") -}}
{{- range $key := get $user "keys" | default list -}}
{{- if and (kindIs "string" $key.limit) (not (hasPrefix "{" (trim $key.limit))) (not (has $key.limit $limits)) -}}
{{- fail (printf "A key of users.%s has the unknown limit %s. Use a policy document, or one of: %s." $userName $key.limit (sortAlpha $limits | join ", ")) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* The lookup only rejects changes, so the output is the same in tools that cannot look up resources. */ -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $running := int .spec.replicas -}}
{{- $wasCluster := eq (dig "metadata" "labels" "flare/topology" "" (first .spec.volumeClaimTemplates)) "cluster" -}}
{{- if and $wasCluster (eq $replicas 1) -}}
{{- fail (printf "replicas=1 is not allowed, because %s is a cluster. Set replicas=%d." $name (max $running 3)) -}}
{{- else if and (not $wasCluster) (gt $replicas 1) -}}
{{- fail (printf "%s is a single server and cannot become a cluster. Install a second release, and copy the objects." $name) -}}
{{- else if lt $replicas $running -}}
{{- fail (printf "replicas=%d would stop pods that may hold data, because %s has %d. See 'Remove a pod' in the chart's README." $replicas $name $running) -}}
{{- end -}}
{{- else -}}
{{- /* The claims outlive the StatefulSet, so a new installation must fit the store that is on them. */ -}}
{{- with lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "disk1-%s-0" $name) -}}
{{- $topology := dig "metadata" "labels" "flare/topology" "" . -}}
{{- if and $topology (ne $topology (ternary "cluster" "single" (gt $replicas 1))) -}}
{{- fail (printf "The claim %s belongs to an earlier installation with the topology '%s', so replicas=%d is not allowed. Use the earlier values, or another release name." .metadata.name $topology $replicas) -}}
{{- end -}}
{{- end -}}
{{- range $claim := list (printf "disk1-%s-%d" $name $replicas) (printf "disk%d-%s-0" (add1 .Values.persistence.disks) $name) -}}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim -}}
{{- fail (printf "The claim %s of an earlier installation may hold data, but no pod would use it. Use the earlier replicas and persistence.disks, or another release name." $claim) -}}
{{- end -}}
{{- end -}}
{{- end -}}
