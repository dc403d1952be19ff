package display

import (
	"context"
	"fmt"
	"time"

	"qianma/cluster/catalog"
	"qianma/display/internal/service/swabbed"
	"qianma/internal/contract/particulars"
)

// particularsTimeout bounds the call to one nucleic process.
const particularsTimeout = 2 * time.Second

const particularsBreaker = "particulars"

// askParticulars returns a way to read swabs' particulars at each carrier, this carrier first.
func (s *Service) askParticulars() (carriers []swabbed.Ask) {
	s.Breakers.Fallback(particularsBreaker, "the next nucleic process, then the other carrier's")
	for _, carrier := range append([]string{s.Config.Carrier}, s.Topology.Others(s.Config.Carrier)...) {
		carriers = append(carriers, func(ctx context.Context, request []byte) ([]byte, error) {
			return s.callNucleic(ctx, carrier, request)
		})
	}
	return carriers
}

func (s *Service) callNucleic(ctx context.Context, carrier string, request []byte) (answer []byte, err error) {
	err = fmt.Errorf("%s runs no nucleic", carrier)
	for _, p := range s.Current().Select(carrier, catalog.Nucleic) {
		err = s.Breakers.Do(ctx, p.Name, particularsBreaker, func(ctx context.Context) (err error) {
			ctx, cancel := context.WithTimeout(ctx, particularsTimeout)
			defer cancel()
			answer, err = s.Calls.Call(ctx, p.Name, particulars.Method, request)
			return err
		})
		if err == nil {
			break
		}
	}
	return answer, err
}
