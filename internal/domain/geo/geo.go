// Package geo has positions on the earth.
//
// A Point is always WGS-84, and cannot be made from coordinates that do not name their datum: Chinese maps are shifted by
// hundreds of metres. No error repeats a position.
package geo

import (
	"errors"
	"math"

	"github.com/golang/geo/s2"
)

// earthRadius is the mean radius, in metres.
const earthRadius = 6_371_010

// Point is a position in degrees of WGS-84.
type Point struct{ Lat, Lon float64 }

// Position is coordinates as they are sent and shown.
type Position struct {
	Lat   float64 `json:"lat"`
	Lon   float64 `json:"lon"`
	Datum Datum   `json:"datum"`
}

// The errors of Position.Point.
var (
	ErrDatum = errors.New("the coordinates do not name their datum as wgs84, gcj02 or bd09")
	ErrRange = errors.New("the latitude is not within 90 degrees, or the longitude not within 180")
)

// Point converts the position.
func (p Position) Point() (Point, error) {
	at := Point{p.Lat, p.Lon}
	if !at.LatLng().IsValid() {
		return Point{}, ErrRange
	}
	switch ParseDatum(string(p.Datum)) {
	case WGS84:
		return at, nil
	case GCJ02:
		return invert(toGCJ, at), nil
	case BD09:
		return invert(toGCJ, invert(toBaidu, at)), nil
	}
	return Point{}, ErrDatum
}

// Position returns the point as a Position in WGS-84.
func (p Point) Position() Position { return Position{p.Lat, p.Lon, WGS84} }

// LatLng is the point for package s2.
func (p Point) LatLng() s2.LatLng { return s2.LatLngFromDegrees(p.Lat, p.Lon) }

// Metres is the distance to another point.
func (p Point) Metres(to Point) float64 {
	return p.LatLng().Distance(to.LatLng()).Radians() * earthRadius
}

// E6 is the point as it is stored, in millionths of a degree.
func (p Point) E6() (lat, lon int32) {
	return int32(math.Round(p.Lat * 1e6)), int32(math.Round(p.Lon * 1e6))
}

// FromE6 undoes E6.
func FromE6(lat, lon int32) Point { return Point{float64(lat) / 1e6, float64(lon) / 1e6} }

// Centre is the middle of one or more points.
func Centre(points []Point) Point {
	var sum s2.Point
	for _, p := range points {
		sum.Vector = sum.Add(s2.PointFromLatLng(p.LatLng()).Vector)
	}
	middle := s2.LatLngFromPoint(sum)
	return FromE6(middle.Lat.E6(), middle.Lng.E6())
}
