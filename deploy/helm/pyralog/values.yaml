# See docs/guides/operators/kubernetes.md.

# 1, 3 or 5.
members: 3
# Further pods that keep running while they leave the cluster. Needed to shrink to one member.
retiring: 0
# Ordinals of pods whose node stays stopped, for commands such as `pyralogd restore`.
stopped: []
# Until this time, members that all have empty volumes found a new cluster: "2030-01-31T12:00:00Z".
# Empty is an hour after `helm install`. Always set it with `helm template`, Argo CD and the like.
foundUntil: ""

# single (a database), federated (it replicates with other clusters) or network (a validator).
mode: single

# Build it from deploy/docker/Dockerfile. The default tag is the chart's appVersion.
image:
  repository: pyralog
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# A Secret with `bootstrap-secret` (32 characters or more) and `root-password`. Empty generates one.
existingSecret: ""

tls:
  # A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it. Empty generates one.
  existingSecret: ""
  # Further DNS names for the generated certificate.
  extraNames: []
  # Clients need a certificate from ca.crt; its common name is their user. Needs existingSecret.
  requireClientCertificate: false

# Serves SQL to users, on the data port and to PostgreSQL's clients on port 5432.
postgres: false

# For the mode network.
chain:
  # A volume with genesis.json, and upgrades.json if there is one: {configMap: {name: genesis}}.
  genesis: {}
  # A Secret with priv_validator_key.json and agent_key.json.
  keysSecret: ""
  # Whether those keys are encrypted. The Secret then has `key-password` too.
  encryptedKeys: false
  # A new cluster signs from this height: 1 for a key that has never signed. 0 leaves signing off.
  signFromHeight: 0

# Any setting of docs/reference/configuration.md, by section. $(POD_NAME) is the pod's name.
#   log_level: debug
#   cluster: { quota_bytes: 8589934592 }
settings: {}
# Added to the container and the pod as they are, as for the credentials of a backup.
env: []
envFrom: []
volumes: []
volumeMounts: []

storage:
  size: 20Gi
  # Empty is the default class.
  className: ""
resources:
  requests: { cpu: "1", memory: 2Gi }

# required: one member per machine. preferred: members may share one, as on a test cluster.
antiAffinity: required
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
# Empty is the namespace's default account, without its token.
serviceAccountName: ""

service:
  type: ClusterIP
  annotations: {}
clusterDomain: cluster.local
# Listen on IPv6 as well as IPv4.
ipv6: false

# Both need the Prometheus Operator. The rules cover every release: enable them in one.
monitoring:
  serviceMonitor: false
  prometheusRule: false
  # The labels by which your Prometheus selects them.
  labels: {}
