// The names of prefectures and counties, by their division codes.
"use strict";

const PLACES = {};
("52贵州省Guizhou 5201贵阳市Guiyang 5202六盘水市Liupanshui 5203遵义市Zunyi 5204安顺市Anshun 5205毕节市Bijie 5206铜仁市Tongren 5223黔西南州Qianxinan 5226黔东南州Qiandongnan 5227黔南州Qiannan " +
  "520102南明区Nanming 520103云岩区Yunyan 520111花溪区Huaxi 520112乌当区Wudang 520113白云区Baiyun 520115观山湖区Guanshanhu 520121开阳县Kaiyang 520122息烽县Xifeng 520123修文县Xiuwen 520181清镇市Qingzhen " +
  "520201钟山区Zhongshan 520203六枝特区Liuzhi 520204水城区Shuicheng 520281盘州市Panzhou 520302红花岗区Honghuagang 520303汇川区Huichuan 520304播州区Bozhou 520322桐梓县Tongzi 520323绥阳县Suiyang 520324正安县Zheng'an " +
  "520325道真县Daozhen 520326务川县Wuchuan 520327凤冈县Fenggang 520328湄潭县Meitan 520329余庆县Yuqing 520330习水县Xishui 520381赤水市Chishui 520382仁怀市Renhuai 520402西秀区Xixiu 520403平坝区Pingba 520422普定县Puding " +
  "520423镇宁县Zhenning 520424关岭县Guanling 520425紫云县Ziyun 520502七星关区Qixingguan 520521大方县Dafang 520523金沙县Jinsha 520524织金县Zhijin 520525纳雍县Nayong 520526威宁县Weining 520527赫章县Hezhang 520581黔西市Qianxi " +
  "520602碧江区Bijiang 520603万山区Wanshan 520621江口县Jiangkou 520622玉屏县Yuping 520623石阡县Shiqian 520624思南县Sinan 520625印江县Yinjiang 520626德江县Dejiang 520627沿河县Yanhe 520628松桃县Songtao " +
  "522301兴义市Xingyi 522302兴仁市Xingren 522323普安县Pu'an 522324晴隆县Qinglong 522325贞丰县Zhenfeng 522326望谟县Wangmo 522327册亨县Ceheng 522328安龙县Anlong 522601凯里市Kaili 522622黄平县Huangping 522623施秉县Shibing " +
  "522624三穗县Sansui 522625镇远县Zhenyuan 522626岑巩县Cengong 522627天柱县Tianzhu 522628锦屏县Jinping 522629剑河县Jianhe 522630台江县Taijiang 522631黎平县Liping 522632榕江县Rongjiang 522633从江县Congjiang 522634雷山县Leishan " +
  "522635麻江县Majiang 522636丹寨县Danzhai 522701都匀市Duyun 522702福泉市Fuquan 522722荔波县Libo 522723贵定县Guiding 522725瓮安县Weng'an 522726独山县Dushan 522727平塘县Pingtang 522728罗甸县Luodian 522729长顺县Changshun " +
  "522730龙里县Longli 522731惠水县Huishui 522732三都县Sandu").replace(/(\d+)([^A-Z]+)(\S+)/g, (_, code, zh, en) => { PLACES[code] = [zh, en]; });

// placeOf is the nearest division with a name; a code of another province stands for itself.
function placeOf(code) {
  const name = PLACES[code.slice(0, 6)] || PLACES[code.replace(/0+$/, "").slice(0, 4)] || PLACES[code.slice(0, 4)] || PLACES[code.slice(0, 2)];
  return name ? (lang === "en" ? name[1] : spoken(name[0]).replace("裡", "里")) : code;
}

// TOWNSHIPS are names by nine-digit codes. Only the office's page loads them.
const TOWNSHIPS = {};

// The server defines OWN_DIVISIONS in a province that has its own divisions.csv.
if (typeof OWN_DIVISIONS !== "undefined") {
  for (const code of Object.keys(PLACES)) delete PLACES[code];
  for (const [code, name] of Object.entries(OWN_DIVISIONS)) {
    if (code.length > 6) TOWNSHIPS[code] = name;
    else PLACES[code] = [name, name];
  }
}

// CITIES are the names of other provinces' cities, by six-digit codes. Pages that show vehicle passes load them.
const CITIES = {};

const placeKey = (name) => traditional(name).toLowerCase().replace(/[\s,，·]/g, "");

// spellings are the ways to write a place: its name, alone or after those of the divisions above it.
function spellings(code) {
  const path = [2, 4, 6].filter((n) => n <= code.length).map((n) => PLACES[code.slice(0, n)]).filter(Boolean);
  if (TOWNSHIPS[code]) path.push([TOWNSHIPS[code], TOWNSHIPS[code]]);
  const written = (language) => path.map((_, from) => placeKey(path.slice(from).map((names) => names[language]).join("")));
  return written(0).concat(written(1));
}

// codeOf is the code of a place that somebody wrote as a code, in full, or by the beginning of a city's or county's name.
function codeOf(text) {
  const asked = placeKey(text);
  if (/^\d{2,12}$/.test(text.trim()) || !text.trim()) return text.trim();
  const begins = (code) => PLACES[code].some((name) => placeKey(name).startsWith(asked));
  const exact = Object.keys({ ...PLACES, ...TOWNSHIPS }).filter((code) => spellings(code).includes(asked));
  const fits = exact.length ? exact : Object.keys(PLACES).filter(begins);
  if (fits.length !== 1) throw trouble("refused", { code: "place_unknown" });
  return fits[0];
}

// fullPlaceName names a place with the division above it, which codeOf reads back.
function fullPlaceName(code) {
  if (code.length <= 4) return placeOf(code);
  const names = TOWNSHIPS[code] ? [placeOf(code), TOWNSHIPS[code]] : [placeOf(code.slice(0, 4)), placeOf(code)];
  return names.join(" ");
}

// routeEndName names an end of a vehicle's route. Another province's county has no name here, so its code follows its city.
function routeEndName(code) {
  if (CITIES[code]) return spoken(CITIES[code]);
  const city = CITIES[code.slice(0, 4) + "00"] || CITIES[code.slice(0, 2) + "0000"];
  return city ? spoken(city) + " " + code : placeOf(code);
}

// routeEndCode is codeOf, and also reads another province's city, with or without 市.
function routeEndCode(text) {
  const names = [placeKey(text), placeKey(text + "市")];
  return Object.keys(CITIES).find((code) => names.includes(placeKey(CITIES[code]))) || codeOf(text);
}

// placeList returns the id of the list that a field for a place suggests from: all "places" of the
// province, or "routeEnds", which are its counties and the cities elsewhere.
function placeList(kind) {
  const id = kind + "-" + lang;
  if (!$(id)) {
    const codes = Object.keys({ ...PLACES, ...TOWNSHIPS }).filter((code) => kind === "places" || code.length === 6);
    const names = codes.map(fullPlaceName).concat(kind === "routeEnds" ? Object.keys(CITIES).map(routeEndName) : []);
    fill(document.body.appendChild(element("datalist", "", { id })), names.map((value) => element("option", "", { value })));
  }
  return id;
}
