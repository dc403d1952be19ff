package client

// list is a queue of calls that supports removal from the middle. The links live in the
// calls, so that queueing allocates nothing; a call is in one list at most.
type list struct {
	head, tail *Call
	n          int
}

func (q *list) push(c *Call) {
	c.prev, c.next = q.tail, nil
	if q.tail == nil {
		q.head = c
	} else {
		q.tail.next = c
	}
	q.tail = c
	q.n++
}

func (q *list) remove(c *Call) {
	if c.prev == nil {
		q.head = c.next
	} else {
		c.prev.next = c.next
	}
	if c.next == nil {
		q.tail = c.prev
	} else {
		c.next.prev = c.prev
	}
	c.prev, c.next = nil, nil
	q.n--
}

func (q *list) shift() *Call {
	c := q.head
	q.remove(c)
	return c
}

func (q *list) pop() *Call {
	c := q.tail
	q.remove(c)
	return c
}
