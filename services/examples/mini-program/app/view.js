// What a saved answer may show at a given time. A saved code never looks like a live code.

const { stamped } = require("./stamp");

const NO_CODE = { colour: "unknown", live: false, token: "", caption: "", steps: [] };

function stepsAt({ next_steps = [], later_steps = [] }, now) {
  const hasCome = (moment) => Date.parse(moment) <= now;
  const steps = next_steps.concat(later_steps.filter((step) => hasCome(step.appears_at)));
  // This example has no form to apply.
  return steps.filter((step) => !hasCome(step.expires_at) && step.code !== "apply");
}

function viewOf({ answer, offline }, now, reachable) {
  if (!answer) return { ...NO_CODE, word: "正在查询" };
  if (!answer.known) return { ...NO_CODE, word: "查无记录" };
  const view = { ...NO_CODE, colour: answer.colour, word: answer.word, steps: stepsAt(answer, now) };
  if (now < Date.parse(answer.token_expires_at)) {
    return { ...view, token: answer.token, live: reachable, caption: reachable ? "请向查验人员出示" : "暂时不能更新" };
  }
  if (offline?.colour === answer.colour && now < Date.parse(offline.until))
    return { ...view, token: stamped(offline, now), caption: "离线码" };
  const caption = "请连接网络，或出示证件";
  return answer.colour === "green" ? { ...NO_CODE, word: "已过期", caption } : { ...view, caption };
}

module.exports = { viewOf };
