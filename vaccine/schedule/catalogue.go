package schedule

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"maps"
	"slices"
	"sync"
)

// Ids with a fixed meaning.
const (
	National = "cn"       // the default schedule
	Covid    = "covid-19" // the product whose doses are stored as DoseGiven facts
)

// CovidFrom is the first day of a dose against COVID-19. From then on, a bare number beside a batch
// and a dose number may be a site's own code for one.
const CovidFrom = "2020-07-01"

var (
	//go:embed products.json
	productsFile []byte
	//go:embed cn.json
	nationalFile []byte

	// Example is a second schedule: that of the United States for measles, mumps and rubella. It is
	// not in force until it is published.
	//
	//go:embed us-mmr.json
	Example []byte
)

// Catalogue holds the files in force, and indexes their products. It is safe for concurrent use.
type Catalogue struct {
	files    map[string]*File
	products map[string]*Product
	all      []*Product            // sorted by ID
	names    map[string][]*Product // by keyOf; a nil entry: no vaccine; several: files published during a partition disagree
	words    map[string][]*Product // the same without codes, by fold; used only to reject and suggest
	faults   faults
}

// Shipped returns the built-in catalogue, which applies until the province publishes a file.
var Shipped = sync.OnceValue(func() *Catalogue {
	var files []*File
	for _, raw := range [][]byte{productsFile, nationalFile} {
		f, err := Parse(raw)
		if err != nil {
			panic("schedule: " + err.Error())
		}
		files = append(files, f)
	}
	return new(Catalogue).With(files...)
})

// With returns a catalogue with the published files added. Their order does not matter, and they may disagree.
func (c *Catalogue) With(files ...*File) *Catalogue {
	out := &Catalogue{files: map[string]*File{}, products: map[string]*Product{}, names: map[string][]*Product{}, words: map[string][]*Product{}}
	maps.Copy(out.files, c.files)
	for _, f := range files {
		if current := out.files[f.ID]; current == nil || cmp.Or(cmp.Compare(f.Version, current.Version), bytes.Compare(f.Bytes(), current.Bytes())) > 0 {
			out.files[f.ID] = f
		}
	}
	for _, f := range out.Files() {
		for i := range f.Products {
			out.addProduct(&f.Products[i])
		}
		for _, w := range f.NoVaccine {
			out.addWord(w, nil)
		}
	}
	out.all = slices.SortedFunc(maps.Values(out.products), func(a, b *Product) int { return cmp.Compare(a.ID, b.ID) })
	return out
}

func (c *Catalogue) addProduct(p *Product) {
	first := cmp.Or(c.products[p.ID], p) // a second entry adds codes and words
	c.products[p.ID] = first
	c.faults.unless(first.sameAs(p), "product %s: two files give it other diseases, or say otherwise whether it is live or vague", p.ID)
	for _, code := range append([]string{p.ID}, p.Codes...) {
		c.addName("code", code, first)
	}
	for _, w := range append([]string{p.Name.ZH, p.Name.EN}, p.Words...) {
		c.addWord(w, first)
	}
}

func (p *Product) sameAs(q *Product) bool {
	return p.Live == q.Live && p.Vague == q.Vague && sameSet(p.Diseases, q.Diseases)
}

func sameSet(a, b []string) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(d string) bool { return !slices.Contains(b, d) })
}

func (c *Catalogue) addWord(w string, p *Product) {
	c.addName("word", w, p)
	key := fold(w)
	c.words[key] = append(c.words[key], p)
}

func (c *Catalogue) addName(what, text string, p *Product) {
	key := keyOf(text)
	c.faults.unless(key != "" && fold(text) != "", "%s: the %s %.48q says nothing", p.label(), what, text)
	if key == "" {
		return
	}
	for _, other := range c.names[key] {
		c.faults.unless(other == p, "the %s %.48q has two meanings: %s and %s", what, text, other.label(), p.label())
	}
	if !slices.Contains(c.names[key], p) {
		c.names[key] = append(c.names[key], p)
	}
}

func (p *Product) label() string {
	if p == nil {
		return "no_vaccine"
	}
	return "product " + p.ID
}

// Check returns the reasons why a file cannot be added. A file that is already in force passes.
func (c *Catalogue) Check(f *File) error {
	var e faults
	if current := c.files[f.ID]; current != nil {
		e.unless(f.Version > current.Version || bytes.Equal(f.Bytes(), current.Bytes()), "the file: version %d of %s is in force, so a change needs a higher one", current.Version, f.ID)
	}
	next := c.With(f)
	for _, fault := range next.faults {
		e.unless(slices.ContainsFunc(c.faults, func(old error) bool { return old.Error() == fault.Error() }), "%w", fault)
	}
	for _, p := range c.all {
		e.unless(next.products[p.ID] != nil, "product %s: it cannot be left out, as stored doses may name it", p.ID)
	}
	e.unless(f.ID != National || len(f.Courses) > 0, "the file: %s needs courses", National)
	for _, disease := range f.diseases() {
		e.unless(slices.ContainsFunc(next.all, func(p *Product) bool { return p.covers(disease) }), "no product covers %s", disease)
	}
	var named []string
	for _, l := range f.LiveIntervals {
		named = slices.Concat(named, l.First, l.Then)
	}
	for _, course := range f.Courses {
		for _, s := range course.Series {
			named = append(named, s.Products...)
		}
	}
	for _, id := range named {
		e.unless(next.products[id] != nil || slices.Contains(routes, id), "%.48q is no product", id)
	}
	return errors.Join(e...)
}

// Files returns the files in force, sorted by ID.
func (c *Catalogue) Files() []*File {
	return slices.SortedFunc(maps.Values(c.files), func(a, b *File) int { return cmp.Compare(a.ID, b.ID) })
}

// File returns the file in force with the given ID, or nil.
func (c *Catalogue) File(id string) *File { return c.files[id] }

// Product returns the product with the given ID, or nil.
func (c *Catalogue) Product(id string) *Product { return c.products[id] }

// NameOf returns a product's name, or its ID if the product is unknown.
func (c *Catalogue) NameOf(id string) Name {
	if p := c.products[id]; p != nil {
		return p.Name
	}
	return Name{id, id}
}

// Products returns all products, sorted by ID.
func (c *Catalogue) Products() []*Product { return c.all }

// Covers reports whether the product with the given ID protects against a disease.
func (c *Catalogue) Covers(product, disease string) bool { return c.products[product].covers(disease) }

func (p *Product) covers(disease string) bool {
	return p != nil && slices.Contains(p.Diseases, disease)
}

// MethodFiles is the RPC method with which a display returns a Listing.
const MethodFiles = "display.schedules"

// Listing is the JSON form of the files in force.
type Listing struct {
	Files []*File `json:"files"`
}

// Catalogue returns the built-in catalogue with the listing's files added.
func (l Listing) Catalogue() *Catalogue {
	return Shipped().With(slices.DeleteFunc(l.Files, func(f *File) bool { return f == nil })...)
}
