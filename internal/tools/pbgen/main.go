// Command pbgen writes the Go code of the contracts from their .proto files: a struct
// for each message, and a coder that works without reflection.
//
// It promises one form for equal messages: fields in the order of their numbers,
// nothing at its zero value. It reads the subset of proto3 that the contracts use, and
// names what it does not know in place of guessing. Run it with make generate; a test
// tells when code and .proto differ.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// contract is one .proto file, by its path in this module.
type contract struct {
	file string
	text string // the Go type of text
	// body is the interface that the messages of a oneof satisfy; "": one struct holds
	// them all, so that a decoder can use it again and again.
	body string
	// frequent names the messages that are decoded a dozen times for each test: they get
	// a second, faster reader (ordered.go).
	frequent []string
	// alone names the messages that are fields of others, and are also decoded by themselves.
	alone []string
}

var contracts = []contract{
	{file: "display/displaypb/display.proto", text: "string", body: "Body", alone: []string{"ProposalMade"}},
	{file: "middle-store/middlestorepb/middlestore.proto", text: "string", alone: []string{"LookupResponse", "Person"}},
	{file: "nucleic/nucleicpb/nucleic.proto", text: "[]byte", frequent: []string{"Registered", "Resulted"}, alone: []string{"Amended", "LabReceived", "Submitted"}},
	{file: "nucleic/internal/appointments/bookingpb/booking.proto", text: "string", body: "Body"},
	{file: "internal/places/factpb/fact.proto", text: "string", body: "Body"},
	{file: "vaccine/vaccinepb/vaccine.proto", text: "string"},
}

// target is the file that the code goes to.
func (c contract) target() string { return strings.TrimSuffix(c.file, ".proto") + ".pb.go" }

func main() {
	for _, c := range contracts {
		code, err := generate(".", c)
		if err == nil {
			err = os.WriteFile(filepath.FromSlash(c.target()), code, 0o644)
		}
		if err != nil {
			fmt.Fprintf(os.Stderr, "pbgen: %s: %v\n", c.file, err)
			os.Exit(1)
		}
	}
}
