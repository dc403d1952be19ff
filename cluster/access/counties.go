package access

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"qianma/internal/domain/divisions"
)

// Divisions are Guizhou's prefectures, each before its counties: GB/T 2260 as of 2023-06-30, by the National Bureau
// of Statistics, from modood/Administrative-divisions-of-China (WTFPL).
//
// Deprecated: use divisions.Own, which also serves other provinces.
const Divisions = `
	5201贵阳市 520102南明区 520103云岩区 520111花溪区 520112乌当区 520113白云区 520115观山湖区 520121开阳县 520122息烽县 520123修文县
	520181清镇市
	5202六盘水市 520201钟山区 520203六枝特区 520204水城区 520281盘州市
	5203遵义市 520302红花岗区 520303汇川区 520304播州区 520322桐梓县 520323绥阳县 520324正安县 520325道真仡佬族苗族自治县
	520326务川仡佬族苗族自治县 520327凤冈县 520328湄潭县 520329余庆县 520330习水县 520381赤水市 520382仁怀市
	5204安顺市 520402西秀区 520403平坝区 520422普定县 520423镇宁布依族苗族自治县 520424关岭布依族苗族自治县 520425紫云苗族布依族自治县
	5205毕节市 520502七星关区 520521大方县 520523金沙县 520524织金县 520525纳雍县 520526威宁彝族回族苗族自治县 520527赫章县 520581黔西市
	5206铜仁市 520602碧江区 520603万山区 520621江口县 520622玉屏侗族自治县 520623石阡县 520624思南县 520625印江土家族苗族自治县 520626德江县
	520627沿河土家族自治县 520628松桃苗族自治县
	5223黔西南布依族苗族自治州 522301兴义市 522302兴仁市 522323普安县 522324晴隆县 522325贞丰县 522326望谟县 522327册亨县 522328安龙县
	5226黔东南苗族侗族自治州 522601凯里市 522622黄平县 522623施秉县 522624三穗县 522625镇远县 522626岑巩县 522627天柱县 522628锦屏县
	522629剑河县 522630台江县 522631黎平县 522632榕江县 522633从江县 522634雷山县 522635麻江县 522636丹寨县
	5227黔南布依族苗族自治州 522701都匀市 522702福泉市 522722荔波县 522723贵定县 522725瓮安县 522726独山县 522727平塘县 522728罗甸县
	522729长顺县 522730龙里县 522731惠水县 522732三都水族自治县
`

// IsListed reports whether divisions.Own has a province, prefecture or county, or has nothing to say of its province.
// A township goes by its county. Whether any other division is known depends on the grants.
func IsListed(division string) bool {
	has := func(prefix string) bool { return len(divisions.Own().Within(prefix)) > 0 }
	prefix := countyPrefix(division)
	return len(prefix) <= 2 || has(prefix) || !has(prefix[:2])
}

func countyPrefix(division string) string { return territory(division[:min(6, len(division))]) }

// zones are the grants of officers and approvers in divisions that the table lacks, as of a version of the records.
type zones struct {
	version uint64
	grants  []*entry
}

// hasOffice reports whether an officer or approver has a grant in force in a division that the table lacks.
func (g *Grants) hasOffice(division string, now time.Time) bool {
	g.mu.RLock()
	defer g.mu.RUnlock()
	z := g.zones.Load()
	if z == nil || z.version != g.version() {
		z = &zones{version: g.version()}
		for _, e := range g.byID {
			if r := e.grant; r != nil && slices.ContainsFunc(r.Roles, makesOffice) && !IsListed(r.Division) {
				z.grants = append(z.grants, e)
			}
		}
		g.zones.Store(z)
	}
	prefix := countyPrefix(division)
	return slices.ContainsFunc(z.grants, func(e *entry) bool { return strings.HasPrefix(e.grant.Division, prefix) && g.inForce(e, now) })
}

// Knows reports whether a division is in the table of counties, or has an officer or approver.
// Unless access is enforced, any may be one.
func (g *Guard) Knows(division string) bool {
	return g == nil || g.cfg.Mode != Enforce || g.cfg.Grants == nil || IsListed(division) || g.cfg.Grants.hasOffice(division, g.cfg.Clock.Now())
}

// Knows is Guard.Knows for refusing a request, so any division passes while grants may be missing.
func (v *Visit) Knows(division string) bool {
	return !v.Enforced() || v.door.guard.Knows(division) || !v.door.guard.cfg.Grants.complete()
}

// divisionInID matches the code of a county or township. Six digits that begin with no province
// of GB/T 2260, such as the postal code 550001, are none.
var divisionInID = regexp.MustCompile(`^(1[1-5]|2[1-3]|3[1-7]|4[1-6]|5[0-4]|6[1-5]|71|8[12])\d{4}(\d{3}){0,2}\b`)

// CountyInID is the county that the id of a site or another unit begins with, as in 520103-01
// and 520103001000-01; "": none.
func CountyInID(id string) string {
	if !divisionInID.MatchString(id) {
		return ""
	}
	return id[:6]
}
