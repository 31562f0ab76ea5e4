// log-referee builds RFC 9162's tree with transparency-dev/merkle, to compare history logs with it.
//
// It reads lines: "leaf HEX" appends a leaf; "inclusion INDEX SIZE" and "consistency FROM SIZE"
// print the root at SIZE and the proof's hashes, in hex.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"
)

func main() {
	tree := testonly.New(rfc6962.DefaultHasher)
	provers := map[string]func(uint64, uint64) ([][]byte, error){
		"inclusion":   tree.InclusionProof,
		"consistency": tree.ConsistencyProof,
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		verb, rest, _ := strings.Cut(lines.Text(), " ")
		if verb == "leaf" {
			var leaf []byte
			must(fmt.Sscanf(rest, "%x", &leaf))
			tree.AppendData(leaf)
			continue
		}
		var first, size uint64
		must(fmt.Sscan(rest, &first, &size))
		fmt.Printf("%x", tree.HashAt(size))
		for _, hash := range must(provers[verb](first, size)) {
			fmt.Printf(" %x", hash)
		}
		fmt.Println()
	}
}

func must[Value any](value Value, err error) Value {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
