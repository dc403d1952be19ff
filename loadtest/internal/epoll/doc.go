// Package epoll waits for sockets without the Go runtime's poller, for clients that run on the driver's own thread.
//
// A goroutine that waits the usual way is parked and then woken by another thread, which the system under load may
// have preempted. Each parking also costs as much as a small request. Here the thread itself sleeps in the kernel. A
// wait ends no later than requested, nothing is allocated, and an event for a socket that has since been closed can
// be told from an event for its successor. A Poller is not safe for concurrent use. It knows nothing about protocols.
package epoll
