package lexicon

import (
	"strconv"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/lazyregexp"
	"qianma/nucleic/nucleicpb"
)

// Test identifies the test in a line of a lab's report.
type Test struct {
	Class class
	Virus bool // its name says SARS-CoV-2; "N gene" or "核酸检测" leave that to the order
	Scan  bool // its name has a bare "CT", which may mean a scan
	Doubt Doubt

	Listed Listing // of a test that is published for another disease
}

// class is a kind of test. If a line has two names, the class listed later takes precedence.
type class uint8

const (
	Unnamed      class = iota // no name, or one like "result"
	Unidentified              // a name that is not known here
	Remark                    // a question of the order, a comment, the type of specimen
	Panel                     // SARS-CoV-2 together with other pathogens
	bundle                    // SARS-CoV-2 together with measurements, which are never positive
	Disease                   // SARS-CoV-2, by a method that is not named
	NucleicAcid               // the lab's conclusion on nucleic acid
	Gene                      // one target of the assay
	Threshold                 // a Ct value or a viral load
	Control                   // the internal control
	OtherTest                 // for another pathogen, or not for a pathogen
	Immunoassay               // antigen or antibodies
	Ambiguous                 // names that contradict one another
)

// IsForeign reports whether the test is known not to be for SARS-CoV-2 nucleic acid.
func (t Test) IsForeign() bool { return t.Class == OtherTest || t.Class == Immunoassay }

// loinc has the LOINC codes for SARS-CoV-2, and the codes that labs send along with them.
var loinc = byCode(map[class]string{
	NucleicAcid: `94306-8 94309-2 94500-6 94531-1 94565-9 94660-8 94759-8 94822-4 94845-5 95406-5 95424-8 95608-6 95826-4
		96094-8 96797-6 96829-7 96897-4 98080-5`,
	Gene: `94307-6 94308-4 94310-0 94314-2 94315-9 94316-7 94502-2 94533-7 94534-5 94559-2 94639-2 94640-0 94641-8 94647-5
		94756-4 94757-2 94758-0 94760-6 94765-5 94766-3 94767-1 95409-9 95425-5 95609-4 95823-1 95824-9 96091-4 96120-1
		96121-9 96122-7 96123-5 96448-6 96763-8 96765-3 96957-6 96958-4 96986-5 97098-8 98131-6 98132-4 98493-0 98494-8`,
	Threshold: `94311-8 94312-6 94313-4 94509-7 94510-5 94511-3 94642-6 94643-4 94644-2 94645-9 94646-7 94745-7 94746-5
		94819-0 95521-1 95522-9 96764-6 96898-2 96899-0 96900-6 97104-4`,
	Panel:   `94532-9 95380-2 95422-2 95423-0 95941-1 100972-9`,
	Control: `68993-5 90101-7`,
	Immunoassay: `94558-4 95209-3 95942-9 96119-3 97097-0 97099-6
		94503-0 94504-8 94505-5 94506-3 94507-1 94508-9 94547-7 94562-6 94563-4 94564-2 94661-6 94720-0 94761-4 94762-2
		94768-9 94769-7 95125-1 95410-7 95411-5 95416-4 95427-1 95428-9 95429-7 95542-7 95825-6 96118-5 96603-6 96742-2
		98069-8 98732-1 98733-9 98734-7 99596-9 99597-7`,
	// Culture, variants, T cells, breath; and influenza among the codes of the same years.
	OtherTest: `94763-0 94764-8 96741-4 96751-3 96752-1 96755-4 96894-1 96895-8 96896-6 99314-7 100156-9 100157-7
		95970-0 95971-8 95972-6 95973-4 95974-2 98846-9 98847-7 99772-6 99773-4 99774-2 100342-5 100973-7 100974-5`,
	Remark: `95417-2 95418-0 95419-8 95420-6 95421-4 77974-4 82810-3 11368-8 65222-2 30525-0 35659-2 21612-7 31208-2
		66746-9 48767-8 8251-1 96766-1 98062-3`,
})

func byCode(codes map[class]string) map[string]Test {
	out := map[string]Test{}
	for c, list := range codes {
		for code := range strings.FieldsSeq(list) {
			out[code] = Test{Class: c, Virus: c >= Panel && c <= Threshold}
		}
	}
	return out
}

// firstCovidCode is the lowest code that LOINC gave to a test for SARS-CoV-2.
const firstCovidCode = 94306

// Words in the names of tests, in lower case.
var (
	LoincCode  = lazyregexp.New(`\b[0-9]{2,6}-[0-9]\b`)
	VirusWords = lazyregexp.New(`(?:\bsars|severe acute respiratory syndrome)(?:[- ]?(?:related|like)[- ]?(?:cov|corona ?virus)?[- ]?2?|[- ]*(?:cov|corona ?virus|冠状病毒)?[- ]*(?:2|19))|\bcovid(?:-?19)?|` +
		`(?:2019[- ]?|\b)n-?cov|\bcov-?(?:2|19)\b|(?:novel|2019) corona ?virus|corona ?virus (?:disease )?2019|2019冠[状狀]病毒病?|新型?冠(?:[状狀])?(?:病毒|肺炎)?`)
	nucleicWords   = lazyregexp.New(`(?:核糖)?核酸|扩增|pcr|nucleic(?: acid)?|\b(?:rna|naat?|nat|lamp)\b`)
	ownGeneWords   = lazyregexp.New(`orf ?1 ?(?:a/?b|a|b)?|\borf\b|rdrp|开放[阅读码]{1,2}框 ?1 ?a/?b`)
	geneWords      = lazyregexp.New(`\b[nesm][123]?[- ]?(?:gene\b|基因|靶标?|蛋白基因)|\btarget ?[123]\b|靶标 ?[123]`)
	geneLetter     = lazyregexp.New(`(?:^|[^a-z0-9])(?:n[123]?|e)(?:$|[^a-z0-9/])`)
	thresholdWords = lazyregexp.New(`\bc[tq]\b值?|cycle threshold|viral load|循环阈值|循环数|载量`)
	ControlWords   = lazyregexp.New(`[内內][标標](?:$|[^法])|内参|内控|内源性?(?:对照|基因)|人源|[管看]家基因|内对照|内部对照|内质控|^(?:质控|qc)(?:结果|状态|情况|判定| result| status)$|(?:internal|process(?:ing)?|extraction) (?:control|standard)|rnase ?p|housekeeping|\b(?:gapdh|actin|actb|ic|ipc|spc|rp|rnp|ms2)\b`)
	OtherWords     = lazyregexp.New(`流感|[甲乙禽副]流|肺[支衣]|合胞|[甲乙丙丁戊]型?肝|肝炎|艾滋|梅毒|结核|登革|猴痘|手足口|百日咳|麻疹|疟|[支衣脲]原体|[杆球真细团]菌|(?:腺|鼻|肠道|诺如|轮状|博卡|偏肺|疱疹|瘤|细胞|eb)病毒|` +
		`中东呼吸|[尿便]常规|血型|妊娠|` +
		`influenza|syncytial|hepatitis|syphilis|tubercul|dengue|pox|pertussis|measles|malaria|plasma pneum|mycoplasma|chlamyd|gonorrh|strep|legionella|` +
		`(?:adeno|rhino|entero|noro|rota|boca|pneumo|herpes|papilloma|megalo)virus|\b(?:flu ?(?:a|b|ab)?|rsv|mers|hiv|h[abcep]v|hbsag|hcg|ebv|cmv|h[0-9]n[0-9]|229e|oc43|nl63|hku1)\b`)
	measureWords = lazyregexp.New(`血常规|[肝肾]功|血糖`)
	// deniedVirus matches a name that excludes SARS-CoV-2: "冠状病毒(非新冠)".
	deniedVirus = lazyregexp.New(`(?:非|不含|不包[括含]|\b(?:non|not|excluding|except|other than)\b)[- ]?(?:` + VirusWords.String() + `)|(?:` + VirusWords.String() + `)(?:除外|[以之]外)`)
	// PanelWords matches words that imply unnamed further pathogens. 三重 (triplex) alone may count one pathogen's genes.
	PanelWords = lazyregexp.New(`[二两三四五六七八九十多0-9]联|等[二两三四五六七八九十多0-9]+[项种]|呼吸道(?:多种)?(?:病原|病毒|多重|[二三四五六七八九十多0-9]+项)|respiratory (?:(?:pathogens?|virus|viral) )?panel`)
	// bloodWords name a specimen that is tested for antibodies.
	bloodWords = lazyregexp.New(`血[清浆液]|[全脉梢]血|\b(?:serum|blood)\b`)
	// scanWords matches a name that ends in a CT scan, not a Ct value.
	scanWords = lazyregexp.New(`[筛排]查[ (-]?ct\)?$`)
	// bareCT may be a scan or a Ct value, unless the name also has ctValueWords.
	bareCT       = lazyregexp.New(`\bct\b`)
	ctValueWords = lazyregexp.New(`值|循环|载量|\b(?:values?|cq|cycle|load)\b`)
	// dyeWords are the channel in which a gene is measured.
	dyeWords = lazyregexp.New(`\b(?:fam|vic|hex|joe|rox|cy ?5)\b|通道`)
	// purposeWords, such as sequencing or culture, mark a different test even if the name has SARS-CoV-2.
	purposeWords = lazyregexp.New(`测序|分型|变异|突变|培养|干扰素|影像|肺炎 ?ct(?:$|[^值])|[阴阳]性(?:对照|质控)|质控[品物样]|质评|genome|lineage|variant|mutation|culture|interferon|(?:posi|nega)tive control`)
	// ReasonWords matches why a person was tested, not what for: "抗原阳性", "流感样病例监测".
	ReasonWords = lazyregexp.New(`病例|人员|患者|门诊|接触|阳性(?:$|[^对质])|异常`)
	// RapidWords fit a test for antigen as well as one for nucleic acid.
	RapidWords = lazyregexp.New(`(?i)快[检测筛速]|试纸|检测卡|\brapid\b`)
	// addition matches the part of a name in brackets or after an "and".
	addition = lazyregexp.New(celltext.Brackets.String() + `|[及和与+、].*`)
	// proteinWords matches indirect names of antigen or antibody tests.
	proteinWords = lazyregexp.New(`总抗|中和|[ns] ?蛋白(?:$|[^基])`)
	remarkWords  = lazyregexp.New(`是否|症状|接种|疫苗|备注|建议|年龄|试剂|仪器|[标样]本(?:类型|种类|来源|性状)|` +
		`\b(?:symptom|whether|hospitali[sz]ed|pregnan|vaccin|exposure|employed|onset|comment|remark|reagent|instrument|specimen (?:source|type))|\b(?:age|notes?|source)\b`)
	// Fillers matches words that do not identify a test.
	Fillers = lazyregexp.New(`检[测验查]|檢測|测定|筛查|定性|结[果论]|判[定读]|最终|项目|[单混][检采管样人]|[口鼻咽]+拭子|快速|加急|[急门]诊|住院|常规|全员|[应愿]检尽检|[自免]费|实时|荧光|病毒|[标样]本|` +
		`[初复]筛|复[核检查测]|采[样集]|重点|人[群员]|社区|入[境院]|隔离|发热|陪[护同]|孕产?妇|术前|[职员]工|学生|[红黄]码|费|大规模|常态化|区域|社会面|便民|普通|体检|出[国境行]|返[乡校黔]|绿色通道|冷链|从业|密接|` +
		`\b(?:tests?|testing|results?|interpretation|conclusion|overall|final|qual|qualitative|value|real|time|rt|q|pool|pooled|single|swab|viral|screening)\b|[混合人管法值第轮一二三五十]|[^\pL]`)
)

// identify classifies the test that some joined names refer to: a code and its text, or the cells of several columns.
func identify(names string) Test {
	var byLoinc, byWords Test
	var unlisted string
	for name := range strings.SplitSeq(strings.ReplaceAll(strings.ToLower(celltext.Plain(names)), "_", " "), celltext.PartsApart) {
		name = LoincCode.ReplaceAllStringFunc(name, func(code string) string {
			if t, ok := loinc[code]; ok {
				byLoinc = byLoinc.combine(t)
			} else if strings.HasPrefix(name, code) && isLOINC(code) {
				unlisted = code
			} else {
				return code
			}
			return ""
		})
		byWords = byWords.combine(identifyWords(name))
	}
	switch {
	case byLoinc.Class == OtherTest, byLoinc.Class == Remark:
		return byLoinc
	case byLoinc.Class == Unnamed && unlisted != "" && byWords.Class <= Unidentified:
		number, _ := strconv.Atoi(unlisted[:len(unlisted)-2]) // six digits at most
		if number < firstCovidCode || byWords.Class == Unidentified {
			return Test{Class: OtherTest}
		}
		return Test{Class: Ambiguous}
	}
	return byLoinc.combine(byWords)
}

// isLOINC reports whether the check digit of a code is right.
func isLOINC(code string) bool {
	digits, sum := strings.Replace(code, "-", "", 1), 0
	for i := range len(digits) {
		d := int(digits[len(digits)-1-i]-'0') << (i % 2)
		sum += d/10 + d%10
	}
	return sum%10 == 0
}

// identifyWords classifies one name. Nucleic acid or a gene without a named pathogen counts only if the name has no other
// words: "EV71 RNA" is not identified. Next to SARS-CoV-2, unknown words cause a doubt.
func identifyWords(name string) (t Test) {
	rest := name
	consume := func(words *lazyregexp.Regexp) bool {
		before := rest
		rest = words.ReplaceAllString(rest, " ")
		return rest != before
	}
	denied := consume(deniedVirus)
	virus, ownGene, other := consume(VirusWords), consume(ownGeneWords), consume(OtherWords)
	isControl, isThreshold, nucleic := consume(ControlWords), consume(thresholdWords), consume(nucleicWords)
	isGene := consume(geneWords) || consume(geneLetter) || ownGene
	virus = virus || ownGene
	measure := consume(measureWords)
	if nucleic && !virus { // 云岩区全员核酸筛查
		rest = rest[len(Issuer.FindString(rest)):]
	}
	if isGene {
		consume(dyeWords)
	}
	if virus || nucleic {
		t.Doubt = doubtOf(rest, nucleic || isGene || isThreshold)
	}
	if virus && (nucleic || isGene) && !otherSubject.MatchString(annotation.ReplaceAllString(rest, " ")) { // 新冠核酸急查
		t.Doubt = min(t.Doubt, Annotated)
	}
	t.Virus = virus
	switch immuno := nucleicpb.NotNucleicAcid(name) || proteinWords.MatchString(name); {
	case immuno && (nucleic || strings.Contains(name, "复核")): // a positive antigen test is checked by nucleic acid
		return Test{Class: Ambiguous}
	case immuno:
		return Test{Class: Immunoassay}
	case virus && nucleic && purposeWords.MatchString(name) && !purposeWords.MatchString(addition.ReplaceAllString(name, "")): // "新冠核酸(含变异株)", "新冠核酸及分型"
		return Test{Class: Ambiguous}
	case (other || measure) && !virus, purposeWords.MatchString(name):
		return Test{Class: OtherTest}
	case denied, virus && !measure && bloodWords.MatchString(name), virus && !nucleic && !isGene && scanWords.MatchString(name):
		return Test{Class: Ambiguous}
	case other, virus && !isGene && !isControl && !isThreshold && (isUnlistedPanel(name) || !measure && nucleic && joinsUnknown(rest)):
		return Test{Class: Panel, Virus: true, Doubt: min(t.Doubt, Annotated)}
	case measure:
		return Test{Class: bundle, Virus: true, Doubt: min(t.Doubt, Annotated)}
	case isControl:
		return Test{Class: Control, Virus: virus}
	case !nucleic && remarkWords.MatchString(name):
		return Test{Class: Remark}
	case !virus && celltext.Leaves(Fillers, rest):
		t.Class = Unidentified
	case isThreshold:
		t.Class, t.Scan = Threshold, !nucleic && !isGene && bareCT.MatchString(name) && !ctValueWords.MatchString(name)
	case isGene:
		t.Class = Gene
	case nucleic:
		t.Class = NucleicAcid
	case virus:
		t.Class = Disease
	case strings.ContainsAny(name, "0123456789") && !strings.ContainsAny(name, "混合"): // a lab's own code, not a pool size
		t.Class = Unidentified
	}
	if t.Class == NucleicAcid && virus && PanelWords.MatchString(name) { // the panel's line for this virus
		t.Doubt = min(t.Doubt, Annotated)
	}
	return t
}

// isUnlistedPanel reports whether a name that includes SARS-CoV-2 means a whole panel, rather than the panel's line for that
// virus: "呼吸道病原核酸(含新冠)", but not "呼吸道病原核酸-新冠".
func isUnlistedPanel(name string) bool {
	panel, virus := PanelWords.FindStringIndex(name), VirusWords.FindStringIndex(name)
	return panel != nil && virus != nil && (virus[0] < panel[0] || celltext.ContainsAny(name[:virus[0]], "含", "包括", "with", "incl", "+"))
}

// combine combines the classifications of two names of the same line.
func (t Test) combine(u Test) Test {
	if t.Class > u.Class {
		t, u = u, t
	}
	switch {
	case (t.Class == Panel || t.Class == bundle) && u.Class == NucleicAcid && !u.Virus:
		return t
	case t.Class == Disease && u.Class == OtherTest, t.Class > Disease && t.Virus && u.IsForeign():
		return Test{Class: Ambiguous}
	}
	both := Test{Class: u.Class, Virus: !u.IsForeign() && (t.Virus || u.Virus)}
	both.Scan = u.Scan && (t.Scan || t.Class < NucleicAcid) // next to another assay's name, CT is not a scan
	if !t.IsPlain() && !u.IsPlain() {
		both.Doubt = max(t.Doubt, u.Doubt)
	}
	return both
}

// IsPlain reports whether a name says SARS-CoV-2 nucleic acid, and has no unknown words.
func (t Test) IsPlain() bool { return t.Virus && t.Class >= NucleicAcid && t.Doubt == Explained }

// Under returns a line's test within an order, which resolves an ambiguous name. A lab's own code in an order for SARS-CoV-2
// alone is inferred to be a test for that virus.
func (t Test) Under(order Test) (_ Test, inferred bool) {
	switch {
	case t.Class == Remark, t.Class >= OtherTest:
		return t, false
	case order.IsForeign() && !t.Virus, order.Class == Immunoassay && t.Class <= Disease,
		t.Class == Unnamed && order.Class >= Panel, t.Class == NucleicAcid && !t.Virus && order.Class == Panel:
		return order, false
	case t.Class == Unidentified && t.Doubt != Unexplained && order.Virus && order.Class > bundle:
		return Test{Class: NucleicAcid, Virus: true, Doubt: max(order.Doubt, Annotated)}, true
	case t.Virus && order.IsPlain():
		t.Doubt = min(t.Doubt, Annotated)
	case !t.Virus && order.Class == Unidentified:
		t.Doubt = max(t.Doubt, order.Doubt, Annotated)
	case !t.Virus:
		t.Doubt = max(t.Doubt, order.Doubt)
	}
	return t, false
}
