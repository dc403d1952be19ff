package wire

import (
	"container/heap"
	"errors"
	"io"
	"sync"
	"time"
)

// waitMax is how many packets may queue in one direction. Further packets are dropped, as on a link whose buffer is full.
const waitMax = 4096

// direction forwards packets in one direction. Packets leave in the order of their due times, and in arrival order for equal
// times.
type direction struct {
	shape *shape
	in    io.Reader
	out   io.Writer

	mu     sync.Mutex // protects the fields below
	queue  packetHeap
	closed bool
	more   chan struct{} // capacity 1: the head of the queue has changed
}

func newWay(s *shape, in io.Reader, out io.Writer) *direction {
	return &direction{shape: s, in: in, out: out, more: make(chan struct{}, 1)}
}

// packetMax is the size of the read buffer: enough for any device's MTU.
const packetMax = 64 << 10

// read queues packets until the device closes.
func (w *direction) read() error {
	defer w.end()
	buf := make([]byte, packetMax)
	for {
		n, err := w.in.Read(buf)
		if err != nil {
			return err
		}
		for _, p := range w.shape.pass(append([]byte(nil), buf[:n]...)) {
			w.put(p)
		}
	}
}

func (w *direction) end() {
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	w.ring()
}

func (w *direction) ring() {
	select {
	case w.more <- struct{}{}:
	default:
	}
}

func (w *direction) put(p timedPacket) {
	w.mu.Lock()
	full := len(w.queue.list) >= waitMax
	if !full {
		heap.Push(&w.queue, p)
	}
	w.mu.Unlock()
	if full {
		w.shape.overflowed()
		return
	}
	w.ring()
}

// send writes packets when they are due, until read has ended.
func (w *direction) send() {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		p, wait, more := w.next()
		switch {
		case !more:
			return
		case p != nil:
			// A device that is down or full drops the packet, as a real link does.
			_, _ = w.out.Write(p)
			continue
		case wait > 0:
			timer.Reset(wait)
		}
		select {
		case <-w.more:
		case <-timer.C:
		}
	}
}

// next returns the packet that is due, or else the time until the next packet is due, or 0 if the queue is empty.
func (w *direction) next() (packet []byte, wait time.Duration, more bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return nil, 0, false
	}
	if len(w.queue.list) == 0 {
		return nil, 0, true
	}
	if wait = w.queue.list[0].at.Sub(w.shape.clock()); wait > 0 {
		return nil, wait, true
	}
	return heap.Pop(&w.queue).(waiting).packet, 0, true
}

// packetHeap is a heap by time, then by arrival.
type packetHeap struct {
	list []waiting
	n    uint64
}

type waiting struct {
	timedPacket
	n uint64
}

func (p *packetHeap) Len() int { return len(p.list) }
func (p *packetHeap) Less(i, j int) bool {
	a, b := p.list[i], p.list[j]
	return a.at.Before(b.at) || a.at.Equal(b.at) && a.n < b.n
}
func (p *packetHeap) Swap(i, j int) { p.list[i], p.list[j] = p.list[j], p.list[i] }
func (p *packetHeap) Push(x any) {
	p.n++
	p.list = append(p.list, waiting{x.(timedPacket), p.n})
}
func (p *packetHeap) Pop() any {
	last := p.list[len(p.list)-1]
	p.list = p.list[:len(p.list)-1]
	return last
}

// Carrier is the userspace link: it forwards packets between two devices. It is safe for concurrent use.
type Carrier struct {
	cfg    *Config
	ends   [2]io.ReadWriteCloser
	shapes [2]*shape
	wg     sync.WaitGroup
	once   sync.Once
}

// Carry starts forwarding packets between a and b until Close. It takes ownership of both.
func Carry(cfg *Config, a, b io.ReadWriteCloser) *Carrier {
	c := &Carrier{cfg: cfg, ends: [2]io.ReadWriteCloser{a, b}}
	for i := range c.ends {
		c.shapes[i] = newShape(cfg.Ends[i].Carrier, time.Now)
		w := newWay(c.shapes[i], c.ends[i], c.ends[1-i])
		c.wg.Go(func() { _ = w.read() })
		c.wg.Go(w.send)
	}
	return c
}

// Close closes both devices, and waits for forwarding to stop. It is safe to call twice.
func (c *Carrier) Close() error {
	var err error
	c.once.Do(func() {
		err = errors.Join(c.ends[0].Close(), c.ends[1].Close())
		c.wg.Wait()
	})
	return err
}

// Set puts a rule in force, replacing any rule with the same ID. It fails if that direction already has a different rule.
func (c *Carrier) Set(r Rule) error {
	if err := r.Validate(); err != nil {
		return err
	}
	i := c.cfg.end(r.From)
	if i < 0 {
		return errors.New("no carrier is called " + r.From)
	}
	if now := c.shapes[i].now(); now != nil && now.ID != r.ID {
		return errors.New("the packets of " + r.From + " bear a rule already: " + now.ID)
	}
	c.shapes[i].set(&r)
	return nil
}

// Remove removes the rule with an ID, or all rules if id is "".
func (c *Carrier) Remove(id string) {
	for _, s := range c.shapes {
		if r := s.now(); r != nil && (id == "" || r.ID == id) {
			s.set(nil)
		}
	}
}

// Rules returns the rules in force.
func (c *Carrier) Rules() []Rule {
	out := []Rule{}
	for _, s := range c.shapes {
		if r := s.now(); r != nil {
			out = append(out, *r)
		}
	}
	return out
}

// Harm returns the packet counters of both directions.
func (c *Carrier) Harm() []Harm { return []Harm{c.shapes[0].counts(), c.shapes[1].counts()} }
