package schedule

import (
	"regexp"
	"strings"
	"sync"

	"golang.org/x/text/unicode/norm"
)

const makers = `国药|中生|中国|科兴|中维|康希诺|智飞|龙科马|康泰|民海|医科院|科学院|丽珠|万泰|三叶草|神州|威斯克|石药|沃森|复星|辉瑞|莫德纳|阿斯利康|强生|北生所?|武生所?|北京|武汉|长春|兰州|成都|上海|安徽|深圳|天津|昆明|重庆|` +
	`生物学?|制品|研究所|所|医学|医药|制药|生命|科技|技术|集团|股份|有限|责任|公司`

// A maker's name must contain one of firms, because a town's name alone may say where a dose was given.
const firms = `生物|制药|[北武上成兰长]生所|国药|中生|科兴|康希诺|智飞|绿竹|康泰|民海|医科院|万泰|沃森|百克|祈健|华兰|成大|艾美|欧林|天坛|` +
	`辉瑞|默沙东|赛诺菲|巴斯德|葛兰素史克|sinovac|sinopharm|pfizer|merck|msd|sanofi|pasteur|gsk`

const makerWords = `(?:` + makers + `|` + firms + `|大连|辽宁|玉溪|厦门|华北)*`

var makerName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^` + makerWords + `(?:` + firms + `)` + makerWords + `$`)
})

// Patterns for lower-case names. They match more than the products' own words do.
var (
	// CovidName matches the names of COVID-19 and of the vaccines against it.
	CovidName = vocabulary(`新型?冠状?(?:病毒)?(?:肺炎|感染)?(?:[二三四]价)?|冠状病毒|克尔来福|众爱可维|众康可维|克威莎(?:雾优)?|智克威得|可维克|科维福|丽康|威克欣|复必泰|度恩泰|安诺能|沁可宁`,
		`covid|corona ?(?:vac|virus)?|(?:sars[- ]?)?cov-?2|ncov|bbibp(?:-?corv)?|wibp(?:-?corv)?|zf-?2001|zifivax|convidecia|kconvac|comirnaty|bnt162b2|spikevax|mrna-?1273|vaxzevria|azd1222|chadox1|covishield|covaxin|covilo|ad26|nuvaxovid|sputnik`)
	// CovidWords matches the words expected in a COVID-19 vaccine's name: its kind, maker and packaging.
	CovidWords = vocabulary(CovidName.String(),
		`疫苗|全?病毒|灭活|重组|亚单位|融合|蛋白|腺病毒|流感病毒载体|载体|(?:非洲绿猴肾)?细胞|吸入[用式]?|鼻喷|雾化|注射[液剂用]?|肌注|加强|基础|免疫|序贯|预[充灌]封?式?|西林瓶|成人|儿童|国产|进口|免费|[第一二两三四单双型剂针次支瓶人份装苗]`,
		makers,
		`(?:\b|[0-9])(?:vac|vaccines?|vero|cho|cells?|sf|ad|mrna|lnp|inactivated|recombinant|adenovirus|vector|protein|subunit|booster|dose|xbb|ml|[um]c?g|pf|type|`+
			`sinovac|sinopharm|cnbg|cansino(?:bio)?|zhifei|longcom|kangtai|pfizer|biontech|moderna|astra ?zeneca|oxford|janssen|johnson|novavax|beijing|wuhan|[a-z])(?:\b|[0-9])|\PL`)
)

func vocabulary(parts ...string) *regexp.Regexp {
	words := regexp.MustCompile(strings.Join(parts, "|"))
	words.Longest()
	return words
}

var (
	word      = regexp.MustCompile(`[a-z]{3}|\p{Han}`)
	batchForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9 ()+,./_-]*$`)
	notGiven  = regexp.MustCompile(`禁忌|免种|已患|患过|应种|[待需未]补|(?:[未待漏缓]|没有?|未能)接?种|[未没]打|未注射|未到|拒[绝种]|暂缓|推迟|延期|预约|爽约|失败|作废|[撤注]销|撤回|取消|删除|[误错]录|录入错误|[无失]效` +
		`|\b(?:not (?:given|administered|done|vaccinated)|unvaccinated|refused|declined|deferred|postponed|contraindicat|scheduled|booked|no show|absent|invalid|void|cancel|deleted|withdrawn|entered in error)`)
)

// MayBeAnother reports whether an unlisted name has words that neither a code nor a COVID-19 vaccine's name would have.
func MayBeAnother(name string) bool {
	if len(name) > maxName {
		return true
	}
	name = strings.ToLower(norm.NFKC.String(name))
	return !CovidName.MatchString(name) && word.MatchString(CovidWords.ReplaceAllString(name, " "))
}

// SaysNotGiven reports whether a name contains a note that the vaccine was not given, such as "refused".
func SaysNotGiven(name string) bool { return notGiven.MatchString(strings.ToLower(name)) }

// IsBatch reports whether a text has the form of a batch number, and not that of a note.
func IsBatch(s string) bool {
	s = norm.NFKC.String(s)
	return batchForm.MatchString(s) && !SaysNotGiven(s)
}
