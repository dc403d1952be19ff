package taskstore

import (
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"qianma/display/displaypb"
	pb "qianma/middle-store/middlestorepb"
)

// subjectFilter is a Bloom filter of the indexed subjects, with one bit for each: a subject is a hash
// already. Every swab in the province changes a subject, and the filter spares nearly all of them a seek.
// It forgets nothing until the store is opened again.
type subjectFilter []uint64

func (f subjectFilter) word(subject uint32) *uint64 { return &f[int(subject/64)%len(f)] }
func (f subjectFilter) add(subject uint32)          { *f.word(subject) |= 1 << (subject % 64) }
func (f subjectFilter) lacks(subject uint32) bool   { return *f.word(subject)&(1<<(subject%64)) == 0 }

// fillSubjects makes a filter of an eighth of the block cache's size.
func (s *Store) fillSubjects() error {
	const wordBytes = 8
	s.subjects = make(subjectFilter, s.cfg.CacheBytes/8/wordBytes)
	return scan(s.db, []byte{tagSubject}, []byte{tagSubject + 1}, func(key []byte) bool {
		s.subjects.add(parseSubject(key))
		return true
	})
}

// lookupSubjects bounds how long Concerned keeps readers waiting.
const lookupSubjects = 2048

// Concerned returns the names of the tubes that depend on any of the subjects. A name may repeat.
func (s *Store) Concerned(subjects []uint32) (names []string, err error) {
	for some := range slices.Chunk(subjects, lookupSubjects) {
		err := s.use(func() error {
			found, err := s.concerned(some...)
			names = append(names, found...)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return names, nil
}

func (s *Store) concerned(subjects ...uint32) (names []string, err error) {
	wanted := slices.DeleteFunc(slices.Clone(subjects), s.subjects.lacks)
	if len(wanted) == 0 {
		return nil, nil
	}
	slices.Sort(wanted)
	err = iterate(s.db, tagSubject, func(it *pebble.Iterator) {
		for _, subject := range slices.Compact(wanted) {
			prefix := subjectPrefix(subject)
			for ok := it.SeekGE(prefix); ok && parseSubject(it.Key()) == subject; ok = it.Next() {
				names = append(names, string(it.Key()[len(prefix):]))
			}
			if !it.Valid() { // the next seek would clear an error
				return
			}
		}
	})
	return names, err
}

// Located is a task with the name of its tube. Callers share it, and must not modify it.
type Located struct {
	Tube string
	Task Task
}

type taskID struct {
	about  displaypb.ID
	person displaypb.Person
}

// cacheBytesPerLocated sizes the cache of located tasks at about a third of the block cache.
const cacheBytesPerLocated = 1 << 10

// Locate finds a task, or returns nil. Tasks are cached, because every open office page asks for
// the head of its worklist again and again. The same pointer is returned only while the task is unchanged.
func (s *Store) Locate(about displaypb.ID, person displaypb.Person) (found *Located, err error) {
	id := taskID{about, person}
	err = s.use(func() (err error) {
		if s.located[id] == nil {
			err = s.cacheTubeOf(id)
		}
		found = s.located[id]
		return err
	})
	return found, err
}

// cacheTubeOf caches all tasks of the tube that has a task, because a pool's people share a page.
func (s *Store) cacheTubeOf(id taskID) error {
	names, err := s.concerned(pb.PersonSubject(pb.PersonID(id.person)))
	if err != nil {
		return err
	}
	for _, name := range names {
		var tube Tube
		if _, err := get(s.db, tubeKey(name), &tube); err != nil {
			return err
		}
		if tube.Find(id.about, id.person) == nil {
			continue
		}
		if int64(len(s.located)) >= s.cfg.CacheBytes/cacheBytesPerLocated {
			clear(s.located)
		}
		for _, task := range tube.Tasks {
			s.located[taskID{task.Position.About, task.Position.Person}] = &Located{name, task}
		}
		break
	}
	return nil
}

// dropLocated takes a tube's tasks out of the cache. The tube may be nil.
func (s *Store) dropLocated(tube *Tube) {
	if tube == nil {
		return
	}
	for i := range tube.Tasks {
		at := &tube.Tasks[i].Position
		delete(s.located, taskID{at.About, at.Person})
	}
}
