package locale

import (
	"cmp"

	"golang.org/x/sys/windows"
)

// systemLanguage returns the user's display language, such as zh-CN.
func systemLanguage() string {
	languages, _ := windows.GetUserPreferredUILanguages(windows.MUI_LANGUAGE_NAME) // none means English
	return cmp.Or(languages...)
}
