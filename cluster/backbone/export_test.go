package backbone

import (
	"context"
	"fmt"
)

// Ready says whether every part serves.
func (b *Backbone) Ready(ctx context.Context) error {
	for _, c := range b.checks() {
		if err := c.fn(ctx); err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
	}
	return nil
}
