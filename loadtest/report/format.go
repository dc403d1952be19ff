package report

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"qianma/loadtest/internal/digits"
)

// number formats a figure with a precision that suits its size.
func number(f float64) string {
	switch {
	case math.IsNaN(f), f == -1:
		return "n/a"
	case f == 0:
		return "0"
	case math.Abs(f) >= 100:
		return count(int64(math.Round(f)))
	case math.Abs(f) >= 1:
		return strconv.FormatFloat(f, 'f', 1, 64)
	}
	return formatFraction(f)
}

// formatFraction formats a value below 1 with three digits, or with more if it would round to 1.
func formatFraction(f float64) string {
	for digits := 3; ; digits++ {
		text := strconv.FormatFloat(f, 'g', digits, 64)
		if digits == 17 || text != "1" && text != "-1" {
			return text
		}
	}
}

// percent formats a share; a negative share gives "n/a".
func percent(share float64) string {
	if math.IsNaN(share) || share < 0 {
		return "n/a"
	}
	if share >= 1 || math.Round(1000*share) < 1000 {
		return number(100*share) + "%"
	}
	for digits := 2; ; digits++ { // one decimal would round to 100
		text := strconv.FormatFloat(100*share, 'f', digits, 64)
		if digits == 15 || !strings.HasPrefix(text, "100") {
			return text + "%"
		}
	}
}

// mib formats bytes in MiB; a negative value means that they could not be read.
func mib(n int64) string {
	if n < 0 {
		return "n/a"
	}
	return count(n >> 20)
}

// Several formats a count with its noun, such as "1 run" or "3 runs".
func Several(n int64, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return count(n) + " " + what + "s"
}

// grouped writes a number with so many decimals, and groups thousands.
func grouped(f float64, decimals int) string {
	whole, part, _ := strings.Cut(strconv.FormatFloat(math.Abs(f), 'f', decimals, 64), ".")
	for i := len(whole) - 3; i > 0; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}
	if part != "" {
		whole += "." + part
	}
	if f < 0 {
		return "-" + whole
	}
	return whole
}

// count groups thousands.
func count(n int64) string { return digits.Grouped(n) }

func sorted[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
