package province

import (
	"fmt"
	"net/url"

	"qianma/cluster/machine"
	"qianma/loadtest/drive"
	"qianma/loadtest/population"
)

// writeSwabs builds a booth's request at a peak. It sends a whole tube, and also asks
// whether the other carrier has the previous tube.
func (t *Target) writeSwabs(op *drive.Op) {
	c, booth := &op.Call, &t.devices[op.Device-1]
	c.Pass, c.Key = t.devicePass(op.Device), t.appendKey(c.Key[:0], op)
	t.scratch = population.AppendTube(t.scratch[:0], op.Samples[0].Tube)
	c.Key = inShardOf(t.scratch, c.Key)
	c.Path = append(c.Path, "/v1/registrations/batch?listed=true&ack=committed"...)
	if len(booth.unconfirmed) > 0 {
		c.Path = append(append(c.Path, "&confirm="...), booth.unconfirmed...)
	}
	op.Body = append(op.Body, `{"rows":[`...)
	for i := range op.Samples {
		if i > 0 {
			op.Body = append(op.Body, ',')
		}
		op.Body = t.appendSample(op.Body, &op.Samples[i])
	}
	op.Body = append(op.Body, "]}"...)
}

// inShardOf replaces the end of a key as the booth page does, so that the tube's shard keeps the key.
func inShardOf(tube, key []byte) []byte {
	return fmt.Appendf(key[:len(key)-4], "%04x", machine.ShardOfName(tube, 1<<16))
}

// confirmSwabs keeps the receipt for the booth's next request.
func (t *Target) confirmSwabs(op *drive.Op) {
	c, booth := &op.Call, &t.devices[op.Device-1]
	booth.unconfirmed = booth.unconfirmed[:0]
	if origin, last := unquote(field(c.Answer, "origin")), field(c.Answer, "last"); len(origin) > 0 && number(last) > 0 {
		booth.unconfirmed = append(booth.unconfirmed, url.QueryEscape(string(origin)+":"+string(last))...)
	}
}
