package main

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"math/big"
	"slices"

	"github.com/consensys/gnark-crypto/ecc"
	"github.com/consensys/gnark-crypto/ecc/bn254"
	"github.com/consensys/gnark-crypto/ecc/bn254/fr"
	"github.com/consensys/gnark-crypto/ecc/bn254/fr/fft"
)

// prove follows Groth, "On the Size of Pairing-based Non-interactive Arguments", section 3.2.
func prove(key *provingKey, witness []fr.Element) ([]byte, error) {
	h, err := quotient(key, witness)
	if err != nil {
		return nil, err
	}
	var r, s fr.Element
	r.MustSetRandom()
	s.MustSetRandom()

	// C includes r·B in G1. One long sum costs less than three, so r is applied to its scalars.
	b1, scaled := finite(key.b1, witness)
	scaled.ScalarMul(scaled, &r)
	hidden := witness[key.PublicSignals+1:]

	var a, c bn254.G1Affine
	var b2, blinding bn254.G2Affine
	var all ecc.MultiExpConfig
	_, errA := a.MultiExp(key.a, witness, all)
	points, scalars := finite(key.b2, witness)
	_, errB := b2.MultiExp(points, scalars, all)
	_, errC := c.MultiExp(slices.Concat(key.c, key.h, b1), slices.Concat(hidden, h, scaled), all)
	if err := errors.Join(errA, errB, errC); err != nil {
		return nil, err
	}
	a.Add(&a, &key.Alpha1).Add(&a, times(&key.Delta1, &r))
	blinding.ScalarMultiplication(&key.Delta2, s.BigInt(new(big.Int)))
	b2.Add(&b2, &key.Beta2).Add(&b2, &blinding)
	// The term rs·δ of r·B cancels the paper's −rs·δ.
	c.Add(&c, times(&a, &s)).Add(&c, times(&key.Beta1, &r))

	rawA, rawB, rawC := a.RawBytes(), b2.RawBytes(), c.RawBytes()
	return slices.Concat(rawA[:], rawB[:], rawC[:]), nil
}

// finite drops the points at infinity, a third of those for B, with their scalars.
func finite[P bn254.G1Affine | bn254.G2Affine](points []P, scalars []fr.Element) ([]P, fr.Vector) {
	var infinity P
	keptPoints, keptScalars := make([]P, 0, len(points)), make(fr.Vector, 0, len(points))
	for i := range points {
		if points[i] != infinity {
			keptPoints, keptScalars = append(keptPoints, points[i]), append(keptScalars, scalars[i])
		}
	}
	return keptPoints, keptScalars
}

func times(point *bn254.G1Affine, scalar *fr.Element) *bn254.G1Affine {
	return new(bn254.G1Affine).ScalarMultiplication(point, scalar.BigInt(new(big.Int)))
}

// quotient evaluates A·B − C on the coset shifted by the 2n-th root of unity. The key's H points
// already hold the division by the vanishing polynomial.
func quotient(key *provingKey, witness []fr.Element) ([]fr.Element, error) {
	a, b, err := evaluate(key, witness)
	if err != nil {
		return nil, err
	}
	c := make(fr.Vector, key.Domain)
	c.Mul(a, b)
	shift, err := fft.Generator(2 * uint64(key.Domain))
	if err != nil {
		return nil, err
	}
	domain := fft.NewDomain(uint64(key.Domain), fft.WithShift(shift))
	for _, values := range []fr.Vector{a, b, c} {
		domain.FFTInverse(values, fft.DIF)
		domain.FFT(values, fft.DIT, fft.OnCoset())
	}
	a.Mul(a, b)
	a.Sub(a, c)
	return a, nil
}

// evaluate streams the coefficients and sums both factors of every constraint.
func evaluate(key *provingKey, witness []fr.Element) (a, b fr.Vector, err error) {
	// Stored coefficients carry the Montgomery factor twice; signals without it cancel the second.
	plain := make([]fr.Element, len(witness))
	for i := range witness {
		plain[i] = witness[i].Bits()
	}
	sums := [2]fr.Vector{make(fr.Vector, key.Domain), make(fr.Vector, key.Domain)}
	reader := bufio.NewReaderSize(key.coefficients, 1<<16)
	order := binary.LittleEndian
	var row [12 + fr.Bytes]byte
	if _, err := io.ReadFull(reader, row[:4]); err != nil {
		return nil, nil, err
	}
	for range order.Uint32(row[:]) {
		if _, err := io.ReadFull(reader, row[:]); err != nil {
			return nil, nil, err
		}
		matrix, constraint, signal := order.Uint32(row[0:]), order.Uint32(row[4:]), order.Uint32(row[8:])
		if matrix > 1 || constraint >= key.Domain || signal >= key.Signals {
			return nil, nil, errors.New("a coefficient of the key is out of range")
		}
		var term fr.Element
		for limb := range term {
			term[limb] = order.Uint64(row[12+8*limb:])
		}
		sum := &sums[matrix][constraint]
		sum.Add(sum, term.Mul(&term, &plain[signal]))
	}
	return sums[0], sums[1], nil
}
