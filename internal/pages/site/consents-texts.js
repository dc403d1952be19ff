// The words of the phone's consents.
"use strict";

Object.assign(TEXTS.zh, {
  consentTo: "授权给", giveConsent: "同意授权",
  communityConsent: "社区工作者", communityHolder: "工作者的登录名", communityMay: "90 天内可以代看健康码和记录、申报、申诉和求助。",
  groupConsent: "学校或单位", groupHolder: "单位代号", groupMay: "30 天内只能得知“通行”或“询问”。",
  vaccinesConsent: "学校（接种查验）", vaccinesHolder: "单位代号", vaccinesMay: "30 天内只能得知未满 18 周岁的儿童还缺哪些免疫规划疫苗。",
  guardianConsent: "监护人", guardianHolder: "监护人的身份证号", guardianMay: "可以代看健康码和记录、申报、申诉、求助和授权，直到您结束授权。",
  noHolder: "没有生效：查无此工作者或单位", namelessGuardian: "未登记姓名，请核对号码", endConsent: "结束授权", consentGiven: "已授权", consentEnded: "授权已结束",
  consentCodes: { holder_unknown: "没有生效：查无此工作者或单位。请结束这条授权，核对后重填", doubtful: "已授权，但号码像是有误。填错了请结束这条授权",
    end_unconfirmed: "已记下；另一家运营商暂时联不上，连通后才在那里结束", consent_limit: "没有授权：对方或您的授权数已满", consent_invalid: "没有授权：请核对所填的内容",
    guardian_invalid: "没有授权：监护人不能是本人", scope_forbidden: "没有办理：须由本人或防疫部门办理", signed_in_later: "没有授权：本机登录前的申报仍然有效，请找防疫部门登记" },
});

Object.assign(TEXTS.en, {
  consentTo: "Give consent to", giveConsent: "Give consent",
  communityConsent: "Community worker", communityHolder: "The worker's account", communityMay: "For 90 days they can see your code and record, declare, appeal and ask for help.",
  groupConsent: "School or employer", groupHolder: "Its unit code", groupMay: "For 30 days it learns “pass” or “ask”.",
  vaccinesConsent: "School (vaccination check)", vaccinesHolder: "Its unit code", vaccinesMay: "For 30 days it learns which scheduled vaccinations a child under 18 lacks.",
  guardianConsent: "Guardian", guardianHolder: "The guardian's ID number", guardianMay: "Until you end it they can see your code and record, declare, appeal, ask for help and give consents.",
  noHolder: "no effect (nobody has this name)", namelessGuardian: "no name on record (check the number)", endConsent: "End", consentGiven: "Consent given", consentEnded: "Consent ended",
  consentCodes: { holder_unknown: "No effect. No worker or group has this name. End this consent, and check the name", doubtful: "Given, but the number looks mistyped. If so, end this consent",
    end_unconfirmed: "Stored. It ends at the other carrier once that is back in touch", consent_limit: "Not given. You or the worker have too many consents", consent_invalid: "Not given. Check what you typed",
    guardian_invalid: "Not given. Nobody is their own guardian", scope_forbidden: "Not done. That is for the person or an office", signed_in_later: "Not given. A declaration from before this phone signed in still counts. Ask an office" },
});
