pragma circom 2.1.6;

include "account-update.circom";
include "authorisation.circom";
include "bitify.circom";
include "one-hot.circom";
include "poseidon.circom";

/*
 * One operation of any kind. It updates the sender's leaf, then the recipient's under the new
 * root. A side that the kind lacks still opens a leaf, and writes it back unchanged.
 * An account is (owner, key hash, balance, nonce, data root); an unused leaf is five zeros.
 */
template Slot(depth) {
    signal input domain;
    signal input oldRoot;
    signal input kind;
    signal input from;
    signal input to;
    signal input amount;
    signal input fee;
    // A deposit's key hash or a commitment's root.
    signal input payload;
    // The recipient's owner if this operation creates the account, else 0.
    signal input opens;
    signal input sender[5];
    signal input senderPath[depth][8];
    signal input recipient[5];
    signal input recipientPath[depth][8];
    signal input signature[5];
    signal output newRoot;
    // What the chain knows of the operation.
    signal output words[3];

    // Kind 0 is padding.
    signal is[6] <== OneHot(6)(kind);
    var isDeposit = is[1];
    var isTransfer = is[2];
    var isWithdrawal = is[3];
    var isForcedExit = is[4];
    var isCommitment = is[5];
    var isSigned = isTransfer + isWithdrawal + isCommitment;
    var isCredit = isDeposit + isTransfer;

    // Every packed part has a range, so a word has one reading. AccountUpdate bounds the indices.
    signal amountBits[128] <== Num2Bits(128)(amount);
    signal feeBits[64] <== Num2Bits(64)(fee);
    var terms = kind + amount * (1 << 8) + fee * (1 << 136);
    words <== [terms + from * (1 << 200) + to * (1 << 224), payload, opens];

    signal debit <== (isTransfer + isWithdrawal + isForcedExit) * amount;
    signal remaining <== sender[2] - debit - isSigned * fee;
    signal remainingBits[128] <== Num2Bits(128)(remaining);
    isForcedExit * remaining === 0;
    signal dataRoot <== sender[4] + isCommitment * (payload - sender[4]);
    signal middleRoot <== AccountUpdate(depth)(
        oldRoot, from, sender,
        [sender[0], sender[1], remaining, sender[3] + isSigned, dataRoot], senderPath
    );

    // Only a credit opens an account, only in an unused leaf, and no credit goes to an unused one.
    (1 - isCredit) * opens === 0;
    recipient[0] * opens === 0;
    signal owner <== recipient[0] + opens;
    signal ownerInverse <-- owner == 0 ? 0 : isCredit / owner;
    owner * ownerInverse === isCredit;

    // The chain keeps the escrow, and so the sum of all balances, below 2^128.
    signal balance <== recipient[2] + isCredit * amount;
    signal keyHash <== recipient[1] + isDeposit * (payload - recipient[1]);
    newRoot <== AccountUpdate(depth)(
        middleRoot, to, recipient,
        [owner, keyHash, balance, recipient[3], recipient[4]], recipientPath
    );

    signal payee <== isTransfer * owner;
    signal target <== payee + isCommitment * payload;
    signal message <== Poseidon(5)([domain, terms, sender[0], sender[3], target]);
    Authorisation()(isSigned, sender[1], message, signature);
}
