package display

import (
	"context"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/rpc"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
)

const placesTimeout = 2 * time.Second

func (s *Service) runsPlaces() bool { return s.Current().Runs(catalog.Places) }

// askPlaces fetches a person's data from the places subsystem, for a data export or an erasure.
func (s *Service) askPlaces(ctx context.Context, p identity.Person) ([]byte, error) {
	return s.callPlaces(ctx, placespb.MethodExport, p[:])
}

func (s *Service) askBasis(ctx context.Context, reference []byte) ([]byte, error) {
	return s.callPlaces(ctx, placespb.MethodBasis, reference)
}

func (s *Service) callPlaces(ctx context.Context, method string, request []byte) (answer []byte, err error) {
	for _, process := range s.Current().Select(s.Config.Carrier, catalog.Places) {
		callCtx, cancel := context.WithTimeout(ctx, placesTimeout)
		answer, err = s.Calls.Call(callCtx, process.Name, method, request)
		if cancel(); err == nil {
			break
		}
	}
	return answer, err
}

func (s *Service) answerPlaces() {
	for name, method := range s.api.ForPlaces {
		s.RPC.Permit(map[string]rpc.Callers{name: {Subsystems: []string{catalog.Places}}})
		s.RPC.Handle(name, method)
	}
}
