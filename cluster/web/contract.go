package web

import (
	"bytes"
	_ "embed"
	"net/http"

	"qianma/cluster/access"
)

// SharedContract describes the routes that every process has, in the form of a subsystem's
// contract. It refers to the subsystem's components/responses/Problem.
//
//go:embed shared.yaml
var SharedContract []byte

// Contract is a subsystem's contract with the routes that every process has.
func Contract(own []byte) []byte {
	paths, components, _ := bytes.Cut(own, []byte("\ncomponents:\n"))
	return bytes.Join([][]byte{
		paths, []byte("\n"), bytes.TrimPrefix(SharedContract, []byte("paths:\n")), []byte("components:\n"), components,
	}, nil)
}

// ContractRoute is GET /openapi.yaml of a subsystem with this contract.
func ContractRoute(own []byte) Route {
	return Route{Pattern: "GET /openapi.yaml", Class: Normal, Access: access.Anyone,
		Handler: func(w http.ResponseWriter, _ *http.Request) error { return WriteContract(w, own) }}
}

// WriteContract answers GET /openapi.yaml.
func WriteContract(w http.ResponseWriter, own []byte) error {
	h := w.Header()
	h.Set("Content-Type", "application/yaml")
	h.Set("Cache-Control", "max-age=300")
	_, err := w.Write(Contract(own))
	return err
}
