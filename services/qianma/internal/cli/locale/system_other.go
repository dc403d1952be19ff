//go:build !windows

package locale

// systemLanguage is empty: only the environment names the language.
func systemLanguage() string { return "" }
