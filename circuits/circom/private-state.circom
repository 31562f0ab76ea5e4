pragma circom 2.1.0;

include "poseidon.circom";

// The frame of a private contract with `n` state fields, 1 to 14. It opens the old commitment,
// commits to the new state, and encrypts that state under the parties' shared key. The encryption
// is proved, so a caller cannot lock the other parties out with a false ciphertext.
template PrivateState(n) {
    signal input oldCommitment;
    signal input context;
    signal input key;
    signal input oldNonce;
    signal input newNonce;
    signal input oldState[n];
    signal input newState[n];
    signal output newCommitment;
    // The nonce, then each field plus its pad.
    signal output ciphertext[n + 1];

    signal opened <== StateCommitment(n)(key, oldNonce, oldState);
    opened === oldCommitment;
    newCommitment <== StateCommitment(n)(key, newNonce, newState);

    signal seed <== Poseidon(2)([key, newNonce]);
    signal pads[n];
    ciphertext[0] <== newNonce;
    for (var i = 0; i < n; i++) {
        pads[i] <== Poseidon(2)([seed, i]);
        ciphertext[i + 1] <== newState[i] + pads[i];
    }

    // Binds the proof to the chain, the instance and the call's number under any Groth16 setup.
    signal contextSquared <== context * context;
}

// Has three inputs or more, so it never equals a seed or a pad.
template StateCommitment(n) {
    signal input key;
    signal input nonce;
    signal input state[n];
    signal output commitment;

    component hash = Poseidon(n + 2);
    hash.inputs[0] <== key;
    hash.inputs[1] <== nonce;
    for (var i = 0; i < n; i++) hash.inputs[i + 2] <== state[i];
    commitment <== hash.out;
}
