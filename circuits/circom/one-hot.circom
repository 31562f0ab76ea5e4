pragma circom 2.1.6;

/* Flag `value` is 1 and the others are 0. Unsatisfiable unless `value` is below n. */
template OneHot(n) {
    signal input value;
    signal output flags[n];

    var count = 0;
    var position = 0;
    for (var i = 0; i < n; i++) {
        flags[i] <-- value == i ? 1 : 0;
        flags[i] * (flags[i] - 1) === 0;
        count += flags[i];
        position += i * flags[i];
    }
    count === 1;
    position === value;
}
