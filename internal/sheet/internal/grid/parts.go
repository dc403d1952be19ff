package grid

import (
	"archive/zip"
	"errors"
	"io"
	"net/url"
	"path"
	"strings"
)

// parts are the files of a workbook that is a zip archive, by their partName.
type parts struct {
	files map[string]*zip.File
	io.Closer
}

// partName normalises a part's name, since programs differ in case and slashes.
func partName(name string) string {
	return strings.ToLower(strings.TrimPrefix(path.Clean("/"+strings.ReplaceAll(name, `\`, "/")), "/"))
}

func partsOf(z *zip.Reader, closer io.Closer) parts {
	p := parts{files: map[string]*zip.File{}, Closer: closer}
	for _, f := range z.File {
		p.files[partName(f.Name)] = f
	}
	return p
}

func (in Input) parts() (parts, error) {
	z, closer, err := in.archive()
	if err != nil {
		return parts{}, err
	}
	return partsOf(z, closer), nil
}

func (p parts) has(name string) bool { return p.files[name] != nil }

func (p parts) open(name string) (io.ReadCloser, error) {
	if !p.has(name) {
		return nil, damaged(errors.New("a part of the workbook is missing"))
	}
	f, err := p.files[name].Open()
	return f, damaged(err)
}

// walk calls fn for every start tag in a part. A missing part counts as empty.
func (p parts) walk(name string, fn func(x *elements, name string) error) error {
	if !p.has(name) {
		return nil
	}
	f, err := p.open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	x := newElements(f)
	return x.Each(func(name string) error { return fn(x, name) })
}

// relationships calls fn for each existing part that the part named of refers to, with the relationship's ID and the last
// word of its type. The archive itself is the part "".
func (p parts) relationships(of string, fn func(id, kind, part string)) error {
	dir, file := path.Split(of)
	return p.walk(dir+"_rels/"+file+".rels", func(x *elements, _ string) error {
		target := x.attribute("Target")
		unescaped, _ := url.PathUnescape(target) // a badly escaped target is tried unchanged
		for _, name := range []string{target, unescaped} {
			if !strings.HasPrefix(name, "/") && p.has(partName(dir+name)) {
				name = dir + name
			}
			if name = partName(name); p.has(name) {
				fn(x.attribute("Id"), path.Base(x.attribute("Type")), name)
				break
			}
		}
		return nil
	})
}

// main returns the name of an Office file's main part, or "" for any other archive.
func (p parts) main() (name string, err error) {
	for _, usual := range []string{"word/document.xml", "xl/workbook.bin", "xl/workbook.xml"} {
		if p.has(usual) {
			name = usual
		}
	}
	err = p.relationships("", func(_, kind, part string) {
		if kind == "officeDocument" {
			name = part
		}
	})
	return name, err
}
