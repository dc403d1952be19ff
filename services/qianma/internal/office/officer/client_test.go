package officer

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"qianma/services/qianma/internal/cli/term"
)

func TestADecisionThatOneCarrierHoldsSaysSo(t *testing.T) {
	for answer, warns := range map[string]bool{
		`{"receipt":{"level":"replicated"}}`:                          false,
		`{"receipt":{"level":"committed"}}`:                           true,
		`{"receipts":[{"level":"replicated"},{"level":"committed"}]}`: true,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, answer) }))
		t.Cleanup(server.Close)
		var at options
		at.Endpoint = []string{"unicom/display=" + server.URL}
		var out, notes strings.Builder
		for _, err := range []error{
			execute(t, &approveList{options: at, List: "f_1", Rows: 2}, term.New(&out, &notes)),
			execute(t, &withdrawList{options: at, List: "f_1", Reason: "wrong"}, term.New(&out, &notes)),
		} {
			if err != nil {
				t.Fatal(err)
			}
		}
		if n := strings.Count(notes.String(), "only unicom"); warns && n != 2 || !warns && n != 0 {
			t.Errorf("%s: %q", answer, &notes)
		}
	}
}

// execute runs a command as kong does, with the client if it takes one.
func execute(t *testing.T, command any, out *term.Output) error {
	c, takesClient := command.(interface {
		ProvideClient(context.Context) (*Client, error)
		Run(context.Context, *term.Output, *Client) error
	})
	if !takesClient {
		return command.(interface {
			Run(context.Context, *term.Output) error
		}).Run(t.Context(), out)
	}
	display, err := c.ProvideClient(t.Context())
	if err != nil {
		return err
	}
	return c.Run(t.Context(), out, display)
}
