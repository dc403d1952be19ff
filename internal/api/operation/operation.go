// Package operation sends the typed requests that the generated clients build. It knows no route.
package operation

import (
	"context"
	"fmt"
	"net/url"
	"reflect"
	"strings"
	"time"

	"qianma/services/client"
)

// Operation is a request whose response decodes into T.
type Operation[T any] struct{ request client.Request }

// New returns an operation for the nodes of a subsystem.
func New[T any](subsystem, method, path string, body any) Operation[T] {
	return Operation[T]{client.Request{Subsystem: subsystem, Method: method, Path: path, Body: body}}
}

// Request returns the request, for a caller that needs the headers or bytes of the response.
func (o Operation[T]) Request() client.Request { return o.request }

// At sends the operation to the nodes of the given subsystem.
func (o Operation[T]) At(subsystem string) Operation[T] {
	o.request.Subsystem = subsystem
	return o
}

// Replicated makes a write wait, for a limited time, until the other carrier has committed it.
func (o Operation[T]) Replicated(wait time.Duration) Operation[T] {
	separator := "?"
	if strings.Contains(o.request.Path, "?") {
		separator = "&"
	}
	o.request.Path += separator + "ack=replicated&wait=" + wait.Truncate(time.Millisecond).String()
	return o
}

// Try asks each node at most once. See [client.Client.Try].
func (o Operation[T]) Try(ctx context.Context, c *client.Client) (response T, err error) {
	err = o.TryInto(ctx, c, &response)
	return response, err
}

// TryInto is Try for a caller that decodes the response into its own type.
func (o Operation[T]) TryInto(ctx context.Context, c *client.Client, response any) error {
	raw, err := c.Try(ctx, o.request)
	if err != nil {
		return err
	}
	return raw.Decode(response)
}

// Do retries temporary failures until ctx ends. See [client.Client.Do].
func (o Operation[T]) Do(ctx context.Context, c *client.Client) (response T, err error) {
	raw, err := c.Do(ctx, o.request)
	if err == nil {
		err = raw.Decode(&response)
	}
	return response, err
}

// WithQuery appends the parameters that are not zero to a path.
func WithQuery(path string, params map[string]any) string {
	query := url.Values{}
	for name, param := range params {
		if value := reflect.ValueOf(param); !value.IsZero() {
			query.Set(name, fmt.Sprint(reflect.Indirect(value)))
		}
	}
	return strings.TrimSuffix(path+"?"+query.Encode(), "?")
}
