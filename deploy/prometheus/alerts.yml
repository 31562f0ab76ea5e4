# The names assume the default instrumentation.namespace, and the jobs of prometheus.yml.
# Each runbook_url is a path in the repository; prefix it with the address of your copy.
groups:
  - name: pyralog-chain
    rules:
      - alert: PyralogNodeDown
        expr: up{job=~"pyralog-.*"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          description: "Read its log, and run `pyralogd doctor`."
          runbook_url: docs/guides/operators/alerts.md#pyralognodedown
      - alert: PyralogChainStalled
        expr: changes(cometbft_consensus_height{chain_id!=""}[2m]) == 0 and cometbft_blocksync_syncing == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} sees no new block."
          description: "Check its peers. If every node stalls, a third of the voting power is not signing."
          runbook_url: docs/guides/operators/alerts.md#pyralogchainstalled
      - alert: PyralogNodeBehind
        expr: cometbft_blocksync_syncing == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is still catching up."
          description: "Check its CPU, disk and peers."
          runbook_url: docs/guides/operators/alerts.md#pyralognodebehind
      - alert: PyralogNoPeers
        expr: cometbft_p2p_peers == 0 and cometbft_consensus_validators > 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no peers."
          description: "Check p2p.persistent_peers and the firewall."
          runbook_url: docs/guides/operators/alerts.md#pyralognopeers
      - alert: PyralogValidatorMissingBlocks
        expr: max by (cluster) (cometbft_consensus_height) - max by (cluster) (cometbft_consensus_validator_last_signed_height) > 50 and on (cluster) max by (cluster) (cometbft_consensus_validator_power) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The validator of {{ $labels.cluster }} is not in the last 50 commits."
          description: "Run `pyralogd validator status` on each member, before the validator is jailed."
          runbook_url: docs/guides/operators/alerts.md#pyralogvalidatormissingblocks
      - alert: PyralogValidatorLostPower
        expr: max by (cluster) (max_over_time(cometbft_consensus_validator_power[1d])) > 0 unless on (cluster) max by (cluster) (cometbft_consensus_validator_power) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The validator of {{ $labels.cluster }} has left the active set."
          description: "`pyralog validator show` tells whether it is jailed."
          runbook_url: docs/guides/operators/alerts.md#pyralogvalidatorlostpower
      - alert: PyralogSigningOff
        expr: cometbft_signer_held == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses to sign."
          description: "`pyralogd validator status` says why, and what to do."
          runbook_url: docs/guides/operators/alerts.md#pyralogsigningoff
      - alert: PyralogNoSigner
        expr: sum by (cluster) (cometbft_signer_active and cometbft_failover_enabled == 1) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No member of {{ $labels.cluster }} signs."
          description: "Start a majority of its members."
          runbook_url: docs/guides/operators/alerts.md#pyralognosigner
      - alert: PyralogFailoverDegraded
        expr: cometbft_failover_voters_reachable < cometbft_failover_voters
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot reach every member of its sign group."
          description: "Repair or replace the missing member."
          runbook_url: docs/guides/operators/alerts.md#pyralogfailoverdegraded
      - alert: PyralogVotingPowerMissing
        expr: cometbft_consensus_missing_validators_power / cometbft_consensus_validators_power > 0.2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Over a fifth of the voting power is not signing."
          description: "The chain halts at a third. Contact those validators' operators."
          runbook_url: docs/guides/operators/alerts.md#pyralogvotingpowermissing
      - alert: PyralogDoubleSign
        expr: max_over_time(cometbft_consensus_byzantine_validators[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "A block holds evidence of a double signature."
          description: "Check that your key runs in one cluster only."
          runbook_url: docs/guides/operators/alerts.md#pyralogdoublesign
      - alert: PyralogTransactionsInDoubt
        expr: cometbft_across_in_doubt > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has in-doubt cross-cluster transactions."
          description: "Their keys stay locked. Run `pyralog cluster in-doubt`."
          runbook_url: docs/guides/operators/alerts.md#pyralogtransactionsindoubt
      - alert: PyralogAgentBalanceLow
        expr: max by (cluster) (cometbft_agent_balance_gas) < 1e8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The agent of {{ $labels.cluster }} can pay for only {{ $value | humanize }} gas."
          description: "Send coins to the address that `pyralogd show-agent` prints."
          runbook_url: docs/guides/operators/alerts.md#pyralogagentbalancelow
      - alert: PyralogSequencerBlocked
        expr: cometbft_rollup_sequencer_blocked == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The sequencer on {{ $labels.instance }} cannot pay, prove or submit."
          description: "`pyralog rollup status` says why."
          runbook_url: docs/guides/operators/alerts.md#pyralogsequencerblocked
      - alert: PyralogUpgradeUnknown
        expr: cometbft_upgrade_unknown_height > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} lacks the upgrade of height {{ $value }}."
          description: "Install the release that has it, or the node stops there."
          runbook_url: docs/guides/operators/alerts.md#pyralogupgradeunknown
  - name: pyralog-backup
    rules:
      - alert: PyralogBackupOld
        expr: time() - max by (cluster) (pyralog_backup_last_success_timestamp_seconds) > 300 and on (cluster) max by (cluster) (pyralog_backup_enabled) == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }} has shipped no backup for five minutes."
          description: "Run `pyralogd doctor`, and read the leader's log."
          runbook_url: docs/guides/operators/continuous-backup.md#when-the-backup-is-behind
  - name: pyralog-data
    rules:
      - alert: PyralogClusterNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} knows no Raft leader."
          description: "Writes fail until a majority of the members runs."
          runbook_url: docs/guides/operators/alerts.md#pyralogclusternoleader
      - alert: PyralogDataDamaged
        expr: pyralog_cluster_damaged == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has a damaged table."
          description: "Replace the member's data; its log names the file."
          runbook_url: docs/guides/operators/cluster.md#repair-damaged-data
      - alert: PyralogQuotaNearlyFull
        expr: etcd_mvcc_db_total_size_in_use_in_bytes / etcd_server_quota_backend_bytes > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses over 80 % of its quota."
          description: "Compact the history, or raise cluster.quota_bytes."
          runbook_url: docs/guides/operators/alerts.md#pyralogquotanearlyfull
      - alert: PyralogApplyBehind
        expr: etcd_server_proposals_committed_total - etcd_server_proposals_applied_total > 5000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} applies its Raft log too slowly."
          description: "Check its CPU and disk."
          runbook_url: docs/guides/operators/alerts.md#pyralogapplybehind
      - alert: PyralogReplicationLag
        expr: max by (cluster, prefix, peer) (pyralog_replication_lag_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.peer }} is {{ $value | humanizeDuration }} behind {{ $labels.cluster }} on {{ $labels.prefix }}."
          description: "Run `pyralog replica status` at both clusters."
          runbook_url: docs/guides/operators/alerts.md#pyralogreplicationlag
      - alert: PyralogReplicationPeerDown
        expr: max by (cluster, prefix, peer) (pyralog_replication_peer_up) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }} has no link from {{ $labels.peer }} for {{ $labels.prefix }}."
          description: "`pyralog replica status` gives the reason."
          runbook_url: docs/guides/operators/alerts.md#pyralogreplicationpeerdown
      - alert: PyralogShardMoveStuck
        expr: max by (move, prefix, from, to) (pyralog_shard_move) unless on (move, prefix, from, to) changes(pyralog_shard_move_copied_bytes[5m]) > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The move of {{ $labels.prefix }} from {{ $labels.from }} to {{ $labels.to }} makes no progress."
          description: "Its writes may be paused. Run `pyralog shard list`."
          runbook_url: docs/guides/operators/alerts.md#pyralogshardmovestuck
      - alert: PyralogShardPartsInDoubt
        expr: max by (cluster) (pyralog_shard_parts_in_doubt) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }} keeps keys locked until another shard answers."
          description: "`pyralog shard list` names the keys and that shard."
          runbook_url: docs/guides/operators/alerts.md#pyralogshardpartsindoubt
      - alert: PyralogHistoryNotAnchored
        expr: max by (cluster) (pyralog_history_logs_unanchorable) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }} cannot anchor a history on the chain."
          description: "`pyralog history list` gives the reason and the remedy."
          runbook_url: docs/guides/operators/alerts.md#pyraloghistorynotanchored
      - alert: PyralogCertificateExpiresSoon
        expr: min by (cluster, instance, setting, subject) (pyralog_certificate_expiry_timestamp_seconds) - time() < 21 * 86400 >= 3 * 86400
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.subject }} in {{ $labels.setting }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: "Renew it."
          runbook_url: docs/guides/operators/alerts.md#pyralogcertificateexpiressoon
      - alert: PyralogCertificateExpiring
        expr: min by (cluster, instance, setting, subject) (pyralog_certificate_expiry_timestamp_seconds) - time() < 3 * 86400
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.subject }} in {{ $labels.setting }} of {{ $labels.instance }} has expired, or does within 3 days."
          description: "Renew it. If the file is new, the log says why it is not in use."
          runbook_url: docs/guides/operators/alerts.md#pyralogcertificateexpiring
