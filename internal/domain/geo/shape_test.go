package geo

import (
	"errors"
	"math"
	"strings"
	"testing"
)

// corners spells a square of a hundredth of a degree (a to d), and a triangle in it (x to z).
var corners = strings.NewReplacer("a", "[106.7,26.5]", "b", "[106.71,26.5]", "c", "[106.71,26.51]", "d", "[106.7,26.51]",
	"x", "[106.702,26.503]", "y", "[106.704,26.503]", "z", "[106.704,26.506]")

func polygon(rings string) (Shape, error) {
	return Geometry{"Polygon", []byte("[" + corners.Replace(rings) + "]"), WGS84}.Shape()
}

func TestARingIsTheSameWhicheverWayItRuns(t *testing.T) {
	for rings, reversed := range map[string]bool{"[a,b,c,d,a],[x,z,y,x]": false, "[a,d,c,b,a],[x,y,z,x]": true, "[a,b,b,c,d],[x,y,z]": false} {
		s, err := polygon(rings)
		if err != nil || s.Reversed != reversed || string(s.Coordinates) != corners.Replace("[[[a,b,c,d,a],[x,z,y,x]]]") || math.Abs(s.SquareMetres-1112*995) > 1000 {
			t.Errorf("%s: %+v, %v", rings, s, err)
		}
	}
}

func TestBadRingsAreRefused(t *testing.T) {
	for rings, want := range map[string]error{
		"": ErrGeometry, "a,b,c": ErrGeometry, "[a,b,[1]]": ErrGeometry, "[]": ErrEmpty, "[a,b,a]": ErrEmpty, "[a,d,[106.7,26.52]]": ErrEmpty,
		"[a,c,b,d,a]": ErrCrossing, "[a,b,y,c,d,y]": ErrCrossing, "[a,b,c],[x,y,z]": ErrCrossing, "[x,y,z],[a,b,c,d]": ErrHole,
		"[a,b,[26.5,106.7]]": ErrRange, "[" + strings.Repeat("a,b,", MaxCorners) + "c]": ErrCorners,
	} {
		if _, err := polygon(rings); !errors.Is(err, want) {
			t.Errorf("%.40s: %v, want %v", rings, err, want)
		}
	}
}
