package equal

import (
	"context"
	"net/http"
)

// Check compares the holders once. During writes they are rarely equal at any instant; see proof.
func Check(ctx context.Context, client *http.Client, holders []Holder) Report {
	r, _ := check(ctx, client, holders)
	return r
}
