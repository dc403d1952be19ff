// The words of vehicle passes, for the phone and the office.
"use strict";

Object.assign(TEXTS.zh, {
  navVehicles: "车辆通行证", vehicleApply: "申请通行证", vehicleApplyOwn: "同意并申请", vehicleApplied: "已申请。全体司乘人员同意、区县批准后生效", noVehicles: "没有通行证",
  vehicleAgree: "同意", vehicleLeave: "拒绝或退出", vehicleLeaveSure: "整张通行证将作废。确定请再按一次", vehiclePrint: "打印", vehicleApprove: "批准", vehicleRevoke: "驳回或撤销", vehicleWhy: "理由（司乘人员可见）",
  vehicleEnter: "登记本人当面同意", vehicleAgreed: "已同意", vehicleUnagreed: "未同意", vehicleEntered: (by) => `由 ${by} 登记同意`, vehicleOneCarrier: "已记录，但部分查验点暂时还不知道",
  vehicleConsent: "同意后，有效期内查验点扫通行证时会读取您当时的健康码和核酸时间，只显示全车的结果，不留记录。可随时退出。",
  vehicleSheetSays: "以司乘人员查验时的健康码为准。行程卡带星号不是拦阻的理由。",
  vehicleFields: { plate: "车牌号（牵引车）", origin: "出发地", destination: "目的地", from: "开始日期", until: "截止日期", via: "途经", cargo: "货物", document: "驾驶员证件号码", mate: "随车人员证件号码", second_mate: "第二名随车人员证件号码", crew: "司乘人员", office: "审批区县", route: "路线", dates: "有效期" },
  vehicleHint: "最长 14 天。本省填区县，外省填城市。",
  vehicleStates: { awaits_crew: "待司乘人员同意", awaits_office: "待审批", approved: "已批准", revoked: "已驳回或撤销", withdrawn: "有人退出，已作废", expired: "已过期" },
  vehicleCodes: {
    vehicle_plate: "请填货车或牵引车的车牌，不是挂车的", vehicle_route: "起止地至少一个在本省，本省的须填到区县", place_unknown: "没有找到这个地方：请从列表中选择", vehicle_dates: "有效期须为 1 至 14 天，尚未结束，且在 14 天内开始", vehicle_crew: "司乘人员不能重复",
    vehicle_ended: "这张通行证已结束：请换日期或人员重新申请", too_many_vehicles: "申请过多：请到区县办理", vehicle_unknown: "没有这张通行证，或此人不在其中", vehicle_awaits_crew: "还有人没有同意", vehicle_own: "您经办过或与此证有关：请另一人批准", doubtful: "已申请，但有证件号码校验不符：请核对",
  },
});
Object.assign(TEXTS.en, {
  navVehicles: "Vehicle passes", vehicleApply: "Apply for a pass", vehicleApplyOwn: "Agree and apply", vehicleApplied: "Applied. It counts once the crew has agreed and the county has approved", noVehicles: "No passes",
  vehicleAgree: "Agree", vehicleLeave: "Decline or leave", vehicleLeaveSure: "This ends the whole pass. Press again to confirm", vehiclePrint: "Print", vehicleApprove: "Approve", vehicleRevoke: "Refuse or revoke", vehicleWhy: "Reason (the crew reads it)",
  vehicleEnter: "Enter an agreement given here", vehicleAgreed: "agreed", vehicleUnagreed: "has not agreed", vehicleEntered: (by) => `agreement entered by ${by}`, vehicleOneCarrier: "Recorded, but some checkpoints do not know it yet",
  vehicleConsent: "If you agree, a checkpoint that scans the pass within its dates reads your code and the time of your test. It sees one answer for the crew, and nothing is kept. You can leave at any time.",
  vehicleSheetSays: "Valid as the crew's codes are at the check. A star on a trip card is no ground to stop it.",
  vehicleFields: { plate: "Plate (of the tractor)", origin: "From", destination: "To", from: "First day", until: "Last day", via: "Via", cargo: "Cargo", document: "Driver's ID number", mate: "Mate's ID number", second_mate: "Second mate's ID number", crew: "Crew", office: "Decided by", route: "Route", dates: "Dates" },
  vehicleHint: "At most 14 days. Name a county of this province, or a city of another.",
  vehicleStates: { awaits_crew: "Waits for the crew", awaits_office: "Waits for approval", approved: "Approved", revoked: "Refused or revoked", withdrawn: "Ended by one of the crew", expired: "Expired" },
  vehicleCodes: {
    vehicle_plate: "Give the plate of the lorry or tractor, not a trailer's", vehicle_route: "At least one end must be in this province, and each end here a county", place_unknown: "No such place. Choose it from the list", vehicle_dates: "A pass lasts 1 to 14 days, is not over, and begins within 14 days", vehicle_crew: "Name each of the crew once",
    vehicle_ended: "This pass has ended. Apply with other dates or another crew", too_many_vehicles: "Too many applications. Ask the county's office", vehicle_unknown: "There is no such pass, or the person is not of its crew", vehicle_awaits_crew: "Not all have agreed", vehicle_own: "You have a part in this pass. Somebody else approves it", doubtful: "Applied, but a number cannot be right. Please check it",
  },
});
