package help

import (
	"qianma/cluster/machine"
	"qianma/display/displaypb"
)

// Each calls fn with every stored request of a person, however old. about is the request's id, which also
// identifies its task.
func Each(r machine.Reader, p displaypb.Person, fn func(about displaypb.ID, f *displaypb.HelpRequested)) {
	for _, x := range requestsSince(r, ofPerson(p), 0) {
		fn(x.id, x.HelpRequested)
	}
}
