package rpc

import "context"

// Peer is the process that makes the call, as its certificate proves it; ""
// without TLS.
func Peer(ctx context.Context) string { return callerOf(ctx).name }
