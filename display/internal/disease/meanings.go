package disease

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// normalizeWords normalizes case and character width, drops punctuation, and puts one space between runs of Latin
// letters, digits and other letters. "HIV-1抗体" becomes "hiv 1 抗体".
func normalizeWords(s string) string {
	var b strings.Builder
	const (
		separator = iota
		latin
		digit
		otherLetter
	)
	last := separator
	for _, r := range strings.ToLower(norm.NFKC.String(s)) {
		class := separator
		switch {
		case 'a' <= r && r <= 'z':
			class = latin
		case unicode.IsDigit(r):
			class = digit
		case unicode.IsLetter(r):
			class = otherLetter
		}
		if class != last && class != separator && b.Len() > 0 {
			b.WriteByte(' ')
		}
		last = class
		if class != separator {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// foldName returns the form in which uploads match a test's codes and words. "Flu-A RNA" becomes "fluarna".
func foldName(s string) string { return strings.ReplaceAll(normalizeWords(s), " ", "") }

// reservedSubject recognises a group of diseases that no file may describe.
type reservedSubject struct {
	why       string
	anywhere  *regexp.Regexp // in a folded text
	wholeWord *regexp.Regexp // abbreviations, which would be found inside other words
	codes     []string       // of LOINC, folded
}

func newSubject(why, anywhere, abbreviations, codes string) reservedSubject {
	var wholeWord []string
	for word := range strings.FieldsSeq(abbreviations) {
		wholeWord = append(wholeWord, strings.Join(strings.Split(word, ""), " ?"))
	}
	return reservedSubject{
		why, regexp.MustCompile(strings.Join(strings.Fields(anywhere), "|")),
		regexp.MustCompile(`\b(?:anti)?(?:` + strings.Join(wholeWord, "|") + `)(?:ab|ag|dna|rna|pcr|ig[gm]|test)*\b`), strings.Fields(strings.ReplaceAll(codes, "-", "")),
	}
}

// barredCodes are the terms in LOINC's table of mid-2020 whose component is a test for HIV, hepatitis B or C, Treponema pallidum,
// reagin, Neisseria gonorrhoeae, Chlamydia trachomatis, Trichomonas vaginalis, HPV, herpes simplex, Haemophilus ducreyi,
// Klebsiella granulomatis, Ureaplasma, or Mycoplasma genitalium or hominis. LOINC is © Regenstrief Institute, Inc.: https://loinc.org/license.
//
//go:embed barred.txt
var barredCodes string

// reserved returns the subjects that no file may describe. Chlamydia of the lungs and of birds, and herpes
// zoster, are deliberately not matched.
var reserved = sync.OnceValue(func() []reservedSubject {
	return []reservedSubject{
		newSubject("tests for HIV, hepatitis B and C and sexually transmitted infections cannot be published",
			`immunodeficiency hepatitis(?:virus|type)*[bc] (?:^|type)[bc]hepatitis hepacivirus hb[sec]a[gb] antihb[sec] syphil treponem pallidum reagin gonorrh gonococ
		trachomatis chlamydia(?:$|[^p]|pcr) trichomon papilloma herpessimplex (?:^|[^n]|[^o]n)genital chancroid ducreyi venere sexuallytransmi urealyticum ureaplasma condyloma donovanosis
		[艾爱愛]滋 免疫缺[陷乏] [乙丙bc]型?(?:病毒性)?肝 肝炎(?:病毒)?[乙丙bc]型 [两兩][对對]半 澳抗 梅毒 [苍蒼]白密?螺旋 淋病 淋球菌 淋菌 沙眼衣原 ^衣原[体體] 生殖[道器支] 解[脲尿] 滴[虫蟲]
		乳[头頭突]状?瘤 [单單][纯純][疱皰]疹 [湿濕]疣 下疳 (?:^|[^急慢染行毒源菌型])性病(?:$|[^毒]) 性[传傳][播染][疾感]
		人型支原 mycoplasmahominis 前s[12]抗原 p24(?:抗原|ag|antigen) (?:[传傳]染病?|感染|[术術]前|[输輸]血前)(?:免疫|筛查)?[四八48][项項]`,
			`hiv aids hbv hcv hepb hepc hbs hbc hbe hpv hsv rpr vdrl tppa tpha trust std sti ctng tp uu ngdna ngrna ftaabs lues`,
			barredCodes),
		newSubject("that is COVID-19's, which rule sets describe",
			`covid sarscov2 2019ncov sarscoronavirus2 severeacuterespiratorysyndromecoronavirus2 novelcoronavirus orf1ab 新冠 新型冠[状狀]`,
			`ncov`,
			`94306-8 94309-2 94500-6 94531-1 94565-9 94660-8 94759-8 94822-4 94845-5 95406-5 95424-8 95608-6 95826-4 96094-8 96797-6 96829-7 96897-4 98080-5
		94307-6 94308-4 94310-0 94314-2 94315-9 94316-7 94502-2 94533-7 94534-5 94559-2 94639-2 94640-0 94641-8 94647-5 94756-4 94757-2 94758-0 94760-6 94765-5 94766-3
		94767-1 95409-9 95425-5 95609-4 95823-1 95824-9 96091-4 96120-1 96121-9 96122-7 96123-5 96448-6 96763-8 96765-3 96957-6 96958-4 96986-5 97098-8 98131-6 98132-4
		98493-0 98494-8 94311-8 94312-6 94313-4 94509-7 94510-5 94511-3 94642-6 94643-4 94644-2 94645-9 94646-7 94745-7 94746-5 94819-0 95521-1 95522-9 96764-6 96898-2
		96899-0 96900-6 97104-4 94532-9 95380-2 95422-2 95423-0 95941-1 100972-9 94558-4 95209-3 95942-9 96119-3 97097-0 97099-6 94503-0 94504-8 94505-5 94506-3 94507-1
		94508-9 94547-7 94562-6 94563-4 94564-2 94661-6 94720-0 94761-4 94762-2 94768-9 94769-7 95125-1 95410-7 95411-5 95416-4 95427-1 95428-9 95429-7 95542-7 95825-6
		96118-5 96603-6 96742-2 98069-8 98732-1 98733-9 98734-7 99596-9 99597-7 94763-0 94764-8
		95970-0 95971-8 95972-6 95973-4 95974-2 96741-4 96751-3 96752-1 96755-4 96894-1 96895-8 96896-6 98846-9 98847-7 99314-7 99772-6 99773-4`),
	}
})

var (
	// genericWord matches a folded word that any disease's test could have. In an upload most of them mean SARS-CoV-2.
	genericWord = regexp.MustCompile(`^(?:核酸|病毒|检[测验查]|结果|项目|抗[原体]|定[性量]|荧光|实时|[ne]?基因|[咽鼻]拭子|[单混][采检]|值|法|` +
		`nucleic|acid|vir(?:us|al)|test|result|anti(?:gen|body)|[ne]?gene|swab|value|rt|q?pcr|[rd]na|naa?t|ct|ig[gma])*$`)
	unvaccinated = regexp.MustCompile(`(?:un|not|non|never|under)(?:vaccinated|immuni[sz]ed)|(?:no|miss(?:ed|ing)|without|overdue|refused)(?:vaccin|dose)|[未没不无拒漏][有绝]?(?:全程)?接?[种種]`)
)

// rejectReserved records a fault if text names a reserved subject.
func (c *checker) rejectReserved(path, text string) {
	words, folded := normalizeWords(text), foldName(text)
	for _, s := range reserved() {
		isCode := slices.Contains(s.codes, strings.TrimSuffix(strings.TrimPrefix(folded, "loinc"), "ln"))
		c.require(!isCode && !s.anywhere.MatchString(folded) && !s.wholeWord.MatchString(words), path, "%q: %s", text, s.why)
	}
}

// meaningsOf maps each folded code and word in the files to the tests that use it, each written as
// "disease/test".
func meaningsOf(files []*File) map[string][]string {
	all := map[string][]string{}
	for _, f := range files {
		for _, t := range f.Tests {
			for _, name := range slices.Concat(t.Codes, t.Words) {
				if key, test := foldName(name), f.ID+"/"+t.ID; !slices.Contains(all[key], test) {
					all[key] = append(all[key], test)
				}
			}
		}
	}
	return all
}

// checkUniqueMeanings checks that each code and word of f identifies exactly one test among all published diseases.
func (c *checker) checkUniqueMeanings(f *File, others []*File) {
	others = slices.DeleteFunc(slices.Clone(others), func(o *File) bool { return o.ID == f.ID })
	all := meaningsOf(append(others, f))
	for i, t := range f.Tests {
		for n, name := range slices.Concat(t.Codes, t.Words) {
			path := fmt.Sprintf("tests.%d.codes", i)
			if n >= len(t.Codes) {
				path = fmt.Sprintf("tests.%d.words", i)
			}
			c.rejectReserved(path, name)
			c.require(isLine(name, maxText), path, "want lines of up to %d bytes", maxText)
			c.require(!genericWord.MatchString(foldName(name)), path, "%q could be any disease's test; name the disease in it", name)
			c.require(len(all[foldName(name)]) == 1, path, "%q has two meanings: %s", name, strings.Join(all[foldName(name)], " and "))
		}
	}
}

// Unambiguous returns f's tests without the codes and words that several tests in all share, and separately the
// codes and words that it removed. Parse refuses such duplicates, so they arise only when both carriers publish
// during a partition.
func (f *File) Unambiguous(all []*File) (tests []Test, ambiguous []string) {
	meanings := meaningsOf(all)
	dropAmbiguous := func(names []string) (kept []string) {
		for _, name := range names {
			if len(meanings[foldName(name)]) > 1 {
				ambiguous = append(ambiguous, name)
			} else {
				kept = append(kept, name)
			}
		}
		return kept
	}
	for _, t := range f.Tests {
		t.Codes, t.Words = dropAmbiguous(t.Codes), dropAmbiguous(t.Words)
		tests = append(tests, t)
	}
	return tests, ambiguous
}
