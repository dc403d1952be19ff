package geo

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"slices"

	"github.com/golang/geo/s2"
)

// MaxCorners bounds a Shape: each edge is compared with every other.
const MaxCorners = 500

// Geometry is a Polygon or MultiPolygon of GeoJSON, as it is sent and shown.
type Geometry struct {
	Type        string         `json:"type"`
	Coordinates jsontext.Value `json:"coordinates"`
	Datum       Datum          `json:"datum"`
}

// The errors of Geometry.Shape, besides the errors of its positions.
var (
	ErrGeometry = errors.New("the shape is no Polygon or MultiPolygon of [longitude, latitude]")
	ErrCorners  = errors.New("the shape has more than 500 corners")
	ErrEmpty    = errors.New("a ring encloses less than a square metre")
	ErrCrossing = errors.New("a ring crosses or touches itself, or crosses another")
	ErrHole     = errors.New("a hole lies outside its polygon")
)

// Shape is a checked Geometry.
type Shape struct {
	Geometry     // a MultiPolygon in millionths of degrees of WGS-84, with closed rings that run as RFC 7946 asks
	Corners      []Point
	SquareMetres float64 // within the outlines, holes included
	Reversed     bool    // an outline ran clockwise
}

// MultiPolygon is the Geometry of a Shape's coordinates.
func MultiPolygon(coordinates []byte) Geometry { return Geometry{"MultiPolygon", coordinates, WGS84} }

// Shape checks and converts the geometry. A ring means the smaller of the two parts of the earth that it bounds.
func (g Geometry) Shape() (Shape, error) {
	polygons, err := g.polygons()
	if err != nil {
		return Shape{}, err
	}
	var s Shape
	var loops []*s2.Loop
	for _, polygon := range polygons {
		outline := len(loops)
		for i := range polygon {
			ring, err := g.ring(polygon[i], MaxCorners-len(s.Corners))
			if err != nil {
				return Shape{}, err
			}
			loop := loopOf(ring)
			if loops = append(loops, loop); slices.ContainsFunc(loops, func(other *s2.Loop) bool { return crosses(loop, other) }) {
				return Shape{}, ErrCrossing
			}
			clockwise := !loop.IsNormalized()
			loop.Normalize()
			switch size := loop.Area() * earthRadius * earthRadius; {
			case size < 1:
				return Shape{}, ErrEmpty
			case i == 0:
				s.SquareMetres, s.Reversed = s.SquareMetres+size, s.Reversed || clockwise
			case !loops[outline].Contains(loop):
				return Shape{}, ErrHole
			}
			s.Corners, polygon[i] = append(s.Corners, ring...), closed(ring, clockwise == (i == 0))
		}
	}
	raw, err := json.Marshal(polygons)
	s.Geometry = MultiPolygon(raw)
	return s, err
}

type positions = [][]float64

func (g Geometry) polygons() ([][]positions, error) {
	all, err := make([][]positions, 1), ErrGeometry
	switch g.Type {
	case "Polygon":
		err = json.Unmarshal(g.Coordinates, &all[0])
	case "MultiPolygon":
		err = json.Unmarshal(g.Coordinates, &all)
	}
	if err != nil || len(all) == 0 || slices.ContainsFunc(all, func(p []positions) bool { return len(p) == 0 }) {
		return nil, ErrGeometry
	}
	return all, nil
}

// ring converts a ring to its corners, each listed once, whether or not the first was repeated at the end.
func (g Geometry) ring(written positions, most int) (ring []Point, err error) {
	if len(written) > most+1 {
		return nil, ErrCorners
	}
	for _, at := range written {
		if len(at) < 2 {
			return nil, ErrGeometry
		}
		p, err := Position{at[1], at[0], g.Datum}.Point()
		if err != nil {
			return nil, err
		}
		ring = append(ring, FromE6(p.E6()))
	}
	if ring = slices.Compact(ring); len(ring) > 1 && ring[0] == ring[len(ring)-1] {
		ring = ring[:len(ring)-1]
	}
	if len(ring) < 3 {
		return nil, ErrEmpty
	}
	return ring, nil
}

func loopOf(ring []Point) *s2.Loop {
	points := make([]s2.Point, len(ring))
	for i, p := range ring {
		points[i] = s2.PointFromLatLng(p.LatLng())
	}
	return s2.LoopFromPoints(points)
}

// crosses reports whether two loops cross, or one loop crosses itself, which s2's Validate does not check.
func crosses(a, b *s2.Loop) bool {
	for i := range a.NumVertices() {
		edge := s2.NewChainEdgeCrosser(a.Vertex(i), a.Vertex(i+1), b.Vertex(0))
		for j := range b.NumVertices() {
			if edge.ChainCrossingSign(b.Vertex(j+1)) == s2.Cross || a == b && i != j && a.Vertex(i) == a.Vertex(j) {
				return true
			}
		}
	}
	return false
}

func closed(ring []Point, reverse bool) (out positions) {
	for _, p := range append(ring, ring[0]) {
		out = append(out, []float64{p.Lon, p.Lat})
	}
	if reverse {
		slices.Reverse(out)
	}
	return out
}
