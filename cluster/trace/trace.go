// Package trace follows single subjects, such as a tube, through the processes of both
// carriers: as OpenTelemetry traces.
//
// A trace's id is derived from the subject's name, and the parent span's id from the committed fact. So no message carries
// ids: every process samples the same subjects, and adds its span to the same trace.
//
// No call waits for a collector. A span holds no name, number, pseudonym or content of a fact. A nil Tracer traces nothing,
// and costs one comparison. A Tracer is safe for concurrent use.
package trace

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	otel "go.opentelemetry.io/otel/trace"

	"qianma/cluster/problem"
)

// Ratio is the default share of subjects that are traced.
const Ratio = 0.001

// Lasts is the age up to which a fact gets spans. Without this limit, a rebuilt store would trace years of facts, and a code
// would be traced for weeks.
const Lasts = 15 * time.Minute

// Config selects the traced subjects, and the destination of spans.
type Config struct {
	Endpoint string  // of a collector, OTLP over HTTP: http://10.188.0.1:4318; empty: nobody is followed
	Ratio    float64 // share of subjects, up to 1; 0: Ratio
	// Subject finds the name of whom a fact is about, and returns the fact's kind as one word. The
	// name may alias the fact; without one the fact is not followed.
	Subject func(fact []byte) (name []byte, kind string)

	Carrier, Subsystem, Process, Version string

	Logger *slog.Logger
}

// Tracer adds spans to traces.
type Tracer struct {
	subject  func(fact []byte) (name []byte, kind string)
	sampler  sdk.Sampler
	provider *sdk.TracerProvider
	spans    otel.Tracer
}

// Open returns a nil Tracer if there is no endpoint. The collector need not be running yet.
func Open(c Config) (*Tracer, error) {
	if c.Endpoint == "" {
		return nil, nil
	}
	u, err := url.Parse(c.Endpoint)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, fmt.Errorf("traces cannot be sent to %q: give the address of a collector, such as http://10.188.0.1:4318", c.Endpoint)
	}
	if c.Ratio < 0 || c.Ratio > 1 {
		return nil, fmt.Errorf("%g is not a share of subjects: give a number from 0 to 1", c.Ratio)
	}
	if c.Ratio == 0 {
		c.Ratio = Ratio
	}
	u.Path, u.RawPath = strings.TrimSuffix(strings.TrimRight(u.Path, "/"), "/v1/traces")+"/v1/traces", ""
	otlp, err := otlptracehttp.New(context.Background(), otlptracehttp.WithEndpointURL(u.String()))
	if err != nil {
		return nil, err
	}
	t := &Tracer{subject: c.Subject, sampler: sdk.TraceIDRatioBased(c.Ratio)}
	t.provider = sdk.NewTracerProvider(
		sdk.WithSampler(sdk.AlwaysSample()), // a subject that is not picked gets no span at all
		sdk.WithIDGenerator(idGenerator{}),
		sdk.WithBatcher(&exporter{SpanExporter: otlp, log: c.Logger}),
		sdk.WithResource(resource.NewSchemaless(
			attribute.String("service.namespace", "qianma"), attribute.String("service.name", c.Carrier+"-"+c.Subsystem),
			attribute.String("service.instance.id", c.Process), attribute.String("service.version", c.Version),
		)),
	)
	t.spans = t.provider.Tracer("qianma")
	return t, nil
}

// closeTimeout bounds the wait for a collector when a process ends.
const closeTimeout = time.Second

// Close sends the remaining spans, if the collector accepts them soon.
func (t *Tracer) Close() {
	if t == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	_ = t.provider.Shutdown(ctx) // a failure loses only spans
}

// ID is the id of a subject's trace: the first half of the SHA-256 of its name.
func ID(name []byte) otel.TraceID {
	sum := sha256.Sum256(name)
	return otel.TraceID(sum[:16])
}

// sampledTrace returns the id of the subject's trace, if the subject is traced.
func (t *Tracer) sampledTrace(name []byte) (id otel.TraceID, ok bool) {
	if t == nil || len(name) == 0 {
		return id, false
	}
	id = ID(name)
	return id, t.sampler.ShouldSample(sdk.SamplingParameters{ParentContext: context.Background(), TraceID: id}).Decision == sdk.RecordAndSample
}

// traceOfFact finds the trace that a fact belongs to.
func (t *Tracer) traceOfFact(fact []byte) (id otel.TraceID, kind string, ok bool) {
	if t == nil || t.subject == nil {
		return id, "", false
	}
	name, kind := t.subject(fact)
	id, ok = t.sampledTrace(name)
	return id, kind, ok
}

// spanOf is the id of the span of the commit of a fact.
func spanOf(fact []byte) otel.SpanID {
	sum := sha256.Sum256(fact)
	return otel.SpanID(sum[:8])
}

// Committed adds the span of a fact's commit at this process, or of its failure. The spans of the processes that receive
// the fact are its children.
func (t *Tracer) Committed(fact []byte, from, to time.Time, failed error) {
	id, kind, ok := t.traceOfFact(fact)
	if !ok {
		return
	}
	begin := rootIDs{trace: id}
	if failed == nil {
		begin.span = spanOf(fact)
	}
	_, span := t.spans.Start(context.WithValue(context.Background(), rootIDs{}, begin), "commit "+kind, otel.WithTimestamp(from), otel.WithSpanKind(otel.SpanKindServer))
	if failed != nil {
		span.SetStatus(codes.Error, string(problem.From(failed).Code))
	}
	span.End(otel.WithTimestamp(to))
}

// Took adds the span of a fact that was committed elsewhere, from its commit until it was applied here. A fact that is older
// than Lasts gets no span.
func (t *Tracer) Took(step string, fact []byte, from, to time.Time) {
	if t == nil || to.Sub(from) > Lasts {
		return
	}
	id, kind, ok := t.traceOfFact(fact)
	if !ok {
		return
	}
	parent := otel.NewSpanContext(otel.SpanContextConfig{TraceID: id, SpanID: spanOf(fact), TraceFlags: otel.FlagsSampled, Remote: true})
	_, span := t.spans.Start(otel.ContextWithRemoteSpanContext(context.Background(), parent), step+" "+kind, otel.WithTimestamp(from), otel.WithSpanKind(otel.SpanKindConsumer))
	span.End(otel.WithTimestamp(to))
}

// Shown adds the span of a response that depends on a subject. changedAt is when the subject last changed; once that is
// longer ago than Lasts, no span is added.
func (t *Tracer) Shown(name, what string, changedAt, from, to time.Time) {
	if t == nil || to.Sub(changedAt) > Lasts {
		return
	}
	id, ok := t.sampledTrace([]byte(name))
	if !ok {
		return
	}
	_, span := t.spans.Start(context.WithValue(context.Background(), rootIDs{}, rootIDs{trace: id}), "show "+what, otel.WithTimestamp(from), otel.WithSpanKind(otel.SpanKindServer))
	span.End(otel.WithTimestamp(to))
}

// rootIDs holds the ids for a span without a parent. It is its own key in a context. A span id of
// zero leaves it to chance.
type rootIDs struct {
	trace otel.TraceID
	span  otel.SpanID
}

// idGenerator derives the ids of spans from their subjects.
type idGenerator struct{}

// NewIDs implements sdk.IDGenerator.
func (idGenerator) NewIDs(ctx context.Context) (otel.TraceID, otel.SpanID) {
	b, _ := ctx.Value(rootIDs{}).(rootIDs)
	if !b.span.IsValid() {
		b.span = idGenerator{}.NewSpanID(ctx, b.trace)
	}
	return b.trace, b.span
}

// NewSpanID implements sdk.IDGenerator.
func (idGenerator) NewSpanID(context.Context, otel.TraceID) (id otel.SpanID) {
	for !id.IsValid() {
		binary.NativeEndian.PutUint64(id[:], rand.Uint64())
	}
	return id
}

// exporter says once when spans begin to be lost, and once when they arrive again.
type exporter struct {
	sdk.SpanExporter
	log  *slog.Logger
	lost atomic.Bool
}

// ExportSpans implements sdk.SpanExporter. Spans that cannot be sent are dropped.
func (e *exporter) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	err := e.SpanExporter.ExportSpans(ctx, spans)
	switch {
	case err != nil && !errors.Is(err, context.Canceled) && !e.lost.Swap(true):
		e.log.Warn("the collector of traces does not take spans: they are dropped, and nothing else depends on it", "error", err)
	case err == nil && e.lost.Swap(false):
		e.log.Info("the collector of traces takes spans again")
	}
	return nil
}
