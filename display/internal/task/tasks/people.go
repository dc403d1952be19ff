package tasks

import (
	"qianma/display/displaypb"
	"qianma/internal/domain/identity"
)

// tubesPerPage bounds a call of PeopleOfTubes.
const tubesPerPage = 200

// PeopleOfTubes pages through the people whom a result may colour, whether or not they were called. after is ""
// or the previous page's next, which is "" at the end. The last page also has the people of each Lister.
func (h *Handler) PeopleOfTubes(after string) (people []identity.Person, next string, err error) {
	if !h.store.Available() {
		return nil, "", nil
	}
	names, err := h.store.After(after, tubesPerPage)
	if err != nil {
		return nil, "", err
	}
	tubes, err := h.store.Tubes(names)
	for _, tube := range tubes {
		for i := range tube.Tasks {
			if task := &tube.Tasks[i]; task.Queue.Kind != KindStray {
				people = append(people, identity.Person(task.Position.Person))
			}
		}
	}
	if len(names) == tubesPerPage {
		return people, names[len(names)-1], err
	}
	for _, l := range h.listers {
		l.Listed(func(_ string, p displaypb.Person) { people = append(people, identity.Person(p)) })
	}
	return people, "", err
}
