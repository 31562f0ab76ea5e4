pragma circom 2.1.6;

include "bitify.circom";
include "one-hot.circom";
include "poseidon.circom";

/*
 * Replaces one leaf of the account tree, which has arity 8. `path` holds all eight children of
 * each node above the leaf, from the leaf upwards. Also proves that `index` is below 8^depth.
 */
template AccountUpdate(depth) {
    signal input oldRoot;
    signal input index;
    signal input oldAccount[5];
    signal input newAccount[5];
    signal input path[depth][8];
    signal output newRoot;

    signal bits[3 * depth] <== Num2Bits(3 * depth)(index);
    signal isOnPath[depth][8];
    signal children[depth][8];
    signal oldNodes[depth + 1];
    signal newNodes[depth + 1];

    oldNodes[0] <== Poseidon(5)(oldAccount);
    newNodes[0] <== Poseidon(5)(newAccount);
    for (var level = 0; level < depth; level++) {
        var low = 3 * level;
        isOnPath[level] <== OneHot(8)(bits[low] + 2 * bits[low + 1] + 4 * bits[low + 2]);
        for (var i = 0; i < 8; i++) {
            isOnPath[level][i] * (path[level][i] - oldNodes[level]) === 0;
            children[level][i] <==
                path[level][i] + isOnPath[level][i] * (newNodes[level] - path[level][i]);
        }
        oldNodes[level + 1] <== Poseidon(8)(path[level]);
        newNodes[level + 1] <== Poseidon(8)(children[level]);
    }
    oldNodes[depth] === oldRoot;
    newRoot <== newNodes[depth];
}
