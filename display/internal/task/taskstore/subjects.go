package taskstore

import (
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"qianma/display/displaypb"
	pb "qianma/middle-store/middlestorepb"
)

const (
	// With this many words for a pool's dozen subjects, the filter has under one false positive in a thousand.
	filterWordsPerTube = 12
	filterGrowth       = 4
	minFilterWords     = 1 << 10
)

// growSubjects builds a larger filter if the tubes have outgrown it. The filter of a calm day fits into the
// processor's cache, and that of a wave takes up to a quarter of the block cache's size.
func (s *Store) growSubjects() error {
	const wordBytes = 8
	most := int(s.cfg.CacheBytes / 4 / wordBytes)
	needed := max(filterWordsPerTube*s.header.Tubes, minFilterWords)
	if len(s.subjects) >= min(needed, most) {
		return nil
	}
	s.subjects = make(pb.SubjectFilter, min(filterGrowth*needed, most))
	return scan(s.db, []byte{tagSubject}, []byte{tagSubject + 1}, func(key []byte) bool {
		s.subjects.Add(parseSubject(key))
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
	var wanted []uint32
	for _, subject := range subjects {
		if s.subjects.MayHave(subject) {
			wanted = append(wanted, subject)
		}
	}
	if len(wanted) == 0 {
		return nil, nil
	}
	slices.Sort(wanted)
	err = iterate(s.db, tagSubject, func(it *pebble.Iterator) {
		for _, subject := range slices.Compact(wanted) {
			prefix := appendSubject(nil, subject)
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
			err = s.cacheTask(id)
		}
		found = s.located[id]
		return err
	})
	return found, err
}

// cacheTask reads a task into the cache, if the task exists.
func (s *Store) cacheTask(id taskID) error {
	names, err := s.concerned(pb.PersonSubject(pb.PersonID(id.person)))
	if err != nil || len(names) == 0 {
		return err
	}
	return s.eachTube(names, func(name string, tube *Tube, _ []byte) error {
		if tube == nil {
			return nil
		}
		if task := tube.Find(id.about, id.person); task != nil {
			s.evictLocated()
			s.located[id] = &Located{name, *task}
		}
		return nil
	})
}

// evictLocated drops a random task if the cache is full.
func (s *Store) evictLocated() {
	for id := range s.located {
		if int64(len(s.located)) < s.cfg.CacheBytes/cacheBytesPerLocated {
			return
		}
		delete(s.located, id)
	}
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
