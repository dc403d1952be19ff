package areafile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/domain/geo"
	"qianma/internal/sheet"
	"qianma/internal/sheet/lazyregexp"
)

// object is a FeatureCollection, a Feature or a bare geometry.
type object struct {
	Type        string
	Name        any // the layer's name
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

// shape returns a feature's geometry, or nil if it has none. All stated datums must agree.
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

// toolProperty matches NAME=JSON of the properties that map tools add: styles, measurements and ids.
var toolProperty = lazyregexp.New(`(?i)^(?:` +
	`(?:(?:stroke|fill|marker|icon)(?:-[a-z-]+)?|label-[a-z-]+|style(?:url|hash|maphash)|_(?:umap|storage)_options|tessellate|extrude|visibility|altitudemode|draworder|` +
	`@id|osm_(?:way_)?id|globalid|landuse|name:en|center|centroid|parent|acroutes|childrennum|subfeatureindex)=[[:ascii:]]*|` +
	`(?:shape_+)?(?:area|leng|length|perimeter)=[-+.e0-9]+|building="[a-z_]{3,}"|level="(?:district|street)")$`)

// cells encodes a feature's properties as a one-row JSON list, keyed by the layer's name, which may say that the area is
// lifted.
func (o *object) cells(layer any) []byte {
	maps.DeleteFunc(o.Properties, func(name string, raw json.RawMessage) bool {
		return toolProperty.MatchString(name+"="+string(raw)) && !bytes.Contains(raw, []byte(`\u`))
	})
	var rows any = []any{o.Properties}
	if name, _ := layer.(string); name != "" {
		rows = map[string]any{name: rows}
	}
	text, _ := json.Marshal(rows) // cannot fail: the values came from JSON
	return text
}

// usualMember matches the names of members that any object may have: GeoJSON's own, and those that map tools add.
var usualMember = lazyregexp.New(`(?i)^(?:type|id|bbox|crs|datum|geometry(?:_name)?|coordinates|generator|copyright|timestamp|totalfeatures|number(?:matched|returned)|[a-z]+_coordinate_resolution|_umap_options)$`)

// members are the members of one JSON object.
type members map[string]json.RawMessage

// check refuses a filled member that is neither usual, read nor ignored.
func (m members) check(opt sheet.Options, read ...string) error {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		field, named := opt.Columns[name]
		empty := slices.Contains([]string{"null", `""`, "{}", "[]"}, string(m[name]))
		if empty || named && field == "" || usualMember.MatchString(name) || slices.Contains(read, strings.ToLower(name)) {
			continue
		}
		return unreadable(fmt.Sprintf("the member %.40q is not read, and may lift areas or change them", name),
			"write what it changes into the properties of each feature; then take it out, or name it with --ignore")
	}
	return nil
}

// checkMembers rejects a file that has unknown data outside the properties of its features.
func checkMembers(text []byte, opt sheet.Options) error {
	var top members
	var layer struct{ Features []members }
	if err := cmp.Or(decode(text, &top), decode(text, &layer)); err != nil {
		return err
	}
	if layer.Features == nil {
		return top.check(opt, "name", "properties")
	}
	for _, feature := range layer.Features {
		if err := feature.check(opt, "properties"); err != nil {
			return err
		}
	}
	return top.check(opt, "name", "features")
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
		one, err := readTable(feature.cells(top.Name), opt)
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
			f.addOnce(row)
		}
		f.Omitted, f.Notes = f.Omitted+one.Omitted, append(f.Notes, one.Notes...)
	}
	slices.Sort(f.Notes)
	f.Notes = slices.Compact(f.Notes)
	if err := checkMembers(text, opt); err != nil {
		return nil, err
	}
	return f, nil
}
