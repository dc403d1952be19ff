package jsonout

import (
	"time"

	"qianma/display/internal/service/rest"
)

// Time appends a time in Unix ms as a quoted rest.TimeLayout, or null for 0. Every code has eight times, so
// for speed the date is computed here, with Hinnant's algorithm civil_from_days. Times outside the years
// 1970 to 9999 are left to package time.
func Time(b []byte, ms int64) []byte {
	if ms == 0 {
		return append(b, "null"...)
	}
	if ms < 0 || ms >= 253402300800_000 { // from the year 10000 on
		return append(time.UnixMilli(ms).UTC().AppendFormat(append(b, '"'), rest.TimeLayout), '"')
	}
	days, ofDay := ms/86400_000, int(ms%86400_000)
	y, m, d := civil(int(days))
	b = append(b, '"', byte('0'+y/1000), byte('0'+y/100%10), byte('0'+y/10%10), byte('0'+y%10), '-')
	b = append(appendTwoDigits(b, m), '-')
	b = append(appendTwoDigits(b, d), 'T')
	b = append(appendTwoDigits(b, ofDay/3600_000), ':')
	b = append(appendTwoDigits(b, ofDay/60_000%60), ':')
	b = appendTwoDigits(b, ofDay/1000%60)
	if frac := ofDay % 1000; frac != 0 {
		b = append(b, '.', byte('0'+frac/100), byte('0'+frac/10%10), byte('0'+frac%10))
		for b[len(b)-1] == '0' {
			b = b[:len(b)-1]
		}
	}
	return append(b, 'Z', '"')
}

func appendTwoDigits(b []byte, n int) []byte { return append(b, byte('0'+n/10), byte('0'+n%10)) }

// civil converts a non-negative number of days since 1970-01-01 to a date. It counts in years that begin in
// March, so that the leap day comes last.
func civil(days int) (year, month, day int) {
	z := days + 719468 // days since 0000-03-01
	era := z / 146097  // an era is 400 years, or 146097 days
	ofEra := z - era*146097
	yearOfEra := (ofEra - ofEra/1460 + ofEra/36524 - ofEra/146096) / 365
	ofYear := ofEra - (365*yearOfEra + yearOfEra/4 - yearOfEra/100)
	m := (5*ofYear + 2) / 153 // months since March
	day = ofYear - (153*m+2)/5 + 1
	month, year = m+3, yearOfEra+era*400
	if month > 12 {
		month, year = month-12, year+1
	}
	return year, month, day
}
