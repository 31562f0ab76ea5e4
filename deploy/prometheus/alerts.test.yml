# Run with: promtool test rules alerts.test.yml
rule_files: [alerts.yml]
tests:
  - name: a healthy validator raises nothing
    interval: 15s
    input_series:
      - series: 'cometbft_consensus_height{chain_id="c",cluster="a",instance="n"}'
        values: 10+15x60
      - series: 'cometbft_consensus_validator_last_signed_height{cluster="a",instance="n"}'
        values: 9+15x60
      - series: 'cometbft_consensus_validator_power{cluster="a",instance="n"}'
        values: 5+0x60
      - series: 'cometbft_blocksync_syncing{chain_id="c",cluster="a",instance="n"}'
        values: 0+0x60
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
  - name: a backup that stops, beside one that a follower never shipped and one that is off
    interval: 15s
    input_series:
      - series: 'pyralog_backup_enabled{cluster="a",instance="n"}'
        values: 1+0x60
      - series: 'pyralog_backup_last_success_timestamp_seconds{cluster="a",instance="n"}'
        values: 0+15x8 120+0x52
      - series: 'pyralog_backup_enabled{cluster="b",instance="leader"}'
        values: 1+0x60
      - series: 'pyralog_backup_last_success_timestamp_seconds{cluster="b",instance="leader"}'
        values: 0+15x60
      - series: 'pyralog_backup_last_success_timestamp_seconds{cluster="b",instance="follower"}'
        values: 0+0x60
      - series: 'pyralog_backup_enabled{cluster="c",instance="n"}'
        values: 0+0x60
      - series: 'pyralog_backup_last_success_timestamp_seconds{cluster="c",instance="n"}'
        values: 0+0x60
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="PyralogBackupOld",cluster="a"}', value: 1 }
  - name: a height that stands still
    interval: 15s
    input_series:
      - series: 'cometbft_consensus_height{chain_id="c",cluster="a",instance="n"}'
        values: 10+0x60
      - series: 'cometbft_blocksync_syncing{chain_id="c",cluster="a",instance="n"}'
        values: 0+0x60
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="PyralogChainStalled"}', value: 1 }
  - name: a validator that stops signing
    interval: 15s
    input_series:
      - series: 'cometbft_consensus_height{chain_id="c",cluster="a",instance="n"}'
        values: 10+15x60
      - series: 'cometbft_consensus_validator_last_signed_height{cluster="a",instance="n"}'
        values: 9+0x60
      - series: 'cometbft_consensus_validator_power{cluster="a",instance="n"}'
        values: 5+0x60
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="PyralogValidatorMissingBlocks"}', value: 1 }
  - name: a jailed validator
    interval: 15s
    input_series:
      - series: 'cometbft_consensus_height{chain_id="c",cluster="a",instance="n"}'
        values: 10+15x60
      - series: 'cometbft_consensus_validator_last_signed_height{cluster="a",instance="n"}'
        values: 9+0x60
      - series: 'cometbft_consensus_validator_power{cluster="a",instance="n"}'
        values: 5 5 0+0x60
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="PyralogValidatorLostPower"}', value: 1 }
  - name: failover without a signer
    interval: 15s
    input_series:
      - series: 'cometbft_signer_active{cluster="a",instance="n"}'
        values: 0+0x60
      - series: 'cometbft_failover_enabled{cluster="a",instance="n"}'
        values: 1+0x60
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="PyralogNoSigner"}', value: 1 }
  - name: a planned upgrade that the release lacks
    interval: 15s
    input_series:
      - series: 'cometbft_upgrade_unknown_height{cluster="a",instance="n"}'
        values: 0 0 9000+0x10
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="PyralogUpgradeUnknown"}', value: 1 }
  - name: a node without a chain has no blocks to miss
    interval: 1m
    input_series:
      - series: 'cometbft_consensus_height{cluster="a",instance="n"}'
        values: 0x20
      - series: 'cometbft_blocksync_syncing{cluster="a",instance="n"}'
        values: 0x20
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
  - name: a peer that falls behind, as both ports report it
    interval: 1m
    input_series:
      - series: 'pyralog_replication_lag_seconds{cluster="a",instance="n",prefix="/p/",peer="b"}'
        values: 0+60x20
      - series: 'pyralog_replication_lag_seconds{cluster="a",instance="m",prefix="/p/",peer="b"}'
        values: 0+60x20
      - series: 'pyralog_replication_peer_up{cluster="a",instance="n",prefix="/p/",peer="b"}'
        values: 1 0x20
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="PyralogReplicationLag"}', value: 1 }
          - { labels: '{alertname="PyralogReplicationPeerDown"}', value: 1 }
  - name: a peer that catches up
    interval: 1m
    input_series:
      - series: 'pyralog_replication_lag_seconds{cluster="a",instance="n",prefix="/p/",peer="b"}'
        values: 0x8 70 130 190 0x9
      - series: 'pyralog_replication_peer_up{cluster="a",instance="n",prefix="/p/",peer="b"}'
        values: 1x8 0 0 0 1x9
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
  - name: a long move that goes on
    interval: 1m
    input_series:
      - series: 'pyralog_shard_move{cluster="a",instance="n",move="3",prefix="/p/",from="a",to="b"}'
        values: 1x30
      - series: 'pyralog_shard_move_copied_bytes{cluster="b",instance="m",move="3",prefix="/p/",from="a",to="b"}'
        values: 0+1000x30
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
  - name: a move whose copy stands still
    interval: 1m
    input_series:
      - series: 'pyralog_shard_move{cluster="a",instance="n",move="3",prefix="/p/",from="a",to="b"}'
        values: 1x30
      - series: 'pyralog_shard_move_copied_bytes{cluster="b",instance="m",move="3",prefix="/p/",from="a",to="b"}'
        values: 0 1000 2000x28
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="PyralogShardMoveStuck"}', value: 1 }
  - name: a move whose target is down
    interval: 1m
    input_series:
      - series: 'pyralog_shard_move{cluster="a",instance="n",move="3",prefix="/p/",from="a",to="b"}'
        values: 1x30
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="PyralogShardMoveStuck"}', value: 1 }
  - name: a history that was rolled back
    interval: 1m
    input_series:
      - series: 'pyralog_history_logs_unanchorable{cluster="a",instance="n"}'
        values: 1x10
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="PyralogHistoryNotAnchored"}', value: 1 }
  - name: a shard whose decider is down
    interval: 1m
    input_series:
      - series: 'pyralog_shard_parts_in_doubt{cluster="a",instance="n"}'
        values: 1x10
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="PyralogShardPartsInDoubt"}', value: 1 }
  - name: a transaction in doubt
    interval: 1m
    input_series:
      - series: 'cometbft_across_in_doubt{cluster="a",instance="n"}'
        values: 0 1x20
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="PyralogTransactionsInDoubt"}', value: 1 }
  - name: certificates with a year, ten days and nothing left
    interval: 1m
    input_series:
      - series: 'pyralog_certificate_expiry_timestamp_seconds{cluster="a",instance="n",setting="cluster.cert_file",subject="CN=a",serial="1"}'
        values: 31536000x20
      - series: 'pyralog_certificate_expiry_timestamp_seconds{cluster="a",instance="n",setting="cluster.cert_file",subject="CN=b",serial="2"}'
        values: 864000x20
      - series: 'pyralog_certificate_expiry_timestamp_seconds{cluster="a",instance="n",setting="cluster.cert_file",subject="CN=ca",serial="3"}'
        values: 60x20
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="PyralogCertificateExpiresSoon"}', value: 1 }
          - { labels: '{alertname="PyralogCertificateExpiring"}', value: 1 }
  - name: a renewed certificate
    interval: 1m
    input_series:
      - series: 'pyralog_certificate_expiry_timestamp_seconds{cluster="a",instance="n",setting="cluster.cert_file",subject="CN=a",serial="1"}'
        values: 86400x5 stale
      - series: 'pyralog_certificate_expiry_timestamp_seconds{cluster="a",instance="n",setting="cluster.cert_file",subject="CN=a",serial="2"}'
        values: _x6 31536000x14
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
  - name: a funded agent
    interval: 1m
    input_series:
      - series: 'cometbft_agent_balance_gas{cluster="a",instance="n",denom="apyr"}'
        values: 1000000000x20
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
  - name: an agent that runs dry, and its sequencer
    interval: 1m
    input_series:
      - series: 'cometbft_agent_balance_gas{cluster="a",instance="n",denom="apyr"}'
        values: 1000000000 2000000x20
      - series: 'cometbft_rollup_sequencer_blocked{cluster="a",instance="n"}'
        values: 0 1x20
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="PyralogAgentBalanceLow"}', value: 1 }
          - { labels: '{alertname="PyralogSequencerBlocked"}', value: 1 }
