package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"unsafe"

	"github.com/consensys/gnark-crypto/ecc/bn254"
	"github.com/consensys/gnark-crypto/ecc/bn254/fr"
)

// provingKey holds the sections of a zkey file. The file stores coordinates in Montgomery form and
// little-endian, as gnark-crypto does in memory on little-endian machines, so they are read in place.
type provingKey struct {
	header
	coefficients *io.SectionReader
	a, b1, c, h  []bn254.G1Affine
	b2           []bn254.G2Affine
}

type header struct {
	Signals, PublicSignals, Domain uint32
	Alpha1, Beta1                  bn254.G1Affine
	Beta2, Gamma2                  bn254.G2Affine
	Delta1                         bn254.G1Affine
	Delta2                         bn254.G2Affine
}

// The header section begins with the lengths and orders of the two fields.
const fieldOrdersBytes = 2 * (4 + 32)

func readKey(path string) (*provingKey, error) {
	sections, err := readSections(path)
	if err != nil {
		return nil, err
	}
	key := &provingKey{coefficients: sections[4]}
	rest := io.NewSectionReader(sections[2], fieldOrdersBytes, sections[2].Size())
	if err := binary.Read(rest, binary.LittleEndian, &key.header); err != nil {
		return nil, fmt.Errorf("the key's header is too short: %w", err)
	}
	if key.Domain == 0 || key.Domain&(key.Domain-1) != 0 || key.PublicSignals >= key.Signals {
		return nil, errors.New("the key's header is malformed")
	}
	return key, errors.Join(
		readPoints(sections[5], key.Signals, &key.a),
		readPoints(sections[6], key.Signals, &key.b1),
		readPoints(sections[7], key.Signals, &key.b2),
		readPoints(sections[8], key.Signals-key.PublicSignals-1, &key.c),
		readPoints(sections[9], key.Domain, &key.h),
	)
}

func readSections(path string) (map[uint32]*io.SectionReader, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	var start struct {
		Magic          [4]byte
		Version, Count uint32
	}
	if binary.Read(file, binary.LittleEndian, &start) != nil || string(start.Magic[:]) != "zkey" {
		return nil, errors.New("not a zkey file")
	}
	sections := map[uint32]*io.SectionReader{}
	for range start.Count {
		var section struct {
			ID     uint32
			Length int64
		}
		if err := binary.Read(file, binary.LittleEndian, &section); err != nil {
			return nil, fmt.Errorf("the key is truncated: %w", err)
		}
		end, err := file.Seek(section.Length, io.SeekCurrent)
		if err != nil {
			return nil, err
		}
		sections[section.ID] = io.NewSectionReader(file, end-section.Length, section.Length)
	}
	for id := uint32(2); id <= 9; id++ {
		if sections[id] == nil {
			return nil, fmt.Errorf("the key has no section %d", id)
		}
	}
	return sections, nil
}

func readPoints[P bn254.G1Affine | bn254.G2Affine](from *io.SectionReader, count uint32, to *[]P) error {
	var point P
	size := int64(count) * int64(unsafe.Sizeof(point))
	if from.Size() != size {
		return errors.New("a section of the key does not match its header")
	}
	*to = make([]P, count)
	_, err := io.ReadFull(from, unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(*to))), size))
	return err
}

func readWitness(from io.Reader, count int) ([]fr.Element, error) {
	bytes := make([]byte, count*fr.Bytes)
	if _, err := io.ReadFull(from, bytes); err != nil {
		return nil, fmt.Errorf("the witness is too short for this key: %w", err)
	}
	witness := make([]fr.Element, count)
	for i := range witness {
		value, err := fr.LittleEndian.Element((*[fr.Bytes]byte)(bytes[i*fr.Bytes:]))
		if err != nil {
			return nil, fmt.Errorf("signal %d: %w", i, err)
		}
		witness[i] = value
	}
	return witness, nil
}
