package province

import (
	"fmt"
	"io"
	"slices"

	"qianma/services/client"
)

// WarnUnshared says so where the answer to a decision is not that both carriers hold it.
func WarnUnshared(w io.Writer, a *client.Response) {
	type receipt struct{ Level string }
	var got struct {
		Receipt  receipt
		Receipts []receipt
	}
	if a.Decode(&got) == nil && slices.Contains(append(got.Receipts, got.Receipt), receipt{"committed"}) {
		fmt.Fprintf(w, "only %s is known to hold this: the other carrier may show the old codes until they are in touch; see qianma status\n", a.Carrier)
	}
}
