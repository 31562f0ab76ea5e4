pragma circom 2.1.0;

include "circomlib/circuits/bitify.circom";

// Splits `n` into two factors above 1, and outputs the first.
template Factor() {
    signal output factor;
    signal input n;
    signal input prover;
    signal input p;
    signal input q;

    _ <== Num2Bits(64)(p - 2);
    _ <== Num2Bits(64)(q - 2);
    p * q === n;
    factor <== p;

    signal proverSquared <== prover * prover;
}

component main {public [n, prover]} = Factor();
