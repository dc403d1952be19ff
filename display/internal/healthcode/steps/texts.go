package steps

import "qianma/display/colour"

// The texts are formats for package fmt.
var (
	isolate      = colour.Text{ZH: "请留在住处，等待社区或疾控人员联络。", EN: "Stay at home and wait for disease control to call."}
	followOrder  = colour.Text{ZH: "管控要求：%s。", EN: "Your instructions: %s."}
	retest       = colour.Text{ZH: "请尽快单人单管复核，出结果前请不要外出。", EN: "Take a single test soon, and stay at home until you have the result."}
	awaitRetest  = colour.Text{ZH: "复核样本正在检测，出结果前请不要外出。超过一天没有结果，请重新采样。", EN: "Stay at home until your retest has a result. If that takes over a day, test again."}
	takeTest     = colour.Text{ZH: "需要一次核酸阴性结果。", EN: "You need a negative test."}
	testBy       = colour.Text{ZH: "请在 %s 前检测。", EN: "Take a test by %s."}
	awaitResult  = colour.Text{ZH: "最近一次采样正在检测，请等待结果。", EN: "Wait for the result of your last swab."}
	releaseTests = colour.Text{ZH: "核酸阴性 %[2]d 次可解除一项管控，已完成 %[1]d 次。", EN: "To end a restriction early: %d of %d negative tests done."}
	singleOnly   = colour.Text{ZH: "须单人单管。", EN: " Pooled tests do not count."}
	nextFrom     = colour.Text{ZH: "下一次请在 %s 后采样。", EN: " The next counts from %s."}
	endsAt       = colour.Text{ZH: "现有管控最迟 %s 到期。", EN: "The current measures end by %s."}
	seeReasons   = colour.Text{ZH: "请查看赋码依据，按其中的要求办理。", EN: "Read the reasons for your code, and follow them."}
	showDocument = colour.Text{ZH: "数据暂缺，请出示证件，由查验人员登记。", EN: "Data is missing. Show your document, and let the checker note your name."}
)

// The instructions after a person's own declaration, which has no office's order behind it.
var (
	seeDoctor     = colour.Text{ZH: "请戴好口罩，避开人群，到发热门诊就诊。", EN: "Wear a mask, avoid crowds, and go to a fever clinic."}
	reportContact = colour.Text{ZH: "请戴好口罩，避开人群，向社区报告接触情况。", EN: "Wear a mask, avoid crowds, and tell your community office about the contact."}
)

// The texts for people whom nothing restricts.
var (
	nothingToDo    = colour.Text{ZH: "没有待办事项，需要时出示本码。", EN: "Nothing to do. Show this code when asked."}
	swabRegistered = colour.Text{ZH: "%s 的采样已登记，请等待结果。", EN: "Your swab of %s is registered. Wait for the result."}
	validUntil     = colour.Text{ZH: "核酸阴性结果有效至 %s。", EN: "Your test is valid until %s."}
	testAdvised    = colour.Text{ZH: "没有有效的核酸结果。去需要核酸证明的地方，请先检测。", EN: "Where a test is required, take a test first."}
	addName        = colour.Text{ZH: "请填写姓名、手机号和住址，以便有情况时联系您。", EN: "Add your name, telephone and home, so that you can be reached."}
	noRecord       = colour.Text{ZH: "没有此证件的任何记录。请核对号码；没有做过检测的，可申领健康码，或到采样点登记。", EN: "Nothing is known under this document. Check the number. If you were never tested, apply for a code or register at a testing site."}
)
