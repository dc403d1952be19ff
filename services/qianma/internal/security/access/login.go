package access

import (
	"context"
	"net"
	"net/http"
	"os"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/api/nodeapi"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

type loginCommand struct {
	connectionFlags
	Out  string `required:"" help:"Directory for the access token." type:"path" placeholder:"DIR"`
	Role string `help:"The role to act in, if you have several grants." placeholder:"ROLE"`
}

const (
	signInMax   = 10 * time.Minute // long enough to fetch a phone for a second factor
	providerMax = 20 * time.Second
)

// Run signs in through a browser. It listens on loopback for the identity provider's redirect.
func (c *loginCommand) Run(ctx context.Context, out *term.Output, conn *connection) error {
	conn.timeout = providerMax
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer l.Close()
	a, err := nodeapi.SignIn(nodeapi.SignInRequest{Redirect: "http://" + l.Addr().String() + "/"}).Try(ctx, conn.client(""))
	if err != nil {
		return err
	}
	out.Println("sign in with a browser on this machine: " + a.URL)
	code, err := awaitRedirect(ctx, l, a.State)
	if err != nil {
		return err
	}
	body := nodeapi.FinishSignInRequest{State: a.State, Nonce: a.Nonce, Verifier: a.Verifier, Redirect: a.Redirect, Code: code, Role: c.Role}
	response, err := nodeapi.FinishSignIn(body).Try(ctx, conn.client(""))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(c.Out, 0o700); err != nil {
		return err
	}
	return savePass(out, c.Out, response.Pass)
}

// awaitRedirect waits for the provider to redirect the browser, and returns the authorization code.
func awaitRedirect(ctx context.Context, l net.Listener, state string) (string, error) {
	codes := make(chan string, 1)
	s := &http.Server{ReadHeaderTimeout: providerMax, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		q := r.URL.Query()
		if r.Method != http.MethodGet || r.URL.Path != "/" || q.Get("state") != state {
			w.WriteHeader(http.StatusNotFound)
			return
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = w.Write([]byte("Go on in the terminal. This page can be closed.\n请回到终端继续，本页可以关闭。\n"))
		select {
		case codes <- q.Get("code"):
		default:
		}
	})}
	go func() { _ = s.Serve(l) }() // ends with Shutdown
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		_ = s.Shutdown(ctx) // let the response reach the browser
	}()
	select {
	case code := <-codes:
		if code == "" {
			return "", problem.New(problem.Unauthenticated, "the identity provider did not let you in", "sign in again")
		}
		return code, nil
	case <-time.After(signInMax):
		return "", problem.New(problem.Unauthenticated, "no browser came back within ten minutes", "sign in again")
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

type emergencyCommand struct {
	province.Flags
	Principal string `arg:"" optional:"" help:"Who needs the access token. Prints a request for another operator."`
	Role      string `help:"The role to act in, if there are several grants." placeholder:"ROLE"`
	Reason    string `help:"Why." placeholder:"TEXT"`
	Confirm   string `help:"The request that another operator made: gives the access token." placeholder:"REQUEST"`
	Out       string `help:"Directory for the access token." type:"path" placeholder:"DIR"`
}

func (c *emergencyCommand) Run(ctx context.Context, out *term.Output) error {
	requests := c.Principal != "" && c.Confirm == "" && c.Out == ""
	confirms := c.Principal == "" && c.Confirm != "" && c.Out != ""
	if !requests && !confirms {
		return problem.New(problem.Invalid, "it is not clear which of the two operators you are", "the first names the person and a --reason; the second sends --confirm REQUEST --out DIR")
	}
	conn, err := open(ctx, c.Flags, access.Operator)
	if err != nil {
		return err
	}
	body := nodeapi.EmergencyAccessRequest{Principal: c.Principal, Role: c.Role, Reason: c.Reason, Request: c.Confirm}
	response, err := nodeapi.EmergencyAccess(body).Try(ctx, conn.client(""))
	if err != nil {
		return err
	}
	if c.Principal != "" {
		out.Println("another operator, within 15 minutes: qianma access emergency --out DIR --confirm " + response.Request)
		return nil
	}
	if err := os.MkdirAll(c.Out, 0o700); err != nil {
		return err
	}
	return savePass(out, c.Out, response.Pass)
}
