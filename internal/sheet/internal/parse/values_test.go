package parse

import (
	"strings"
	"testing"
	"time"

	"qianma/internal/domain/moment"
	"qianma/internal/sheet/internal/celltext"
)

// reads checks what cells of a column come to; "!" and a part of the reason
// where they are refused.
func reads(t *testing.T, read func(string, *time.Location) (string, error), cells map[string]string) {
	t.Helper()
	for cell, want := range cells {
		got, err := read(celltext.Clean(cell), moment.Zone)
		if why, refused := strings.CutPrefix(want, "!"); refused {
			if err == nil || !strings.Contains(err.Error(), why) {
				t.Errorf("%q is %q, %v, want the reason %q", cell, got, err, why)
			}
			continue
		}
		if err != nil || got != want {
			t.Errorf("%q is %q, %v, want %q", cell, got, err, want)
		}
	}
}

func TestOutcomes(t *testing.T) {
	reads(t, Outcome, map[string]string{
		"阴性": "negative", "阴性（－）": "negative", "【阴性】": "negative", "未检出": "negative", "Negative": "negative", "NOT DETECTED": "negative", "阴 性": "negative",
		"阴性/Negative": "negative", "2019-nCoV核酸阴性": "negative", "SARS-CoV-2 Not Detected": "negative", "阴性，未检出新型冠状病毒核酸": "negative", "（－）阴性": "negative", "陰性": "negative",
		"（＋）阳性": "positive", "阳性！": "positive", "SARS-CoV-2 RNA detected": "positive", "核酸": "!not one that is known", "阴性, 检出": "!not one that is known", "(-)": "!a bare -", "核酸-": "!not one that is known", "阴性(1)": "!not one that is known",
		"阳性(+)": "positive", "弱阳性": "positive", "＋": "positive", "Pos.": "positive", "可疑": "inconclusive", "样本不合格": "invalid", "invalid": "invalid",
		"0": "!a bare 0", "1": "!a bare 1", "２": "!a bare 2", "-": "!a bare -", "n": "!single letter", "检测中": "!no result yet", "待复核": "!not decided", "阳性(-)": "!not one that is known", "阴性/阳性": "!not one that is known",
	})
}

func TestPools(t *testing.T) {
	reads(t, Pool, map[string]string{
		"10": "10", "10.0": "10", "10混1": "10", "１０混１": "10", "10:1": "10", "1:10": "10", "10合1混采": "10", "十人混采": "10", "二十混一": "20", "10人份": "10", "5比1": "5",
		"10:01:00": "10", "1:20:00": "20", // a spreadsheet takes 10:1 for a time
		"1": "1", "1:1": "1", "单采": "1", "单人单管": "1", "一人一管": "1", "个人": "1", "家庭": "household", "一户一管": "household", "Household": "household",
		"混采": "!how many people", "2022/10/1": "!not the size", "10/20": "!not the size", "单采/混采": "!not the size", "1E+1": "!not the size", "咽拭子": "!not the size",
	})
}

func TestOrdinals(t *testing.T) {
	reads(t, Ordinal, map[string]string{
		"1": "1", "１": "1", "01": "1", "2.0": "2", "1E+00": "1", "第1剂": "1", "第二针": "2", "三": "3", "第十二次": "12", "首剂": "1", "1st": "1", "2nd": "2", "③": "3", "1.00": "1", "第1次接种": "1", "2/3": "2",
		"加强针": "!booster", "3/2": "!whole number", "1.5": "!whole number", "-1": "!whole number", "NaN": "!whole number",
	})
}

func TestCodes(t *testing.T) {
	reads(t, Code, map[string]string{
		"'0012345": "0012345", `="0012345"`: "0012345", "５２２７０１": "522701", "5227 01 0001": "5227010001", "GZ 0001": "GZ0001", "522701.0": "522701", "522,701,010": "522701010", "522.701.010": "522701010",
		"\u200b522701\u00a0": "522701", "5.22701010000002E+14": "522701010000002", "5.22701E+14": "!rounded", "5.2E+17": "!rounded", "about 522701": "!a word", "12E5": "12E5",
	})
}

func TestCountries(t *testing.T) {
	for cell, want := range map[string]string{"KOR": "KOR", "kr": "KOR", "韩国": "KOR", "South Korea": "KOR", "D": "DEU", "D<<": "DEU", "德国": "DEU", "UK": "GBR", "GBR.": "GBR", "中国": "CHN", "Ｕｓａ": "USA", "": "", "火星": "火星"} {
		if got := CountryOf(cell); got != want {
			t.Errorf("%q is %q, want %q", cell, got, want)
		}
	}
}

func TestDocuments(t *testing.T) {
	for _, c := range []struct{ kind, number, country, want string }{
		{"身份证", "110101199003070011", "", "resident"},
		{"", "110101199003070011", "", "resident"},
		{"01", "110101199003070011", "", "resident"},
		{"户口本", "110101199003070011", "", "resident"},
		{"", "110101900307001", "", "resident"},
		{"回乡证", "H12345678", "", "hk_macau_permit"},
		{"台胞证", "12345678", "", "taiwan_permit"},
		{"港澳居民居住证", "810000199003070011", "", "residence_permit"},
		{"", "810000199003070011", "", "residence_permit"},
		{"韩国护照", "M12345678", "", "passport"},
		{"", "M12345678", "韩国", "passport"},
		{"", "M12345678", "", "!what kind"},
		{"", "1101011990030700", "", "!has 16 characters"},
		{"01", "110101199003070011X", "", "!has 19 characters"},
		{"驾驶证", "110101199003070011", "", "!what kind"},
		{"身份证", "110101********0011", "", "!masked"},
		{"身份证", "110101199003070000", "", "!rounded"},
		{"台胞证", "1234567", "", "!dropped the zero"},
		{"儿童（无证件）", "", "", "!is missing"},
	} {
		d, _, err := Document(c.kind, c.number, c.country)
		if why, refused := strings.CutPrefix(c.want, "!"); refused {
			if err == nil || !strings.Contains(err.Error(), why) || c.number != "" && strings.Contains(err.Error(), c.number) {
				t.Errorf("%+v: %v", c, err)
			}
		} else if err != nil || string(d.Kind) != c.want {
			t.Errorf("%+v: %s, %v", c, d.Kind, err)
		}
	}
}

func TestOutcomesBesideMeasures(t *testing.T) {
	reads(t, Outcome, map[string]string{
		"阳性(Ct 31.4)": "positive", "阳性（ORF1ab：31.4，N：30）": "positive", "阳性 Ct值=28": "positive", "Detected (31.4)": "positive", "阴性(Ct>40)": "negative", "阴性(Ct 39.2)": "negative",
		"阴性(Ct 24.0)": "!does not fit", "31.4": "!no result by itself", "Ct 31": "!no result by itself", "单基因阳性": "inconclusive", "单靶标阳性(N:38.1)": "inconclusive", "840533007": "positive",
		"阳性(Ct400)": "!100 or more", "阳性(Ct 400)": "!100 or more", "阳性(Ct28.125)": "positive",
	})
}
