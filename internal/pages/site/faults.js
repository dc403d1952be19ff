// What is wrong with a row, in the reader's language. The province says it in English, with
// a code that stays; what is not here is said in its words.
"use strict";

const FAULTS = {
  unreadable_file: "读不了这个文件。格式不对的，请另存为 Excel（.xlsx）或 CSV 再试。原因：",
  layout_unsettled: "还不能读取这个文件，请先在下面确认各列的含义", invalid_profile: "表格设置或所填的内容无效，请修改或重新确认",
  unconfirmed_value: "这一列的内容尚未确认，请在“确认表格各列”中选择是否上报", other_vaccine: "不是疫苗，不上报",
  new_value: "这一列有没确认过的内容，此行照常上报，请核对；若此行不应算数，请撤销", result_awaited: "还没有结果，出结果后请再传一次",
  swab_rejected: "此人的采样登记没有收下，结果可能算给别人，暂未上报：请先核对这一行的采样",
  id_doubtful: "身份证号的校验位或出生日期不对，这条采样暂未上报：请与证件核对后重传退回的文件；证件上确是此号的，原样重传即可",
  number_ambiguous: "有几份标本用了这个编号，结果暂不算给任何人：请加一列身份证号（混管填管内任一人的）；该采样点没有在别的日期用过这个编号的，也可以只在页面底部填写采样点编号",
  other_patient: "这一行的受检人在这个编号下没有采样记录，试管里是别人，结果暂不算给任何人：请核对编号和身份证号",
  day_unclear: "只有日期，对不上是哪一次采样：请等采样记录上传后再报，或补上检测时间",
  invalid_tube: "试管编号缺失或不对（4 到 32 个字母、数字或短横），请重新扫码", invalid_person: "人员编码不对，请改填证件号码", invalid_pool: "混采人数只能是 1、5、10、20 或家庭",
  invalid_site: "采样点编号缺失或太长", invalid_division: "区划代码不对，请填 6 到 12 位数字", invalid_operator: "工号缺失或太长", invalid_device: "设备编号太长", invalid_lab: "检测机构缺失或太长",
  invalid_revision: "报告版本应在 1 到 1000 之间", invalid_outcome: "结果只能是阴性、阳性、可疑或无效", invalid_method: "检测方法太长", time_missing: "缺少时间", time_too_old: "时间太早，请核对日期",
  time_in_future: "时间在未来，请核对日期和设备时钟", sampled_in_future: "采样时间在未来，请核对设备时钟", sampled_too_old: "采样时间太早，请核对日期", times_out_of_order: "时间先后不对：应先收样，再检测，再报告",
  tested_before_swab: "检测时间早于采样时间：请核对试管是否用了两次", result_conflict: "与同一试管先前的结果不同：请核对原始记录", tube_used_again: "此试管以前检测过，编号可能重复", tube_unregistered: "已收下，但此试管没有人登记：请核对编号（表格会去掉开头的零）",
  positive_without_swab: "已收下，但此阳性试管没有人登记，无人被赋码或通知：请立即核对编号。编号有误的，按正确编号重报并撤回本条；无误的，请催采样点上传",
  tube_unknown: "没有此试管的登记，请重新扫码", tube_full: "试管已满，请换下一管", tube_sealed: "试管已封管，请换下一管", pool_mismatch: "混采人数与此管先前的不同", registration_voided: "此人在此管中的登记已被撤销", result_voided: "此结果已被撤销，请用更高的版本再报",
  invalid_status: "报告状态只能是正式、更正或撤回", not_nucleic_acid: "这是抗原或抗体检测，不是核酸检测，不能作为结果", result_superseded: "已收下，但此结果已被本机构更正、撤回，或已有更高版本，不计入；要恢复，请用新的报告时间更正",
  other_swabs_voided: "已更正。此人以前在同一条码下的采样也已作废，请核对",
  nothing_corrected: "已作为该试管新一次采样的结果收下，上一次的结果未更正：请核对检测时间",
  swab_unclear: "此人已在该试管中，采样时间相差一小时以上，本条未保存：条码用了两次的，请等前一次出结果后重发",
  use_unclear: "分不清是该条码的哪一管，未收下：复检请提高版本，填该管首个结果的检测时间，不填接收时间；新的一管请报版本 1，填它自己的接收时间",
  reception_differs: "该结果已算在同条码的另一管上，未改动：算错了请先撤销，再提高版本、填新的报告时间重报",
  use_in_doubt: "已收下，但分不清是该条码的哪一管：请与区县核实",
  revision_unclear: "此人在该试管另有一天的采样，版本更低：新的采样请不要提高版本", correction_unclear: "该试管已再次采样，不能确定更正哪一次：请填原结果的检测时间",
  positive_stands: "已撤回，但该试管的阳性结果仍然有效；阳性也有误的，请填上阳性和它的检测时间再撤回",
  positive_withdrawn: "撤回的是阳性结果，管内人员不再因它赋码；撤回错了的，请用“更正”重报阳性，填上新的报告时间",
  nothing_withdrawn: "已收下，但没有可撤回的结果（阳性等更重的结果不会一并撤回）：请核对试管编号、结果和时间", withdrawal_unclear: "不能确定撤回哪个结果：请填上检测时间和报告时间",
  other_test: "不是新冠病毒核酸检测，也不是本省已发布的项目", unknown_test: "不能确定是不是新冠病毒核酸检测：是的，请写“新冠核酸”；其他病种请写已发布的项目名称", part_of_result: "是同一试管结果的一部分，以另一行为准", not_production: "这是培训、调试或质控记录",
  counted: "该病种没有疫情：只计数，不保存，也不赋码；宣布疫情后请重新登记", unknown_disease: "本省没有发布这个病种",
  tube_shared: "已收下，但此管已满或混采类型不同，阳性会算给管内所有人：请作废不在管内的采样",
  disease_needed: "此采样此前仅计数，本条未收：请注明病种后重新上传",
  swab_ambiguous: "无法确定是此人在同一条码下的哪次采样，未改动：请联系管理人员更正",
  measure_dormant: "措施已保存，但疫情已在审批期间结束，不改变颜色；期限内再次宣布疫情时会生效",
  report_counted: "此条码可能重复使用且缺少此前的报告，本条结果未收：请先重新上传更正、撤回和较早的报告；若只是采样间隔较长，请采样点确认此管",
  swab_of_other_disease: "此管采样只登记了其他病种，本条结果未收：请采样点补登新冠采样，再重新上传结果",
  swab_counted: "此试管有采样仅计数、未保存，本条结果未收：请采样点按该病种重新上传采样，再重新上传结果",
  finding_stands: "此采样已有不是阴性的结果，未改动：请检测机构先撤回结果",
  finding_conflict: "与同一试管该项目的另一份报告不同，或检测早于采样：请更正或撤回有误的一份", finding_unmatched: "已收下，但按检测时间对不上管内的采样，还不算任何人的：请核对检测时间",
  tests_unknown: "暂时查不到已发布的检测项目，请稍后重新检查", wrong_unit: "缺少单位，或单位与该项目发布的不同", value_out_of_range: "数值超出该项目的范围，请核对", invalid_value: "数值读不了：请写成 28.1、>40 或 1:160",
  results_differ: "同一试管的各项结果不一致：请核实后只留一行结论", no_conclusion: "没有该项目的结论：请写阴性、阳性、可疑或无效", result_not_final: "还不是正式结果，请审核后再报", several_specimens: "有多个标本，请写明是哪一管",
  awaits_approval: "已收下，但还没有生效：等采样地区县的审批人批准", scope_forbidden: "不属于本设备登录的单位", box_full: "此箱已满，请换一个箱",
  count_mismatch: "管内人数与登记的不同", tube_crowded: "管内人数超过混采人数", registration_unknown: "此管中没有这个人", result_unknown: "此管没有这个结果",
  expired: "此行已超过本省的保存期限：请核对日期，无误的请删去此行", erased: "此人该时段的记录已删除：请核对日期，无误的请删去此行和本地副本",
  sampled_after_test: "此管在采样前已有检测结果：请核对试管条码是否用了两次",
  dose_differs: "此人这一剂已有不同的记录，请核对剂次", dose_voided: "此人这一剂的记录已被撤销", result_ambiguous: "此管有多个结果，不能确定是哪一个",
  unknown_vaccine: "认不出这是哪一种已接种的疫苗：每行只写一种，未接种的不要登记", before_birth: "接种日期早于出生日期，请核对日期和证件号码",
  read_as_covid: "不认识这个疫苗名称，已按新冠疫苗记录；若不是，请撤销后改填", read_as_cvx: "疫苗编号已按 CVX 代码理解；若不是，请撤销后改填疫苗名称",
  hidden: "此行被隐藏、筛掉或有删除线", garbled: "有乱码，请重新输入，或另存为 UTF-8", malformed: "此行的格式不对，请核对分隔符、引号和列数",
  other_options: "此行来自另一次上传：请把每次上传的拒收行各存一个文件，分别上传",
  row_excluded: "文件注明此行已排除或作废", row_in_doubt: "备注、标题或其他列与此行有出入，不能确定是否算数。请核对：属实的，改正此行（如“人员类别”）；与此人无关的，清空那一格，或删去那一列、那行文字，再上传",
  unsupported_message: "不读这类消息，请用 ORU^R01 或 OUL^R22", not_a_result: "这是应答消息，不是结果", batch_count: "消息条数与 BTS-1 不符，请重新导出",
  check_digit: "证件号码的校验位不对，此行照常上报：请与证件核对，录错的请更正",
  birth_date: "证件号码里的出生日期不存在，此行照常上报：请与证件核对，录错的请更正",
  other_kind: "号码是另一种证件的：请核对证件类型并更正",
  number_masked: "已收下，但文字中的身份证号已被遮盖：请改写病例编号", appeal_passed_up: "此人住在外地，申诉连同您的理由已转上级单位答复",
  person_missing: "没有写是谁", invalid_document: "证件号码与证件类型不符，请核对", doubtful: "已收下，但证件号码存疑：请与证件核对（表格会把末几位变成零）", rounded: "表格把号码的末几位变成了零，请重新输入",
  reference_closed: "此名单编号下的管控已解除：需要再管控的，请用新编号", out_of_territory: "此人住在别处，请转给居住地；外省的请另行通知", changed: "此人已在名单中，审批后以新内容为准", already_restricted: "此人已因其他原因受同级管控",
  division_unknown: "本省没有这个区划代码：请核对；新设的区县或开发区，请先让管理员为它的经办人或审批人授权",
  outside_outbreak: "本单位辖区没有生效的新冠疫情：除非此人在别处疫情的范围内，否则码不会变色。请核对此人的码；确需管控，请先宣布疫情，或请疫情所在地办理",
  home_unknown: "本省没有这个区划代码，按未填写处理：请核对，在下一版中更正",
  outside_period: "期限已过、检测已达标或尚未开始，此行现在不管控此人（仍可能替换上一版的行），请核对日期", below_rules: "级别低于规则对此原因的规定，请核对", listed_twice: "此人在名单中不止一行：按较高级别、较晚期限执行", contact_expired: "自最后接触起，管控期限已过，此行不起作用；旧版仍在管控此人的，要另行解除", contact_in_future: "最后接触日期在将来，请核对",
  still_listed: "已去掉这个证件的行，但此人还以关联的另一个证件在名单上", restriction_replaced: "已批准，但同一编号下有更新的管控，以那一条为准",
  lead_reason: "此行只有电话，原因又与名单不同，找到人后会按名单的原因管控：请放进该原因的名单", lead_terms: "此行只有电话：找到人后按规则的级别和期限管控，不按此行；请把证件号码补进名单的下一版",
  taken_off: "此人已移出名单，重传不会加回；确需管控的，请用同一名单编号单独上传",
  list_closed: "名单已审批或撤回，请开新版", list_withdrawn: "名单已撤回，请用新编号", list_empty: "名单里没有新内容，不需要审批", rows_differ: "名单人数变了，请再看一遍后批准", approver_missing: "须有另一人审批：两个工号不能相同", not_restricted: "此人没有这项管控",
  appeal_closed: "此申诉已有答复", appeal_unknown: "没有找到此申诉，请刷新", task_unknown: "没有找到此任务，请刷新", task_closed: "此任务已办结", task_taken: "已有其他人认领", not_in_charge: "请先认领", act_invalid: "此任务不能这样办理", invalid_phone: "电话号码不对",
  cell_unread: "此行的日期或解除条件无法识别，仍按上一版执行，可能提前解除。如有变化，请写成 2022-03-08、两次阴性 这样的格式后重新上传",
  case_corrected: "关联病例与上一版不同，按同一次接触的更正处理：沿用原期限，已结束的不会重新开始，原接触申诉成立时一并解除。如果是又一次接触，请保留原来那一行，另加一行新病例；已提交的，先撤回这一版",
  terms_left_over: "此人已转为病例，行中仍是原类别的颜色、赋码时间、解除日期或解除条件：这些不计，按病例的级别和期限执行。确需沿用的，请单独赋码",
  end_kept: "此人有了新的或更重的暴露，解除日期却仍是原来的：将早于规则的期限解除。如非有意，请改正或清空该格后重新提交",
  begins_again: "此人曾因同一原因在本名单中，其后改过原因或换了关联病例：期限将重新起算，已解除的也会再被管控。如果中间那一版写错了，请先撤回它；如果仍是同一病例，请沿用原来的写法",
  version_taken: "其间已发布了另一套规则，请刷新后重新起草", other_row_refused: "同一事项的另一行不能办理，此行也没有生效",
  division_invalid: "区划代码不对，请填 6、9 或 12 位数字", time_out_of_range: "时间不对，请核对日期和设备时钟", period_invalid: "期限不对：应在一年以内", text_length: "文字缺失或太长", too_many: "此人的管控记录已满",
};

// faultOf words a row's answer. A cell that cannot be read is named with its column, and with
// the Chinese words or the time that the fix gives as examples.
function faultOf(r) {
  if (lang === "en") return [r.message, r.fix].filter(Boolean).join(". ");
  const { columns, rivals } = r.details || {}, subject = r.subject ? r.subject + "：" : "";
  if (columns) return spoken("没有找到列名。文件里应有这些列：") + columns.split(",").join("、");
  if (rivals) return spoken("不能确定以哪一列为准，请只留一列：") + rivals.split(",").join("、");
  if (r.code === "unreadable_file") return spoken(FAULTS[r.code]) + r.message;
  if (r.code !== "invalid" || !r.field) return subject + spoken(FAULTS[r.code] || r.message || r.code);
  const may = (r.fix || "").match(/[\u4e00-\u9fff]+|\d{4}-\d\d-\d\d[ \d:]*/g);
  return subject + spoken("缺失或认不出" + (may ? "，可以写：" + may.join("、") : ""));
}

// NOTES word what the province's reader says about a file as a whole; $1 is a note's first value.
const NOTES = {
  profile: "已按保存的表格设置读取",
  column_new: "“$1”是新出现的一列，请确认它的含义",
  columns_rival: "这几列意思相同，请确认以哪一列为准：$1",
  vaccine_unexplained: "第 $1 行的疫苗名称中有认不出的字或代码，已按新冠疫苗收下，请核对",
  remark: "第 $1 行是合计或说明，没有当作记录",
  heading: "第 $1 行是标题，没有当作记录",
  heading_reason: "第 $1 行是标题：它下面没有写原因的行，按这个标题的原因处理",
  form_unused: "表中有 $1 行没有填写，没有当作记录",
  quote_open: "第 $1 行的引号不成对，已当作普通字符",
  own_lab: "第 $1 行写了检测机构，以文件为准",
  genes_differ: "第 $1 行：各基因的结果不一致，按可疑处理",
  column_unread: "“$1”一列没有读；收下的 $3 行中有 $2 行填了这一列，请核对",
  columns_constant: "这些列没有读，各行内容相同，请核对：$1",
  text_unread: "标题、说明、批注或表名中有文字没有读，可能与收下的行有关，请核对（$1）",
  test_unexplained: "第 $1 行的检测项目中有认不出的字或代码，已按新冠核酸收下，请核对",
  fields_ignored: "这些字段没有读：$1",
  number_above: "第 $1 行有证件号码，但在表头上方，不会提交：要管控此人，请移到表头下面",
  rows_stated: "文件写明共 $1 行，实有 $2 行：可能只是其中一页",
  options_changed: "这些行原先上传时的 $1 与这次不同，现按这次的处理",
  terms_left: "人员类别与名单不同的行按规则计算期限，颜色取较重的，不沿用原先上传时的设定；仍要沿用的，请写在该行里",
  own_values: "有 $1 行自己写了“$2”，以文件为准",
  archive_left: "压缩包中的“$1”没有读",
  column_hidden: "“$1”一列是隐藏的，已照常读取",
  present_colour: "“$1”一列可能是现在的码色，只在比规则更严时采用",
  later_day: "“$1”与另一列意思相同，以较晚的日期为准",
  cells_merged: "“$1”一列像是合并单元格：$2 个空格沿用了上一行",
  cases_empty: "“$2”一列有 $1 个空格，按没有关联病例处理；如果原是合并单元格，请逐行填上，否则分不清同一人的几次接触",
  cells_preset: "“$2”一列有 $1 个空格，按本页的设置处理",
  cells_unread: "有 $2 行的“$1”认不出，已不带这一项收下",
  worksheets: "读了 $1 个工作表",
  worksheets_left: "这些工作表中没有找到这样的表格，没有读：$1",
  worksheet_hidden: "隐藏的工作表“$1”没有读",
  worksheet_reason: "工作表“$1”中没有写原因的行，按表名的原因处理",
  batch_cut: "最后一批缺少 BTS 段：文件可能不完整，请重新导出",
  no_rows: "文件只有表头，没有内容",
  more: "还有更多类似的提示",
};

// profileWords words a profile's values, such as reported_at=tested_at. A generated name means nothing to a clerk.
function profileWords(text) {
  const values = text.replace(/^[a-z]+-[0-9a-f]{8}(, |$)/, "");
  const worded = values.replace(/\w+/g, (id) => typeof (T().fields || {})[id] === "string" ? ui.t("fields." + id) : id);
  return worded && (lang === "en" ? ` (${worded})` : `（${worded}）`);
}

const notesOf = (file) => file.notes.map((note, i) => {
  const { code, values } = (file.note_details || [])[i] || {};
  if (code === "profile") return (lang === "en" ? "read with the saved profile" : spoken(NOTES.profile)) + profileWords(values[0]);
  return lang !== "en" && NOTES[code] ? spoken(NOTES[code]).replace(/\$(\d)/g, (_, n) => values[n - 1]) : note;
});
