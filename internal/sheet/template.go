package sheet

import (
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/schema"
)

// Template is an empty workbook for a kind of file, with Chinese headers.
func Template(name string) ([]byte, error) {
	kind, ok := schema.KindFiled(name)
	if !ok {
		return nil, problem.New(problem.NotFound, "there is no such kind of file", "name one of: "+strings.Join(schema.TemplateNames(), ", "))
	}
	var headers []string
	for _, field := range kind.Template {
		headers = append(headers, kind.Columns[kind.At(field)].Chinese())
	}
	return grid.EmptyWorkbook(headers)
}
