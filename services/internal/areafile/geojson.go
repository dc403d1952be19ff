package areafile

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"qianma/cluster/geo"
	"qianma/cluster/problem"
	"qianma/services/internal/sheet"
)

// object is a FeatureCollection, a Feature or a bare geometry.
type object struct {
	Type        string
	Datum       geo.Datum
	Features    []object
	Properties  map[string]json.RawMessage
	Geometry    *object
	Coordinates json.RawMessage
}

// RFC 7946 says WGS-84, but most Chinese files are not.
var errDatum = problem.New("datum_missing", "the datum of the coordinates is not named, or the file names another", "say it with --datum: gcj02 for Amap, Tencent and DataV, bd09 for Baidu, or wgs84")

func (o *object) features() []object {
	switch {
	case o.Features != nil:
		return o.Features
	case o.Coordinates != nil:
		return []object{{Geometry: o}}
	}
	return []object{*o}
}

// shape is nil for a feature without a geometry. All that name a datum have to agree.
func (o *object) shape(named ...geo.Datum) (*geo.Geometry, error) {
	if o.Geometry == nil {
		return nil, nil
	}
	named = append(named, o.Datum, o.Geometry.Datum)
	datum := geo.ParseDatum(string(cmp.Or(named...)))
	if datum == "" || slices.ContainsFunc(named, func(d geo.Datum) bool { return d != "" && geo.ParseDatum(string(d)) != datum }) {
		return nil, errDatum
	}
	return &geo.Geometry{Type: o.Geometry.Type, Coordinates: []byte(o.Geometry.Coordinates), Datum: datum}, nil
}

// Shape reads GeoJSON with one geometry.
func Shape(text []byte, datum geo.Datum) (*geo.Geometry, error) {
	var top object
	if err := decode(text, &top); err != nil {
		return nil, err
	}
	if all := top.features(); len(all) == 1 && all[0].Geometry != nil {
		return all[0].shape(datum, top.Datum)
	}
	return nil, unreadable("the file does not have exactly one shape", "send several areas with qianma upload areas")
}

// readFeatures reads each feature's properties as the cells of a row.
func readFeatures(text []byte, datum geo.Datum, opt sheet.Options) (*File, error) {
	var top object
	if err := decode(text, &top); err != nil {
		return nil, err
	}
	if len(top.Features) > maxRows {
		return nil, ErrLong
	}
	f := new(File)
	for i, feature := range top.features() {
		shape, err := feature.shape(datum, top.Datum)
		if err != nil {
			return nil, err
		}
		cells, _ := json.Marshal([]any{feature.Properties})            // they were read as JSON
		one, err := readTable(append([]byte("\ufeff"), cells...), opt) // the mark keeps so short a text from being taken for GB18030
		if err != nil {
			return nil, unreadable(fmt.Sprintf("feature %d: %s", i+1, problem.From(err).Message), problem.From(err).Fix)
		}
		if len(one.Rows)+one.Omitted != 1 {
			return nil, unreadable(fmt.Sprintf("feature %d does not say what it is", i+1), "give it the property name")
		}
		for _, row := range one.Rows {
			if row.Line = i + 1; row.Area != nil {
				row.Area.Shape = shape
			}
			f.Rows = append(f.Rows, row)
		}
		f.Omitted, f.Notes = f.Omitted+one.Omitted, append(f.Notes, one.Notes...)
	}
	slices.Sort(f.Notes)
	f.Notes = slices.Compact(f.Notes)
	return f, nil
}
