{{- $name := include "pyralog.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-members
  labels:
    {{- include "pyralog.labels" . | nindent 4 }}
    app.kubernetes.io/component: members
spec:
  clusterIP: None
  # Members must find each other before any of them can be ready.
  publishNotReadyAddresses: true
  selector: {{- include "pyralog.selector" . | nindent 4 }}
  ports:
    - { name: data, port: 2379, targetPort: data }
    - { name: peer, port: 2380, targetPort: peer }
    - { name: bootstrap, port: 2381, targetPort: bootstrap }
    - { name: metrics, port: 26660, targetPort: metrics }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "pyralog.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "pyralog.selector" . | nindent 4 }}
  ports:
    - { name: data, port: 2379, targetPort: data }
    {{- if .Values.postgres }}
    - { name: postgres, port: 5432, targetPort: postgres }
    {{- end }}
{{- if eq .Values.mode "network" }}
---
# The chain's RPC has no TLS and no users, so it never follows service.type.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-rpc
  labels: {{- include "pyralog.labels" . | nindent 4 }}
spec:
  selector: {{- include "pyralog.selector" . | nindent 4 }}
  ports:
    - { name: rpc, port: 26657, targetPort: rpc }
{{- end }}
