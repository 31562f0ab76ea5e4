pragma circom 2.1.6;

include "poseidon.circom";
include "slot.circom";

/*
 * `size` operations take the account tree from one root to the next.
 *
 * The chain knows the domain, both roots and three words of each operation. They are bound to the
 * proof as in eprint 2025/1500: alpha is the chain's hash of them, beta is the circuit's, and gamma
 * is their value as a polynomial at alpha + beta. See src/accounts/statement.ts.
 */
template Rollup(size) {
    var depth = 7;

    signal input alpha;
    signal input beta;
    signal input gamma;

    signal input domain;
    signal input oldRoot;
    signal input newRoot;
    signal input kind[size];
    signal input from[size];
    signal input to[size];
    signal input amount[size];
    signal input fee[size];
    signal input payload[size];
    signal input opens[size];
    signal input sender[size][5];
    signal input senderPath[size][depth][8];
    signal input recipient[size][5];
    signal input recipientPath[size][depth][8];
    signal input signature[size][5];

    signal roots[size + 1];
    signal words[size + 1][3];
    roots[0] <== oldRoot;
    words[0] <== [domain, oldRoot, newRoot];
    for (var i = 0; i < size; i++) {
        (roots[i + 1], words[i + 1]) <== Slot(depth)(
            domain, roots[i], kind[i], from[i], to[i], amount[i], fee[i], payload[i], opens[i],
            sender[i], senderPath[i], recipient[i], recipientPath[i], signature[i]
        );
    }
    roots[size] === newRoot;

    signal hashes[size + 2];
    hashes[0] <== 0;
    for (var i = 0; i <= size; i++) {
        hashes[i + 1] <== Poseidon(4)([hashes[i], words[i][0], words[i][1], words[i][2]]);
    }
    hashes[size + 1] === beta;

    // Horner's rule, from the last word down.
    var count = 3 * (size + 1);
    signal sums[count + 1];
    sums[count] <== 0;
    for (var i = count - 1; i >= 0; i--) {
        sums[i] <== sums[i + 1] * (alpha + beta) + words[i \ 3][i % 3];
    }
    sums[0] === gamma;
}

component main {public [alpha, beta, gamma]} = Rollup(3);
