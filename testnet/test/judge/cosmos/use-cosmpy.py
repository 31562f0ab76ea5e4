"""Pays and stakes with cosmpy. Arguments: URL, chain id, and a command that pays ADDRESS AMOUNT."""

import json
import subprocess
import sys

from cosmpy.aerial.client import LedgerClient, NetworkConfig
from cosmpy.aerial.wallet import LocalWallet
from cosmpy.protos.cosmos.tx.v1beta1 import service_pb2 as txs

url, chain_id, *fund = sys.argv[1:]
client = LedgerClient(
    NetworkConfig(
        chain_id=chain_id,
        url=url,
        fee_minimum_gas_price=1_000_000_000,
        fee_denomination="apyr",
        staking_denomination="apyr",
    ),
    query_interval_secs=0.2,
    query_timeout_secs=60,
)
wallet = LocalWallet.generate(prefix="pyr")
subprocess.run([*fund, str(wallet.address()), "20pyr"], check=True, stdout=sys.stderr)
recipient = LocalWallet.generate(prefix="pyr").address()
validator = client.query_validators()[0].address

paid = client.send_tokens(recipient, 1234, "apyr", wallet, memo="<b>").wait_to_complete()
client.delegate_tokens(validator, 5 * 10**18, wallet).wait_to_complete()
client.claim_rewards(validator, wallet).wait_to_complete()
client.undelegate_tokens(validator, 2 * 10**18, wallet).wait_to_complete()
summary = client.query_staking_summary(wallet.address())

found = client.txs.GetTxsEvent(txs.GetTxsEventRequest(query=f"transfer.recipient='{recipient}'"))

print(
    json.dumps(
        {
            "received": client.query_bank_balance(recipient),
            "staked": str(summary.total_staked),
            "unbonding": str(summary.total_unbonding),
            "memos": [tx.body.memo for tx in found.txs],
            "inBlock": paid.tx_hash in client.query_block(paid.response.height).tx_hashes,
            "chainId": client.query_chain_id(),
            "application": client.query_node_info().app_name,
        }
    )
)
