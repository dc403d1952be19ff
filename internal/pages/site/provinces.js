// The names of provinces, by their division codes.
"use strict";

const PROVINCES = {};
("11北京Beijing,12天津Tianjin,13河北Hebei,14山西Shanxi,15内蒙古Inner Mongolia,21辽宁Liaoning,22吉林Jilin,23黑龙江Heilongjiang,31上海Shanghai,32江苏Jiangsu,33浙江Zhejiang," +
  "34安徽Anhui,35福建Fujian,36江西Jiangxi,37山东Shandong,41河南Henan,42湖北Hubei,43湖南Hunan,44广东Guangdong,45广西Guangxi,46海南Hainan,50重庆Chongqing,51四川Sichuan," +
  "52贵州Guizhou,53云南Yunnan,54西藏Tibet,61陕西Shaanxi,62甘肃Gansu,63青海Qinghai,64宁夏Ningxia,65新疆Xinjiang,71台湾Taiwan,81香港Hong Kong,82澳门Macao")
  .replace(/(\d+)([^A-Z]+)([^,]+)/g, (_, code, zh, en) => { PROVINCES[code + "0000"] = { zh, en }; });

// nameIn is a name {zh, en} in the reader's language.
const nameIn = (name) => !name ? "" : lang === "en" && name.en ? name.en : spoken(name.zh || "");
const provinceName = (code) => nameIn(PROVINCES[code.slice(0, 2) + "0000"]) || code;
const provinceChoices = (codes) => [["", ui.t("pleaseChoose")]].concat((codes || Object.keys(PROVINCES)).map((code) => [code, provinceName(code)]));

// askable are the provinces that can be asked about a traveller: the peers, or with a hub all.
const askable = (peers) => peers.some((p) => p.hub) ? Object.keys(PROVINCES) : peers.map((p) => p.province);
const callLink = (name, number) => number ? ui.el("a", { href: "tel:" + number.replace(/[^\d+]/g, "") }, name, " ", number) : name;
