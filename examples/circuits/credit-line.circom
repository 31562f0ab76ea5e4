pragma circom 2.1.0;

include "bitify.circom";
include "private-state.circom";

// A credit line between a lender (party 0) and a borrower (party 1). The balance is what the
// borrower owes, and never exceeds the limit. All amounts are below 2^64.
template CreditLine() {
    signal output newCommitment;
    signal output ciphertext[3];

    signal input oldCommitment;
    signal input caller;
    signal input context;

    // The state: the first private inputs.
    signal input limit;
    signal input balance;

    signal input key;
    signal input oldNonce;
    signal input newNonce;

    // The borrower draws. The lender confirms a repayment, and raises or lowers the limit.
    signal input draw;
    signal input repay;
    signal input raise;
    signal input lower;

    caller * (1 - caller) === 0;
    (1 - caller) * draw === 0;
    caller * repay === 0;
    caller * raise === 0;
    caller * lower === 0;

    signal newLimit <== limit + raise - lower;
    signal newBalance <== balance + draw - repay;
    // A negative number wraps around to far above 2^64.
    var amounts[7] = [draw, repay, raise, lower, newLimit, newBalance, newLimit - newBalance];
    for (var i = 0; i < 7; i++) _ <== Num2Bits(64)(amounts[i]);

    (newCommitment, ciphertext) <== PrivateState(2)(
        oldCommitment, context, key, oldNonce, newNonce, [limit, balance], [newLimit, newBalance]
    );
}

component main {public [oldCommitment, caller, context]} = CreditLine();
