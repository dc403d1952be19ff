package web

import (
	"bufio"
	"bytes"
	"net"
	"net/http"
	"testing"
)

// The client reads only after it has written everything, as Python's urllib does.
func TestAClientThatSendsTooMuchGetsItsAnswer(t *testing.T) {
	s := newServer(t, Config{})
	s.Handle("POST /v1/rows", func(_ http.ResponseWriter, r *http.Request) error {
		_, err := Body(r)
		return err
	})
	url, _ := serve(t, s)
	request, _ := http.NewRequest(http.MethodPost, url+"/v1/rows", bytes.NewReader(make([]byte, 4*MaxBatch)))
	conn, err := net.Dial("tcp", request.URL.Host)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := request.Write(conn); err != nil {
		t.Fatal(err)
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), request)
	if err != nil || response.StatusCode != http.StatusRequestEntityTooLarge {
		t.Fatal(response, err)
	}
}
