// The words of the office's risk areas.
"use strict";

Object.assign(TEXTS.zh, {
  navAreas: "风险区", areaWords: "范围（楼栋、小区、村组）", areaDivision: "区县或乡镇代码", areaGrade: "风险等级", areaFrom: "开始（北京时间）", areaUntil: "结束（北京时间）", areaLine: "行",
  declareArea: "划定风险区", declareAreaHint: "批准后向所有人公开，请勿写人名。不改变任何人的颜色。", changeArea: "调整或解除", regradeArea: "调整等级或期限", liftArea: "解除风险区",
  liftAreaHint: "解除风险区不解除居民的管控，名单须另行解除。", areaResidents: (id) => `要管控区内居民，请另行上传名单，编号填 ${id}。`, areaCities: "全国有风险区的城市",
  uploadAreas: "上传风险区文件", areaFile: "文件", areaFileHint: "全国名单（JSON）、表格或 GeoJSON。其余各项只在文件没有写时才用。备注和标题里的变动请写进“风险等级”或“状态”列，再删去或忽略备注和标题。", previewAreas: "预览", sendAreas: "提交",
  areaDatum: "坐标系", areaDatums: { gcj02: "GCJ-02（高德、腾讯）", bd09: "BD-09（百度）", wgs84: "WGS-84（GPS）" }, areasOmitted: (n) => `${n} 条低风险或已解除的记录不计入`,
  areasWould: (a, b, c) => `新增 ${a} 个，已有 ${b} 个` + (c ? `，${c} 个有误：请改正后重新上传整个文件` : ""), editionWould: (t, n, c) => `${t} 的全国名单：${c} 个城市，${n} 个风险区`,
  areaIgnored: "忽略的列名或文字（每行一个）", areaDoubt: "可能解除或改变此风险区。有变动的，请写进此行；无关的，请把列名或原文填入“忽略的列名或文字”，再预览",
  editionHeld: "这一版已经有了", editionHint: "将取代上一版；两个数字是前后两版的风险区数。",
});
Object.assign(TEXTS.zh.proposedKinds, { area: "划定风险区", area_regrade: "调整风险区", area_lift: "解除风险区", area_edition: "全国风险区名单" });
Object.assign(TEXTS.zh.settings, { area_refresh: "风险区附近的刷新间隔", township_seconds: "同一乡镇（秒）", county_seconds: "同一区县（秒）" });
Object.assign(TEXTS.zh.refusals, {
  area_words: "请写明范围，最多 500 字", area_division: "请填本辖区内的一个区县或乡镇", area_grade: "等级只能是高或中；降为低风险请办理解除", area_times: "须有起止时间：最多提前七天，结束在将来，最长 90 天",
  area_too_large: "不能把整个区县或其余区域划为风险区；图形最大 25 平方公里，距中心不超过 10 公里", area_shape: "图形不能用：须是不自相交的多边形，经度在前，最多 500 个顶点", area_outside: "图形不在本省：请核对坐标",
  area_exists: "此地同期已是风险区，但等级、图形或时间不同：请调整原有的", area_unknown: "没有这个风险区", area_ended: "已解除或到期：重新划定须用更晚的开始时间", area_changed: "这个风险区已被调整：请重新查看后再办",
  ring_reversed: "轮廓是顺时针的，已按它围住的范围处理", datum_missing: "请选择坐标系，且须与文件里写的一致",
  area_example: "此行像是模板里的示例：请删去；确有此地名的，请单独划定",
  area_or_remark: "此行只有一格，分不清是风险区还是说明：是风险区的，请在旁边填上等级或区县；否则删去此行",
  edition_lapsed: "这一版已发布七天以上，不再有效：请上传最新一版", area_repeated: "与前面一行的范围和时间相同：请把社区或楼栋写进范围，或删去一行",
  edition_invalid: "全国名单的时间或条目不对：请上传原始文件", edition_outdated: "已有更新的一版", edition_shrinks: "风险区不到上一版的一半：请确认文件完整后再提交",
});

Object.assign(TEXTS.en, {
  navAreas: "Risk areas", areaWords: "Building, estate or village", areaDivision: "County, or a township's code", areaGrade: "Grade", areaFrom: "From (China time)", areaUntil: "Until (China time)", areaLine: "Row",
  declareArea: "Declare an area", declareAreaHint: "Anybody can read it once it is approved, so name no person. No colour changes.", changeArea: "Regrade or lift", regradeArea: "Change grade or end", liftArea: "Lift it",
  liftAreaHint: "Lifting frees nobody. Release any list of its residents.", areaResidents: (id) => `To restrict its residents, upload a list with the reference ${id}.`, areaCities: "Cities of the nation with an area",
  uploadAreas: "Upload areas", areaFile: "File", areaFileHint: "A national list (JSON), a table or GeoJSON. The other fields give what it leaves empty. Write what remarks and headings change into the grade or state, and take them out or have them ignored.", previewAreas: "Preview", sendAreas: "Send",
  areaDatum: "Datum", areaDatums: { gcj02: "GCJ-02 (Amap, Tencent)", bd09: "BD-09 (Baidu)", wgs84: "WGS-84 (GPS)" }, areasOmitted: (n) => `Left out as of low risk, or lifted: ${n}`,
  areasWould: (a, b, c) => `${a} new, ${b} held already` + (c ? `, ${c} refused. Fix them and upload the whole file again` : ""), editionWould: (t, n, c) => `The version of ${t} has ${counted(n, "area", "areas")} in ${counted(c, "city", "cities")}`,
  areaIgnored: "Headers or texts to ignore, one a line", areaDoubt: "This may lift or change the area. Write that into the row, or have the text ignored",
  editionHeld: "This version is held already", editionHint: "It takes the place of the last one. The two numbers count the areas before and after.",
});
Object.assign(TEXTS.en.proposedKinds, { area: "Declare a risk area", area_regrade: "Regrade a risk area", area_lift: "Lift a risk area", area_edition: "National list of risk areas" });
Object.assign(TEXTS.en.settings, { area_refresh: "Refresh near a risk area", township_seconds: "In its township (s)", county_seconds: "In its county (s)" });
Object.assign(TEXTS.en.refusals, {
  area_words: "Name the place in at most 500 characters", area_division: "Name one county or township of your territory", area_grade: "The grade is high or medium. Lift an area that has become low",
  area_times: "It begins at most seven days ahead, ends in the future, and lasts 90 days at most", area_too_large: "An area is never a whole county or the rest of one. A shape has at most 25 km², within 10 km of its middle",
  area_shape: "The shape must be a polygon that does not cross itself, longitude first, of 500 corners at most", area_outside: "The shape is outside the province. Check its coordinates",
  area_exists: "This place is an area then already, on other terms. Regrade that one", area_unknown: "There is no such area", area_ended: "It was lifted or has ended. Declare it with a later beginning",
  area_changed: "The area has been changed. Look at it again", ring_reversed: "The outline ran clockwise, and is taken for what it encloses", datum_missing: "Choose the datum. If the file names one, they must agree",
  area_example: "This looks like the example of a template. Take it out, or declare the place by itself",
  area_or_remark: "This may be an area or a remark. Write its grade or county beside it, or take the line out",
  edition_lapsed: "This version is over seven days old. Send the newest", area_repeated: "An earlier row says the same. Write the community or building into the words, or take one out",
  edition_invalid: "The version's time or entries are faulty. Send it as it was published", edition_outdated: "A newer version is held", edition_shrinks: "It has less than half the areas of the last. Send it only if it is complete",
});
