// usage: verify LOG_DIRECTORY OLD_CHECKPOINT
//
// Verifies a log with the Go project's packages: the Ed25519 signature, every tile, every entry, and
// that the log extends an older checkpoint.
package main

import (
	"encoding/binary"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

type directory string

func (directory) Height() int                     { return 8 }
func (directory) SaveTiles([]tlog.Tile, [][]byte) {}

// Unlike C2SP's tile paths, Go's contain the height, and call the entries "data".
func (d directory) ReadTiles(tiles []tlog.Tile) (data [][]byte, _ error) {
	paths := strings.NewReplacer("tile/8/data", "tile/entries", "tile/8", "tile")
	for _, tile := range tiles {
		data = append(data, must(os.ReadFile(string(d)+"/"+paths.Replace(tile.Path()))))
	}
	return
}

func readTree(path string, verifier note.Verifier) tlog.Tree {
	text := must(note.Open(must(os.ReadFile(path)), note.VerifierList(verifier))).Text
	lines := strings.Split(text, "\n")
	return tlog.Tree{N: must(strconv.ParseInt(lines[1], 10, 64)), Hash: must(tlog.ParseHash(lines[2]))}
}

func main() {
	log.SetFlags(0)
	tiles := directory(os.Args[1])
	keys := strings.Fields(string(must(os.ReadFile(os.Args[1] + "/vkeys"))))
	verifier := must(note.NewVerifier(keys[0]))
	tree, old := readTree(os.Args[1]+"/checkpoint", verifier), readTree(os.Args[2], verifier)
	hashes := tlog.TileHashReader(tree, tiles)
	for first := int64(0); first < tree.N; first += 256 {
		var indexes []int64
		for i := first; i < first+256 && i < tree.N; i++ {
			indexes = append(indexes, tlog.StoredHashIndex(0, i))
		}
		bundle := must(tiles.ReadTiles([]tlog.Tile{{H: 8, L: -1, N: first / 256, W: len(indexes)}}))[0]
		for i, expected := range must(hashes.ReadHashes(indexes)) {
			end := 2 + int(binary.BigEndian.Uint16(bundle))
			if tlog.RecordHash(bundle[2:end]) != expected {
				log.Fatalf("entry %d is wrong", first+int64(i))
			}
			bundle = bundle[end:]
		}
	}
	proof := must(tlog.ProveTree(tree.N, old.N, hashes))
	must(0, tlog.CheckTree(proof, tree.N, tree.Hash, old.N, old.Hash))
	fmt.Printf("%d entries extend %d\n", tree.N, old.N)
}
