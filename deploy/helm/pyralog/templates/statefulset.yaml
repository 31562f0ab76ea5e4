{{- $name := include "pyralog.name" . }}
{{- $hasChain := eq .Values.mode "network" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "pyralog.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-members
  replicas: {{ add .Values.members .Values.retiring }}
  # No member is ready without a majority, so none may wait for another to be created.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "pyralog.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "pyralog.labels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      # A service named pyralog would add PYRALOG_PORT, which the node refuses as an unknown setting.
      enableServiceLinks: false
      automountServiceAccountToken: false
      {{- range $key := list "serviceAccountName" "priorityClassName" "imagePullSecrets" "nodeSelector" "tolerations" }}
      {{- with get $.Values $key }}
      {{ $key }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        # The image's user, node.
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        # Otherwise every mount would make the home's keys group-readable.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          {{- $selector := dict "matchLabels" (include "pyralog.selector" . | fromYaml) }}
          {{- $machine := dict "labelSelector" $selector "topologyKey" "kubernetes.io/hostname" }}
          {{- $zone := dict "labelSelector" $selector "topologyKey" "topology.kubernetes.io/zone" }}
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {{ toJson $machine }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 50, podAffinityTerm: {{ toJson $zone }} }
            {{- if eq .Values.antiAffinity "preferred" }}
            - { weight: 100, podAffinityTerm: {{ toJson $machine }} }
            {{- end }}
      containers:
        - name: pyralogd
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [pyralogd, start]
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            {{- include "pyralog.settings" . | trim | nindent 12 }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.envFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - { name: data, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
            - { name: bootstrap, containerPort: 2381 }
            - { name: metrics, containerPort: 26660 }
            {{- if .Values.postgres }}
            - { name: postgres, containerPort: 5432 }
            {{- end }}
            {{- if ne .Values.mode "single" }}
            - { name: federation, containerPort: 26659 }
            {{- end }}
            {{- if $hasChain }}
            - { name: failover, containerPort: 2382 }
            - { name: p2p, containerPort: 26656 }
            - { name: rpc, containerPort: 26657 }
            {{- end }}
          # /livez answers before any data is opened, and depends on no other member.
          startupProbe:
            httpGet: { path: /livez, port: bootstrap }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /livez, port: bootstrap }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 30
          readinessProbe:
            httpGet: { path: /readyz, port: bootstrap }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: home, mountPath: /var/lib/pyralog }
            - { name: tmp, mountPath: /tmp }
            - { name: members, mountPath: /run/pyralog/members, readOnly: true }
            - { name: secret, mountPath: /run/pyralog/secret, readOnly: true }
            - { name: tls, mountPath: /run/pyralog/tls, readOnly: true }
            {{- if $hasChain }}
            - { name: genesis, mountPath: /run/pyralog/genesis, readOnly: true }
            - { name: keys, mountPath: /run/pyralog/keys, readOnly: true }
            {{- end }}
            {{- with .Values.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: {} }
        - { name: members, configMap: { name: {{ $name }} } }
        # 288 is the mode 0440.
        - { name: secret, secret: { secretName: {{ include "pyralog.secret" . | quote }}, defaultMode: 288 } }
        - { name: tls, secret: { secretName: {{ include "pyralog.tlsSecret" . | quote }}, defaultMode: 288 } }
        {{- if $hasChain }}
        - {{ merge (dict "name" "genesis") .Values.chain.genesis | toJson }}
        - { name: keys, secret: { secretName: {{ .Values.chain.keysSecret | quote }}, defaultMode: 288 } }
        {{- end }}
        {{- with .Values.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: home
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.storage.size | quote }} }
