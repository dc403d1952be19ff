package sampleday

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// person is an invented person's document and name, as a booth records them.
type person struct {
	kind, number, country, name string
}

// Names of document kinds as exports print them.
const (
	resident  = "居民身份证"
	residence = "港澳台居民居住证"
	foreign   = "外国人永久居留身份证"
	passport  = "护照"
	birth     = "出生医学证明"
)

var surnames = strings.Fields("王 李 张 刘 陈 杨 黄 赵 吴 周 徐 孙 马 朱 胡 郭 何 高 罗 龙 潘 韦 石 田 冉 蒙 陆 欧阳 安 陶")

var given = strings.Fields("伟 芳 娜 敏 静 丽 强 磊 军 洋 勇 艳 杰 涛 明 超 秀英 霞 平 刚 桂英 建华 志强 子涵 梓轩 欣怡 雨桐 浩然 诗涵 一诺 黔生 苗 月亮 阿依")

// HouseholdNames invents the names of n people with one surname.
func HouseholdNames(rng *rand.Rand, n int) []string {
	surname, names := surnames[rng.IntN(len(surnames))], make([]string, n)
	for i := range names {
		names[i] = surname + given[rng.IntN(len(given))]
	}
	return names
}

// No real person can hold any of these documents. Travel permits of Hong Kong, Macau and Taiwan have plain serial
// numbers without an impossible range, so a sample day has none.
const (
	noProvince = "98"  // GB/T 2260 has no such province
	noCountry  = "UTO" // the country of ICAO's specimen passports
	noCentury  = "17"  // nobody alive was born in it
)

// uniquePerson invents a person whose document nobody else of the day has.
func (w *writer) uniquePerson(surname string, i int) person {
	for {
		p := w.person(surname, i)
		if _, taken := w.taken[p.number]; !taken {
			w.taken[p.number] = struct{}{}
			return p
		}
	}
}

// person invents member i of a household: the first two are adults.
func (w *writer) person(surname string, i int) person {
	name := surname + given[w.rng.IntN(len(given))]
	if i >= 2 && w.rng.IntN(40) == 0 {
		return person{birth, fmt.Sprintf("T%s%07d", noProvince, w.rng.IntN(10_000_000)), "", name}
	}
	switch pick(w.rng, []string{resident, residence, foreign, passport}, []int{9720, 160, 40, 80}) {
	case residence:
		region := []string{"810000", "820000", "830000"}[w.rng.IntN(3)]
		return person{residence, w.documentNumber(region, noCentury+w.birthday(i)[2:]), "", name}
	case foreign:
		prefix := fmt.Sprintf("9%s%03d", noProvince, 1+w.rng.IntN(900))
		return person{foreign, w.documentNumber(prefix, w.birthday(i)), "", "ALEX " + surname}
	case passport:
		return person{passport, fmt.Sprintf("%c%08d", 'A'+rune(w.rng.IntN(26)), w.rng.IntN(100_000_000)), noCountry, "SAM " + surname}
	}
	number := w.documentNumber(counties[w.rng.IntN(len(counties))], w.birthday(i))
	skipTypo(w.rng, number[17])
	return person{resident, number, "", name}
}

// documentNumber returns an 18-digit number: division, birthday, sequence, check digit.
func (w *writer) documentNumber(division, birthday string) string {
	body := division + birthday + fmt.Sprintf("%03d", w.rng.IntN(1000))
	return body + string(checkDigit(body))
}

func (w *writer) birthday(member int) string {
	year := 1940 + w.rng.IntN(62)
	if member >= 2 {
		year = 2005 + w.rng.IntN(16)
	}
	return fmt.Sprintf("%04d%02d%02d", year, 1+w.rng.IntN(12), 1+w.rng.IntN(28))
}

// checkDigit is ISO 7064 MOD 11-2 over 17 digits, as GB 11643 uses it.
func checkDigit(body string) byte {
	sum := 0
	for _, c := range body {
		sum = (sum + int(c-'0')) * 2 % 11
	}
	return "0123456789X"[(12-sum)%11]
}

// skipTypo consumes the random numbers that release 0.6 used for a wrong check digit, so that each seed gives the same
// day.
func skipTypo(rng *rand.Rand, right byte) {
	for isDue := rng.IntN(500) == 0; isDue; {
		isDue = byte('0'+rng.IntN(10)) == right
	}
}
