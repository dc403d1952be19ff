//go:build system

package systemtest

import (
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"os"
	"slices"

	"github.com/chromedp/chromedp"
)

const (
	stripHeight = 712
	stripGap    = 12
	stripBytes  = 120_000
)

// screenshots writes the README's strip: a phone, a gate that stops a red code, the operator's page.
func (b *browser) screenshots(links demoLinks, file string) {
	var shots []image.Image
	shoot := func(title, lang string, width int64, ready string) {
		b.do(chromedp.EmulateViewport(width, stripHeight))
		b.open(links[title].url)
		eval[bool](b, fmt.Sprintf(`store.set("lang", %q); true`, lang))
		b.reload()
		b.holds(title+" is ready for its picture", ready)
		raw, err := chromedp.Run(b.ctx, chromedp.CaptureScreenshot())
		if err != nil {
			b.t.Fatal(err)
		}
		shot, err := png.Decode(bytes.NewReader(raw))
		if err != nil {
			b.t.Fatal(err)
		}
		shots = append(shots, shot)
	}
	shoot("green phone", "zh", 340, live+` === "green" && $("word").textContent === "绿码" && !$("picture").hidden`)
	var red answer
	links.ask(b.t, "red phone", "/v1/code", &red)
	shoot("gate", "zh", 340, fmt.Sprintf(`take(%q).then(() => { small(); document.activeElement.blur(); return document.body.dataset.colour === "red"; })`, red.Token))
	const filled = `!/p99 [\d.]+\ss/.test(document.body.innerText)` // the figures no longer cover the upload of the demo's week
	shoot("ops", "en", 760, filled+` && $("whole").dataset.well === "true" && !document.querySelector(".warn") && document.querySelectorAll(".leads").length >= 6`)

	var out bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, paletted(sideBySide(shots))); err != nil || out.Len() > stripBytes {
		b.t.Fatalf("the strip has %d bytes, of at most %d: %v", out.Len(), stripBytes, err)
	}
	if err := os.WriteFile(file, out.Bytes(), 0o644); err != nil {
		b.t.Fatal(err)
	}
}

func sideBySide(shots []image.Image) *image.RGBA {
	width := stripGap
	for _, s := range shots {
		width += s.Bounds().Dx() + stripGap
	}
	strip := image.NewRGBA(image.Rect(0, 0, width, stripHeight+2*stripGap))
	draw.Draw(strip, strip.Rect, image.NewUniform(color.Gray{Y: 0xc8}), image.Point{}, draw.Src)
	at := image.Pt(stripGap, stripGap)
	for _, s := range shots {
		draw.Draw(strip, s.Bounds().Add(at), s, image.Point{}, draw.Src)
		at.X += s.Bounds().Dx() + stripGap
	}
	return strip
}

// paletted keeps a picture's 256 commonest colours, which is plenty for flat pages.
func paletted(img *image.RGBA) *image.Paletted {
	count := map[color.RGBA]int{}
	for p := range slices.Chunk(img.Pix, 4) {
		count[color.RGBA{R: p[0], G: p[1], B: p[2], A: p[3]}]++
	}
	common := slices.SortedFunc(maps.Keys(count), func(a, b color.RGBA) int { return cmp.Compare(count[b], count[a]) })
	var palette color.Palette
	for _, c := range common[:min(256, len(common))] {
		palette = append(palette, c)
	}
	out := image.NewPaletted(img.Rect, palette)
	draw.Draw(out, out.Rect, img, image.Point{}, draw.Src)
	return out
}
