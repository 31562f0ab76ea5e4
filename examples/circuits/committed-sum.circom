pragma circom 2.1.0;

include "committed-records.circom";

// The sum of 2^height records of a data commitment, whose values are whole numbers of up to 12
// digits. The commitment may have 2^above such parts.
template CommittedSum(height, above) {
    var width = 1 << height;
    signal output sum;
    // The records in the whole commitment, which tells the requester how many parts there are.
    signal output count;

    signal input root;
    signal input part;
    signal input prover;

    // The wallet fills these in from the commitment that it keeps.
    signal input recordPrefix;
    signal input recordRevision;
    signal input recordCount;
    signal input recordKeys[width];
    signal input recordValues[width];
    signal input recordSiblings[above];

    _ <== CommittedRecords(height, above)(
        root, part, recordPrefix, recordRevision, recordCount,
        recordKeys, recordValues, recordSiblings
    );

    signal numbers[width];
    var total = 0;
    for (var i = 0; i < width; i++) {
        numbers[i] <== DecimalValue(12)(recordValues[i]);
        total += numbers[i];
    }
    sum <== total;
    count <== recordCount;

    signal proverSquared <== prover * prover;
}

// 8 records a part, 128 in all.
component main {public [root, part, prover]} = CommittedSum(3, 4);
