package listrows

import (
	"crypto/sha256"
	"fmt"
	"hash"
	"maps"
	"strings"

	"qianma/internal/sheet"
)

// UploadDigest returns a hash that identifies an upload once its files are written to it, alike for the command and the
// page. It covers the read options, except the sender, the title and the reason, which describe the list.
func UploadDigest(opt sheet.Options) hash.Hash {
	columns := maps.Clone(opt.Columns)
	maps.DeleteFunc(columns, func(field, value string) bool {
		return strings.HasPrefix(value, "=") && (field == "operator" || field == "evidence" || field == "reason")
	})
	sum := sha256.New()
	fmt.Fprintf(sum, "%q %q %v\n", columns, opt.Set, opt.Hidden)
	if opt.Encoding != nil {
		fmt.Fprint(sum, opt.Encoding)
	}
	if opt.Profile != nil {
		fmt.Fprint(sum, opt.Profile)
	}
	return sum
}
