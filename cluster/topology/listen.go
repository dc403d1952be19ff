package topology

import "net"

// Bind returns the address to listen on in place of an advertised host:port. listen is the IP
// address of a host behind NAT, or "".
func Bind(listen, advertised string) string {
	_, port, err := net.SplitHostPort(advertised)
	if listen == "" || err != nil {
		return advertised
	}
	return net.JoinHostPort(listen, port)
}

// Inside returns the address that processes of the same carrier dial in place of an advertised
// host:port. They stay on their private network, because clouds meter and limit traffic through NAT.
func Inside(listen, advertised string) string {
	if net.ParseIP(listen).IsUnspecified() {
		return advertised
	}
	return Bind(listen, advertised)
}
