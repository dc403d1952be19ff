package province

import (
	"fmt"
	"io"
	"slices"

	"qianma/services/client"
)

// WarnUnshared prints a warning if a response says that a write is committed, but not yet replicated.
func WarnUnshared(w io.Writer, response *client.Response) {
	type receipt struct{ Level string }
	var got struct {
		Receipt  receipt
		Receipts []receipt
	}
	if response.Decode(&got) == nil && slices.Contains(append(got.Receipts, got.Receipt), receipt{"committed"}) {
		fmt.Fprintf(w, "only %s is known to hold this: the other carrier may show the old codes until they are in touch; see qianma status\n", response.Carrier)
	}
}
