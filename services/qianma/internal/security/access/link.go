package access

import (
	"context"
	"net/url"
	"strings"

	"github.com/boombuler/barcode/qr"

	"qianma/cluster/node"
	"qianma/cluster/problem"
	"qianma/internal/api/nodeapi"
	"qianma/services/qianma/internal/cli/term"
)

// pageOf maps each role to the page on which it signs in.
var pageOf = map[string]string{
	"booth": "/booth", "lab": "/lab", "group": "/upload", "gate": "/gate", "citizen": "/", "sre": "/ops", "officer": "/office", "approver": "/office", "operator": "/office",
}

// linkFlags belong to commands that print a link to a page.
type linkFlags struct {
	Address *url.URL `help:"Where browsers reach the province, for the link. Else a display's public address." placeholder:"URL"`
	QR      bool     `name:"qr" help:"Also draw the link as a QR code."`
}

// origin returns the origin at which browsers reach the pages.
func (f *linkFlags) origin(ctx context.Context, conn *connection) (string, error) {
	if f.Address != nil {
		if f.Address.Host == "" {
			return "", problem.New(problem.Invalid, "--address is no URL", "write it as https://code.example")
		}
		return f.Address.Scheme + "://" + f.Address.Host, nil
	}
	var response node.DoorsAnswer
	if err := nodeapi.ShowDoors().TryInto(ctx, conn.client(""), &response); err != nil {
		return "", err
	}
	for _, d := range response.Doors {
		if u, err := url.Parse(d.URL); err == nil && d.Subsystem == "display" {
			return u.Scheme + "://" + u.Host, nil
		}
	}
	return "", nil // the link is then a path
}

func (f *linkFlags) printLink(out *term.Output, link string) error {
	out.Println("link   " + link)
	if !f.QR {
		return nil
	}
	picture, err := drawQR(link)
	out.Printf("%s", picture)
	return err
}

// drawQR draws two modules in each character, for a terminal with light text on a dark ground.
func drawQR(text string) (string, error) {
	const quiet = 4 // the width of the quiet zone, in modules
	code, err := qr.Encode(text, qr.M, qr.Auto)
	if err != nil {
		return "", err
	}
	n := code.Bounds().Dx()
	light := func(x, y int) int {
		if x >= 0 && y >= 0 && x < n && y < n {
			if r, _, _, _ := code.At(x, y).RGBA(); r == 0 {
				return 0
			}
		}
		return 1
	}
	var b strings.Builder
	for y := -quiet; y < n+quiet; y += 2 {
		for x := -quiet; x < n+quiet; x++ {
			b.WriteString([]string{" ", "▀", "▄", "█"}[light(x, y)+2*light(x, y+1)])
		}
		b.WriteByte('\n')
	}
	return b.String(), nil
}
