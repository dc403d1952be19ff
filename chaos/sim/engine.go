package main

import (
	"context"
	"os"
	"path/filepath"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"
	"github.com/tetratelabs/wazero/imports/wasi_snapshot_preview1"
)

// engine runs WebAssembly programs. One engine serves any number of worlds concurrently.
type engine struct {
	ctx      context.Context
	cache    string
	runtime  wazero.Runtime
	programs map[string]wazero.CompiledModule // by their rules
}

// memoryPages bounds the memory of a process: 1 GiB.
const memoryPages = 1 << 14

func newEngine(cache string, workers int) (*engine, error) {
	ctx := experimental.WithCompilationWorkers(context.Background(), workers)
	compiled, err := wazero.NewCompilationCacheWithDir(filepath.Join(cache, "compiled"))
	if err != nil {
		return nil, err
	}
	e := &engine{cache: cache, ctx: experimental.WithMemoryAllocator(ctx, experimental.MemoryAllocatorFunc(reserve)), programs: map[string]wazero.CompiledModule{}}
	e.runtime = wazero.NewRuntimeWithConfig(ctx, wazero.NewRuntimeConfigCompiler().WithCompilationCache(compiled).WithMemoryLimitPages(memoryPages))
	wasi := e.runtime.NewHostModuleBuilder(wasi_snapshot_preview1.ModuleName)
	wasi_snapshot_preview1.NewFunctionExporter().ExportFunctions(wasi)
	export(wasi, wasiCalls)
	if _, err := wasi.Instantiate(ctx); err != nil {
		return nil, err
	}
	ours := e.runtime.NewHostModuleBuilder("sim")
	export(ours, hostCalls)
	_, err = ours.Instantiate(ctx)
	return e, err
}

// load builds the program of a subsystem (rules) and compiles it to native code, unless it is already loaded.
func (e *engine) load(rules string) error {
	if e.programs[rules] != nil {
		return nil
	}
	file, err := build(rules, e.cache)
	if err != nil {
		return err
	}
	code, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	e.programs[rules], err = e.runtime.CompileModule(e.ctx, code)
	return err
}

// call is a host function that simulated processes call: its parameter types, its result type ("" for none), and its
// implementation, which reads the arguments from the stack and writes the result there.
type call struct {
	params string // i: 32 bits, l: 64 bits
	result string
	do     func(in *instance, mem api.Memory, stack []uint64)
}

func types(s string) (out []api.ValueType) {
	for _, c := range s {
		if c == 'i' {
			out = append(out, api.ValueTypeI32)
		} else {
			out = append(out, api.ValueTypeI64)
		}
	}
	return out
}

func export(b wazero.HostModuleBuilder, calls map[string]call) {
	for name, c := range calls {
		b.NewFunctionBuilder().WithGoModuleFunction(api.GoModuleFunc(func(ctx context.Context, mod api.Module, stack []uint64) {
			for i, kind := range c.params {
				if kind == 'i' {
					stack[i] = uint64(uint32(stack[i])) // the upper 32 bits are undefined
				}
			}
			c.do(ctx.Value(instanceKey{}).(*instance), mod.Memory(), stack)
		}), types(c.params), types(c.result)).Export(name)
	}
}

type instanceKey struct{}

// memoryAt returns a slice of a process's memory.
func memoryAt(mem api.Memory, at, size uint64) []byte {
	p, ok := mem.Read(uint32(at), uint32(size))
	if !ok {
		panic("sim: a process named memory that it does not have")
	}
	return p
}
