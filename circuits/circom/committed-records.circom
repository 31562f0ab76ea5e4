pragma circom 2.1.0;

include "bitify.circom";
include "comparators.circom";
include "poseidon.circom";

// Proves that `values` are those of records number part·2^height and following of the data
// commitment `root`, which has at most 2^(height + above) records. src/commitments defines the root.
template CommittedRecords(height, above) {
    var width = 1 << height;
    var depth = height + above;
    signal input root;
    signal input part;
    signal input prefix;
    signal input revision;
    signal input count;
    // H(salt, word(key)) and word(value) of each record; 0 past the last record.
    signal input keys[width];
    signal input values[width];
    // From the part's subtree up; 0 above the top of the tree.
    signal input siblings[above];
    // 1 where there is a record.
    signal output present[width];

    _ <== Num2Bits(64)(revision);
    _ <== Num2Bits(depth)(count - 1);
    signal isRight[above] <== Num2Bits(above)(part);

    // The tree has a level above level j if it has more than 2^j leaves.
    signal grows[depth];
    for (var j = 0; j < depth; j++) grows[j] <== LessThan(depth + 1)([1 << j, count]);

    // A binary heap: node i has the children 2i and 2i + 1. A node without records is 0.
    signal nodes[2 * width];
    signal hashes[2 * width];
    signal joined[width];
    nodes[0] <== 0;
    hashes[0] <== 0;
    joined[0] <== 0;
    for (var i = 0; i < width; i++) {
        present[i] <== LessThan(depth + 1)([part * width + i, count]);
        (1 - present[i]) * keys[i] === 0;
        (1 - present[i]) * values[i] === 0;
        hashes[width + i] <== Poseidon(2)([keys[i], values[i]]);
        nodes[width + i] <== present[i] * hashes[width + i];
    }
    present[0] === 1;
    for (var j = 0; j < height; j++) {
        var first = width >> (j + 1);
        for (var i = first; i < 2 * first; i++) {
            hashes[i] <== Poseidon(2)([nodes[2 * i], nodes[2 * i + 1]]);
            joined[i] <== nodes[2 * i] + grows[j] * (hashes[i] - nodes[2 * i]);
            nodes[i] <== present[(i - first) << (j + 1)] * joined[i];
        }
    }

    signal path[above + 1];
    signal swap[above];
    signal parents[above];
    path[0] <== nodes[1];
    for (var j = 0; j < above; j++) {
        (1 - grows[height + j]) * siblings[j] === 0;
        swap[j] <== isRight[j] * (siblings[j] - path[j]);
        parents[j] <== Poseidon(2)([path[j] + swap[j], siblings[j] - swap[j]]);
        path[j + 1] <== path[j] + grows[height + j] * (parents[j] - path[j]);
    }

    signal scope <== Poseidon(2)([prefix, revision * (1 << 64) + count]);
    signal computed <== Poseidon(2)([scope, path[above]]);
    computed === root;
}

// The number that a record's value spells in up to `length` ASCII digits, at most 30. The word 0,
// which is an empty value or no record, counts as 0. Any other value has no witness.
template DecimalValue(length) {
    signal input word;
    signal output number;

    // From the last digit to the first.
    signal isUsed[length];
    signal digits[length];
    signal bits[length][4];
    var spelled = 0;
    var sum = 0;
    for (var i = 0; i < length; i++) {
        isUsed[i] <-- i < (word >> 240) ? 1 : 0;
        digits[i] <-- i < (word >> 240) ? (word >> (8 * i)) & 15 : 0;
        isUsed[i] * (1 - isUsed[i]) === 0;
        if (i > 0) isUsed[i] * (1 - isUsed[i - 1]) === 0;
        (1 - isUsed[i]) * digits[i] === 0;
        bits[i] <== Num2Bits(4)(digits[i]);
        // Excludes 10 to 15.
        bits[i][3] * (bits[i][2] + bits[i][1]) === 0;
        spelled += isUsed[i] * (1 << 240) + (48 * isUsed[i] + digits[i]) * (1 << (8 * i));
        sum += digits[i] * 10 ** i;
    }
    word === spelled;
    number <== sum;
}
