pragma circom 2.1.6;

include "eddsaposeidon.circom";
include "poseidon.circom";

/*
 * If `enabled` is 1, the key with this hash has signed the message. `signature` is the public key
 * (x, y), the point R (x, y) and the scalar S.
 */
template Authorisation() {
    signal input enabled;
    signal input keyHash;
    signal input message;
    signal input signature[5];

    signal signerHash <== Poseidon(2)([signature[0], signature[1]]);
    enabled * (signerHash - keyHash) === 0;
    EdDSAPoseidonVerifier()(
        enabled <== enabled, M <== message, Ax <== signature[0], Ay <== signature[1],
        R8x <== signature[2], R8y <== signature[3], S <== signature[4]
    );
}
