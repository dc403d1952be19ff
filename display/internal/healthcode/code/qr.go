package code

import (
	"bytes"
	"context"
	"encoding/base64"
	"image"
	"image/color"
	"image/png"
	"time"

	"github.com/boombuler/barcode/qr"

	"qianma/cluster/problem"
)

const (
	modulePixels = 5 // pixels along the side of a module, one square of a QR code
	quietZone    = 4 // modules of white margin, as the standard requires
)

// DrawQR draws a token as a PNG. Error correction level Q survives a cracked screen. Tokens use only the
// characters of the compact alphanumeric mode.
func DrawQR(text string) ([]byte, error) {
	square, err := qr.Encode(text, qr.Q, qr.AlphaNumeric)
	if err != nil {
		return nil, err
	}
	n := square.Bounds().Dx()
	side := (n + 2*quietZone) * modulePixels
	img := image.NewPaletted(image.Rect(0, 0, side, side), color.Palette{color.White, color.Black})
	for y := range n {
		row := img.Pix[(y+quietZone)*modulePixels*img.Stride:]
		for x := range n {
			if r, _, _, _ := square.At(x, y).RGBA(); r != 0 {
				continue
			}
			for dx := range modulePixels {
				row[(x+quietZone)*modulePixels+dx] = 1
			}
		}
		for dy := 1; dy < modulePixels; dy++ {
			copy(row[dy*img.Stride:(dy+1)*img.Stride], row[:img.Stride])
		}
	}
	var out bytes.Buffer
	enc := png.Encoder{CompressionLevel: png.BestSpeed}
	err = enc.Encode(&out, img)
	return out.Bytes(), err
}

// drawWait is how long a request may wait for a slot to draw its picture.
const drawWait = 300 * time.Millisecond

// drawLimited calls DrawQR when a slot is free, and gives up after drawWait. A picture costs a hundred
// times as much as a code, so pictures must not take all processors.
func (h *Handler) drawLimited(ctx context.Context, text string) ([]byte, error) {
	if text == "" {
		return nil, problem.New(problem.Unavailable, "there is no token to draw now", "show the colour in words and try again in a moment").After(time.Second)
	}
	ctx, cancel := context.WithTimeout(ctx, drawWait)
	defer cancel()
	select {
	case h.qr <- struct{}{}:
	case <-ctx.Done():
		return nil, problem.New(problem.Overloaded, "too many pictures are being drawn", "show the colour in words, or draw the token yourself, and try again in a moment").After(2 * time.Second)
	}
	defer func() { <-h.qr }()
	return DrawQR(text)
}

// picture returns a token's QR picture as a data URI. It returns "" if the picture cannot be drawn in time,
// so that the code is served without it.
func (h *Handler) picture(ctx context.Context, text string) string {
	raw, err := h.drawLimited(ctx, text)
	if err != nil {
		return ""
	}
	return "data:image/png;base64," + base64.StdEncoding.EncodeToString(raw)
}
