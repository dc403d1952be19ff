package alerts

import "slices"

func where(all []series, holds func(series) bool) []series {
	return slices.DeleteFunc(slices.Clone(all), func(s series) bool { return !holds(s) })
}

// over keeps the values above a limit. A share of nothing is NaN, and above no limit.
func over(limit float64, all []series) []series {
	return where(all, func(s series) bool { return s.Value > limit })
}

func labelled(all []series, label string, values ...string) []series {
	return where(all, func(s series) bool { return slices.Contains(values, s.Labels[label]) })
}

func one(value float64) []series { return []series{{Value: value}} }

func sum(all []series) (total float64) {
	for _, s := range all {
		total += s.Value
	}
	return total
}

// sumBy adds up the series that agree in one label, and drops their other labels.
func sumBy(label string, all []series) (out []series) {
	index := map[string]int{}
	for _, s := range all {
		value := s.Labels[label]
		if _, ok := index[value]; !ok {
			index[value] = len(out)
			out = append(out, series{Labels: map[string]string{label: value}})
		}
		out[index[value]].Value += s.Value
	}
	return out
}
