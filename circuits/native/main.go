// Command pyralog-prover makes one Groth16 proof on BN254 from a snarkjs proving key.
//
// The only argument is the path of the key. Standard input carries the witness, 32 little-endian
// bytes for each signal, and stays open: the program exits when it closes, so that it never
// outlives its parent. Standard output receives the 256 bytes of the proof, as in EIP-197.
// The caller checks the key's hash before and the proof afterwards.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 1 {
		return errors.New("usage: pyralog-prover KEY.zkey < WITNESS")
	}
	key, err := readKey(args[0])
	if err != nil {
		return err
	}
	witness, err := readWitness(os.Stdin, len(key.a))
	if err != nil {
		return err
	}
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(1)
	}()
	proof, err := prove(key, witness)
	if err != nil {
		return err
	}
	_, err = os.Stdout.Write(proof)
	return err
}
