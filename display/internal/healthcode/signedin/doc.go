// Package signedin keeps in a code server's memory what every opening asks of display's facts: whether a device
// is signed in for a person, and what that person's applications say. Reading those rows would take a third of an
// opening's CPU, and in a large province it would wait for the disk.
//
// Sessions and applications change about once a year, and most openings are a person's first at their server.
// So a [Filler] reads all sessions ahead, and a [Table] keeps 20 bytes for each.
//
// # The table only says yes
//
// A table may lack anybody, and the request then reads the rows as a display does. It lacks:
//
//   - people whom the first pass after a start has not reached;
//   - people with a fact of the last second or two;
//   - sessions that do not fit in its memory;
//   - sessions on their last day, and sessions that depend on a guardian or a consent.
//
// # The table has no rules
//
// The filler calls the functions that a request would call, on a view that hides erased people, and keeps their
// results. A result is kept only if those functions have read nothing but the person's own rows, because only
// facts about the person remove it again.
//
// # The table is never older than the rows
//
// For example, a session ends while the filler reads its person:
//
//	The fold of SessionEnded        The filler
//	                                takes the changed people, and waits for the folds under way
//	                                opens a view, which shows the session
//	drops the person
//	commits; views show the end
//	                                does not store the person, who was dropped since
//	                                takes the changed people, and reads the person again
//
// A fold drops the person before it commits. If the drop comes before the filler takes the changed people, the
// filler waits for the commit before it opens its view. If the drop comes later, the filler discards what it has
// read. Erasures and sweeps drop people in the same way.
package signedin
