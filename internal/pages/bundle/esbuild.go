package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/evanw/esbuild/pkg/api"
)

// The oldest supported browsers, and the features beyond ES2017 that they support.
var (
	oldestBrowsers = []api.Engine{{Name: api.EngineIOS, Version: "12"}, {Name: api.EngineChrome, Version: "64"}}
	beyondES2017   = map[string]bool{"dynamic-import": true, "object-rest-spread": true}
)

// libraryGlobals are the packages that a module may import, and the globals that hold them.
var libraryGlobals = map[string]string{"preact": "preact", "preact/hooks": "preactHooks"}

// minify minifies a script or a style sheet and lowers its syntax for the oldest browsers.
// A script keeps its top-level names. Other files are returned unchanged.
func minify(name, content string) ([]byte, error) {
	options := api.TransformOptions{
		Sourcefile: name, Charset: api.CharsetUTF8,
		MinifyWhitespace: true, MinifyIdentifiers: true, MinifySyntax: true,
	}
	switch path.Ext(name) {
	case ".js":
		options.Target, options.Supported = api.ES2017, beyondES2017
	case ".css":
		options.Loader, options.Engines = api.LoaderCSS, oldestBrowsers
	default:
		return []byte(content), nil
	}
	result := api.Transform(content, options)
	return result.Code, asError(result.Errors)
}

// compileModule returns a classic script that runs a TypeScript module with its imports.
func compileModule(sources fs.FS, entry string) ([]byte, error) {
	result := api.Build(api.BuildOptions{
		EntryPoints: []string{"./" + entry}, AbsWorkingDir: "/",
		Bundle: true, Format: api.FormatIIFE, Charset: api.CharsetUTF8,
		Target: api.ES2017, Supported: beyondES2017,
		JSXFactory: "preact.h", JSXFragment: "preact.Fragment",
		Plugins: []api.Plugin{sourcePlugin(sources)},
	})
	if err := asError(result.Errors); err != nil {
		return nil, err
	}
	return result.OutputFiles[0].Contents, nil
}

// sourcePlugin resolves all imports within sources, never on the disk.
func sourcePlugin(sources fs.FS) api.Plugin {
	resolve := func(args api.OnResolveArgs) (api.OnResolveResult, error) {
		if libraryGlobals[args.Path] != "" {
			return api.OnResolveResult{Path: args.Path, Namespace: "source"}, nil
		}
		for _, ext := range []string{"", ".ts", ".tsx"} {
			file := path.Join(path.Dir(args.Importer), args.Path) + ext
			if info, err := fs.Stat(sources, file); err == nil && !info.IsDir() {
				return api.OnResolveResult{Path: file, Namespace: "source"}, nil
			}
		}
		return api.OnResolveResult{}, fmt.Errorf("there is no module %s", args.Path)
	}
	load := func(args api.OnLoadArgs) (api.OnLoadResult, error) {
		if global := libraryGlobals[args.Path]; global != "" {
			return api.OnLoadResult{Contents: new("module.exports = " + global)}, nil
		}
		loader := api.LoaderTS
		if path.Ext(args.Path) == ".tsx" {
			loader = api.LoaderTSX
		}
		content, err := fs.ReadFile(sources, args.Path)
		return api.OnLoadResult{Contents: new(string(content)), Loader: loader}, err
	}
	return api.Plugin{Name: "source", Setup: func(b api.PluginBuild) {
		b.OnResolve(api.OnResolveOptions{Filter: "."}, resolve)
		b.OnLoad(api.OnLoadOptions{Filter: "."}, load)
	}}
}

func asError(messages []api.Message) error {
	if len(messages) == 0 {
		return nil
	}
	return errors.New(strings.Join(api.FormatMessages(messages, api.FormatMessagesOptions{}), ""))
}
