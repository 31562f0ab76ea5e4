{{/* Short enough for the suffixes of services, pods and the StatefulSet's revision label. */}}
{{- define "pyralog.name" -}}
{{- $name := ternary .Release.Name (printf "%s-pyralog" .Release.Name) (contains "pyralog" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,50}$" $name) -}}
{{- fail "the release name must begin with a letter, and have at most 43 letters, digits and hyphens" -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* A member's DNS name is its pod's name, a dot, and this. */}}
{{- define "pyralog.domain" -}}
{{ include "pyralog.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "pyralog.serviceHost" -}}
{{ include "pyralog.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "pyralog.secret" -}}
{{ .Values.existingSecret | default (include "pyralog.name" .) }}
{{- end }}

{{- define "pyralog.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "pyralog.name" .)) }}
{{- end }}

{{- define "pyralog.selector" -}}
app.kubernetes.io/name: pyralog
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "pyralog.labels" -}}
{{ include "pyralog.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "pyralog.variable" -}}
PYRALOG_{{ regexReplaceAll "[.-]" . "_" | upper }}
{{- end }}

{{/* Helm reads every number as a float, and would print a large one with an exponent. */}}
{{- define "pyralog.text" -}}
{{- if kindIs "float64" . }}{{ int64 . }}{{ else if kindIs "slice" . }}{{ join "," . }}{{ else }}{{ . }}{{ end -}}
{{- end }}

{{/* Settings are variables, so that commands under `kubectl exec` see them too. */}}
{{- define "pyralog.settings" -}}
{{- $any := ternary "tcp://[::]" "tcp://0.0.0.0" .Values.ipv6 }}
{{- $host := printf "$(POD_NAME).%s" (include "pyralog.domain" .) }}
{{- $fixed := dict
  "home" "/var/lib/pyralog"
  "mode" .Values.mode
  "bootstrap.file" "/run/pyralog/members/members.toml"
  "bootstrap.address" $host
  "bootstrap.secret_file" "/run/pyralog/secret/bootstrap-secret"
  "bootstrap.root_password_file" "/run/pyralog/secret/root-password"
  "cluster.laddr" (printf "%s:2379" $any)
  "cluster.peer_laddr" (printf "%s:2380" $any)
  "cluster.cert_file" "/run/pyralog/tls/tls.crt"
  "cluster.key_file" "/run/pyralog/tls/tls.key"
  "instrumentation.prometheus_listen_addr" (printf "%s:26660" $any) }}
{{- $defaults := dict
  "moniker" "$(POD_NAME)"
  "cluster.token" "standalone"
  "federation.name" .Release.Name }}
{{- if .Values.tls.requireClientCertificate }}
{{- $_ := set $fixed "cluster.client_ca_file" "/run/pyralog/tls/ca.crt" }}
{{- end }}
{{- if .Values.postgres }}
{{- $_ := set $fixed "sql.access" "on" }}
{{- $_ := set $fixed "sql.postgres_laddr" (printf "%s:5432" $any) }}
{{- end }}
{{- if ne .Values.mode "single" }}
{{- $_ := set $fixed "federation.laddr" (printf "%s:26659" $any) }}
{{- $_ := set $defaults "federation.external_address" (printf "%s:26659" $host) }}
{{- end }}
{{- if eq .Values.mode "network" }}
{{- $fixed = merge $fixed (dict
  "bootstrap.genesis_file" "/run/pyralog/genesis/genesis.json"
  "bootstrap.validator_key_file" "/run/pyralog/keys/priv_validator_key.json"
  "bootstrap.agent_key_file" "/run/pyralog/keys/agent_key.json"
  "bootstrap.sign_from_height" (include "pyralog.text" .Values.chain.signFromHeight)
  "p2p.laddr" (printf "%s:26656" $any)
  "rpc.laddr" (printf "%s:26657" $any)) }}
{{- $_ := set $defaults "p2p.external_address" (printf "%s:26656" $host) }}
{{- if .Values.chain.encryptedKeys }}
{{- $_ := set $fixed "key_password_file" "/run/pyralog/keys/key-password" }}
{{- end }}
{{- end }}
{{- range $section, $values := .Values.settings }}
{{- range $name, $value := ternary $values (dict "" $values) (kindIs "map" $values) }}
{{- $key := printf "%s.%s" $section $name | trimSuffix "." }}
{{- if hasKey $fixed $key }}{{ fail (printf "the chart sets %s itself; remove it from settings" $key) }}{{ end }}
{{- $_ := set $defaults $key $value }}
{{- end }}
{{- end }}
{{- range $key, $value := mergeOverwrite $defaults $fixed }}
- name: {{ include "pyralog.variable" $key }}
  value: {{ include "pyralog.text" $value | quote }}
{{- end }}
{{- end }}

{{/* Refuses the combinations that values.schema.json cannot explain. */}}
{{- define "pyralog.check" -}}
{{- $pods := add .Values.members .Values.retiring }}
{{- if gt $pods 5 }}{{ fail "members and retiring are more than 5 pods" }}{{ end }}
{{- range .Values.stopped }}
{{- if ge (int64 .) $pods }}{{ fail (printf "stopped names pod %d, which does not exist" (int64 .)) }}{{ end }}
{{- end }}
{{- with .Values.chain }}
{{- if ne $.Values.mode "network" }}
{{- if or .genesis .keysSecret .encryptedKeys (int64 .signFromHeight) }}{{ fail "chain needs mode=network" }}{{ end }}
{{- else if not (and .genesis .keysSecret) }}
{{- fail "mode=network needs chain.genesis and chain.keysSecret" }}
{{- end }}
{{- end }}
{{- with .Values.tls }}
{{- if and .requireClientCertificate (not .existingSecret) }}
{{- fail "tls.requireClientCertificate needs tls.existingSecret, from a CA that can sign your clients' certificates" }}
{{- end }}
{{- if and .extraNames .existingSecret }}{{ fail "tls.extraNames is for a generated certificate; put the names into your own" }}{{ end }}
{{- end }}
{{- end }}
