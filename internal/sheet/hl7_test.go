package sheet_test

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

const (
	covid       = "94500-6^SARS-CoV-2 RNA^LN"
	flu         = "92142-9^Influenza A RNA^LN"
	fluAndCovid = "95422-2^^LN"
	found       = "260373001^Detected^SCT"
	notFound    = "260415000^Not detected^SCT"
)

// hl7Fields are those of a segment, by their numbers.
type hl7Fields map[int]string

func hl7Segment(name string, sets ...hl7Fields) string {
	fields := make([]string, 30)
	for _, set := range sets {
		for n, value := range set {
			fields[n] = value
		}
	}
	if fields[0] = name; name == "MSH" {
		fields = slices.Delete(fields, 1, 2)
	}
	return strings.TrimRight(strings.Join(fields, "|"), "|") + "\r"
}

func msh(more ...hl7Fields) string {
	return hl7Segment("MSH", append([]hl7Fields{{2: `^~\&`, 4: "L", 7: "20220110130000", 9: "ORU^R01", 11: "P"}}, more...)...)
}

func obr(tube, test string, more ...hl7Fields) string {
	return hl7Segment("OBR", append([]hl7Fields{{3: tube, 4: test}}, more...)...)
}

func obx(test, value string, more ...hl7Fields) string {
	return hl7Segment("OBX", append([]hl7Fields{{3: test, 5: value, 11: "F", 19: "20220110120000"}}, more...)...)
}

func spm(tube string) string { return "SPM|1|" + tube + "\r" }

func TestHL7SaysWhichTest(t *testing.T) {
	for body, want := range map[string]string{
		obr("T1", flu) + obx(flu, found):                                                     "(other_test)",
		obr("T1", flu) + obx("R1^Result", found):                                             "(other_test)",
		obr("T1", fluAndCovid) + obx(flu, notFound) + obx(covid, "840533007^SARS-CoV-2^SCT"): "(other_test), T1 positive",
		obr("T1", fluAndCovid) + obx("95423-0", "840533007") + obx(flu, notFound):            "T1 positive, (other_test)",
		obr("T1", fluAndCovid) + obx("95423-0^Flu and SARS-CoV-2^LN^^^^^^COVID-19", found):   "T1 positive",
		obr("T1", fluAndCovid) + obx("X7", found):                                            "unknown_test",
		obr("T1", "94558-4") + obx("^COVID-19", found):                                       "(not_nucleic_acid)",
		obr("T1", "") + obx("^COVID-19", found, hl7Fields{17: "K7^Antigen self test"}):       "(not_nucleic_acid)",
		obr("T1", "") + obx("", "阴性"):                                                        "T1 negative",
		obr("T1", "X7") + obx("", "阴性"):                                                      "unknown_test",
		obr("T1", "") + obx("S2^^L^94500-6^^LN", "NEGATIVE"):                                 "T1 negative",
		obr("T1", covid) + obx("A", "阴性") + obx("B", "throat"):                               "T1 negative, (part_of_result)",
		obr("T1", covid) + obx("A", "阴性") + obx("B", "阳性"):                                   "results_differ, results_differ",
		obr("T1", covid) + obx("95419-8", "Y") + obx("CT^Ct", "23.4") + obx(covid, "阳性(Ct 23.4)") + obx("Q1", "Positive", hl7Fields{29: "QST"}): "(part_of_result), T1 positive",
		obr("T1", covid) + obx(covid, notFound) + obx(covid, "1234^Signal", hl7Fields{19: "202201101230"}):                                      "invalid, invalid",
		obr("T1", covid) + obx(covid, notFound+"~1234"):                                                                                         "invalid",
		obr("T1", covid) + obx(covid, "260415000^Detected"):                                                                                     "invalid",
		obr("T1", covid) + obx(covid, found+"~10828004"):                                                                                        "T1 positive",
		obr("T1", covid) + obx("94559-2", notFound) + obx("94533-7", found):                                                                     "(part_of_result), T1 inconclusive",
		obr("T1", covid) + obx(covid, notFound) + obx("90101-7", "Valid"):                                                                       "T1 negative, (part_of_result)",
		obr("T1", covid) + obx("95419-8", "Y"):                                                                                                  "invalid",
		obr("T1", "24323-8^Metabolic panel") + obx("1751-7^Albumin", "4") + obx("2345-7^Glucose", "5"):                                          "(other_test)",
	} {
		means(t, msh()+body, nil, want)
	}
}

func TestACommentKeepsANegativeBack(t *testing.T) {
	negative, positive := obr("T1", covid)+obx(covid, notFound), obr("T2", covid)+obx(covid, found)
	for body, want := range map[string]string{
		negative + "NTE|1||复检阳性\r" + obr("T3", covid) + obx(covid, notFound): "results_differ, T3 negative",
		negative + "NTE|1||阳性复查\r" + positive + "NTE|1||复检阳性\r":              "T1 negative, T2 positive",
	} {
		means(t, msh()+body, nil, want)
	}
}

func TestHL7Statuses(t *testing.T) {
	for status, want := range map[string]string{
		"F": "T1 positive", "": "T1 positive", "C": "T1 positive corrected", "W": "T1 positive withdrawn", "D": "T1 positive withdrawn", "X": "T1 positive withdrawn", "P": "result_not_final", "I": "result_not_final", "Z": "invalid",
	} {
		means(t, msh()+obr("T1", covid)+obx(covid, found, hl7Fields{11: status}), nil, want)
		means(t, msh()+obr("T1", covid, hl7Fields{25: status})+obx(covid, found, hl7Fields{11: ""}), nil, want)
	}
	positive := obr("T1", covid) + obx(covid, found)
	for text, want := range map[string]string{
		msh(hl7Fields{11: "T"}) + positive + msh(hl7Fields{11: "D^T"}) + positive + msh() + positive:                "(not_production), (not_production), T1 positive",
		msh(hl7Fields{11: "2.5.1"}) + positive:                                                                      "invalid",
		msh() + positive + hl7Segment("SPM", hl7Fields{11: "Q"}):                                                    "(not_production)",
		msh() + "ORC|OC\r" + obr("T1", covid) + obr("T2", covid) + obx(covid, found):                                "T1 withdrawn, T2 positive",
		msh() + obr("T1", covid) + obx(covid, notFound) + obx(covid, found, hl7Fields{11: "P"}):                     "result_not_final, result_not_final",
		msh() + obr("T1", covid, hl7Fields{25: "P"}) + obx(covid, found):                                            "T1 positive",
		msh() + obr("T1", covid, hl7Fields{25: "C"}) + obx(covid, found, hl7Fields{11: "D"}) + obx(covid, notFound): "(part_of_result), T1 negative corrected",
		msh() + positive + obx("94745-7", "", hl7Fields{11: "X"}):                                                   "T1 positive, (part_of_result)",
		msh() + obr("T1", "94558-4") + obx("94558-4", found, hl7Fields{11: "W"}):                                    "(not_nucleic_acid)",
	} {
		means(t, text, nil, want)
	}
}

func TestEachSpecimenKeepsItsResults(t *testing.T) {
	of := func(kind string) string { return msh(hl7Fields{9: kind}) }
	order, positive, negative := obr("N1", covid), obx(covid, found), obx(covid, notFound)
	const both = "T1 positive, T2 negative"
	for text, want := range map[string]string{
		of("OUL^R22") + spm("T1") + order + positive + spm("T2") + order + negative:                                                  both,
		of("OUL^R22") + spm("T1") + order + "ORC|OC\r" + spm("T2") + order + negative:                                                "T1 withdrawn, T2 negative",
		of("OUL^R23") + spm("") + "SAC|||T1\r" + order + positive + "SAC|||T2\r" + order + negative:                                  both,
		of("OUL^R24") + order + spm("T1") + positive + order + spm("T2") + negative:                                                  both,
		of("OUL^R24") + order + spm("T1") + spm("T2") + positive:                                                                     "several_specimens",
		msh() + order + positive + spm("T1") + order + negative + spm("T2"):                                                          both,
		msh() + order + spm("T1") + positive + spm("T2") + negative:                                                                  both,
		msh() + order + positive + negative + spm("T1") + spm("T2"):                                                                  "several_specimens, several_specimens",
		msh() + obr("N1", flu) + obx(flu, found) + spm("T1") + order + negative:                                                      "(other_test), T1 negative",
		msh() + "PID|1\r" + spm("T1") + order + positive + "PID|2\r" + obr("T2", covid) + negative:                                   both,
		msh() + positive + spm("T1") + msh() + obr("T2", covid) + negative:                                                           both,
		msh() + positive + msh() + obr("T2", covid) + negative:                                                                       "invalid, T2 negative",
		of("ORM^O01") + order + positive + of("ACK^R01") + msh() + msh() + obr("T2", covid) + negative:                               "unsupported_message, (not_a_result), malformed, T2 negative",
		"BHS|^~\\&\r" + order + positive:                                                                                             "malformed",
		"BHS|^~\\&\r" + msh() + obr("T1", covid) + positive + "BTS|1\rBHS|^~\\&\r" + msh() + obr("T2", covid) + negative + "BTS|2\r": both + ", batch_count",
	} {
		means(t, text, nil, want)
	}
}

func TestHL7Times(t *testing.T) {
	for _, c := range []struct {
		msh, obr, obx    hl7Fields
		tested, reported string
	}{
		{obx: hl7Fields{14: "20220110060000"}, tested: "12:00:00+08:00", reported: "13:00:00+08:00"},
		{obx: hl7Fields{14: "202201101100", 19: "20220110"}, tested: "11:00:00+08:00", reported: "13:00:00+08:00"},
		{obr: hl7Fields{7: "2022011006", 22: "202201101230"}, obx: hl7Fields{14: "2022011006", 19: ""}, tested: "12:30:00+08:00", reported: "12:30:00+08:00"},
		{obr: hl7Fields{22: "202201100600"}, tested: "12:00:00+08:00", reported: "13:00:00+08:00"},
		{msh: hl7Fields{7: "20220110130000-0500"}, tested: "12:00:00-05:00", reported: "13:00:00-05:00"},
		{msh: hl7Fields{7: "20220110130000-0500"}, obx: hl7Fields{19: "20220110120000.5+0100"}, tested: "12:00:00.5+01:00", reported: "13:00:00-05:00"},
		{obx: hl7Fields{19: "20220110120000+0100"}, tested: "12:00:00+01:00", reported: "13:00:00+01:00"},
	} {
		want(t, "results", msh(c.msh)+obr("T1", covid, c.obr)+obx(covid, found, c.obx),
			`{"lab":"L","outcome":"positive","reported_at":"2022-01-10T`+c.reported+`","tested_at":"2022-01-10T`+c.tested+`","tube":"T1"}`)
	}
	want(t, "results", msh()+obr("T1", covid)+obx(covid, found, hl7Fields{19: ""}), "invalid: tested_at (检测时间): the cell is empty")
}

func TestHowHL7IsWritten(t *testing.T) {
	text := msh(hl7Fields{4: `A\T\B\E\F\X43\`}) + obr("T100", covid) + obx(covid, `\H\Not detected\N\`)
	for _, form := range []string{
		text, "\x0b" + text + "\x1c\r", "2022-01-10 13:00:00 sent " + strings.ReplaceAll(text, "\r", "\n"), strings.ReplaceAll(text, "\r", "\r\n"), strings.Replace(text, `\&`, `\&#`, 1),
	} {
		want(t, "results", form, result("T100", `A&B\\FC`, "negative"))
	}
	want(t, "results", strings.NewReplacer("|", "#", "^", "$").Replace(text), result("T100", `A&B\\FC`, "negative"))
}

func TestAMappingForHL7(t *testing.T) {
	text := msh() + obr("17", "XG", hl7Fields{2: "T100"}) + obx("XG01", "2")
	rows, _ := results(t, text, map[string]string{"OBR-2": "tube", "MSH-4": "", "lab": "=own", "XG01": "test=nucleic_acid", "2": "outcome=negative"})
	if len(rows) != 1 || string(rows[0].JSON) != result("T100", "own", "negative") {
		t.Errorf("%+v", rows)
	}
}

// The cells of rejected rows say what was tested and found, and are a table that is read again.
func TestRejectedMessagesAreMendedAsATable(t *testing.T) {
	rows, s := results(t, msh()+obr("T1", covid)+obx("94559-2^ORF1ab", found)+obx("N^N gene", "7^Signal"), nil)
	cells := [][]string{s.Header}
	for _, r := range rows {
		cells = append(cells, r.Cells)
	}
	text := table(cells, ',', "\n")
	if !strings.Contains(text, "94559-2 | ORF1ab") || !strings.Contains(text, "Detected") || !strings.Contains(rows[0].Reject.Message, "N gene") {
		t.Errorf("%s%+v", text, rows[0].Reject)
	}
	means(t, text, nil, "invalid, invalid")
	means(t, strings.Replace(text, "7 Signal", "阳性", 1), nil, "T1 positive, (part_of_result)")
}

// allocated reads a file of results to its end, and says how many bytes that took.
func allocated(raw []byte, each func(sheet.Row)) (uint64, error) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f, err := sheet.OpenBytes(raw, sheet.Kinds["results"], sheet.Options{})
	if err == nil {
		err = f.Each(func(r sheet.Row) error { each(r); return nil })
	}
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc, err
}

func TestLimitsOfHL7(t *testing.T) {
	attachment := func(size int) string { return obx("PDF", strings.Repeat("A", size), hl7Fields{2: "ED"}) }
	begins := msh() + obr("T1", covid) + obx(covid, found)
	means(t, begins+attachment(3<<20), nil, "T1 positive")
	for text, why := range map[string]string{
		begins + attachment(20<<20):                    "larger than 4 MiB",
		begins + strings.Repeat(attachment(1<<20), 20): "or 8 MiB",
		begins + strings.Repeat("OBX|\r", 1<<20):       "more than 10000 segments",
	} {
		if took, err := allocated([]byte(text), func(sheet.Row) {}); err == nil || !strings.Contains(err.Error(), why) || took > 48<<20 {
			t.Errorf("%v in %d bytes, want %q", err, took, why)
		}
	}
}

// Whatever stands in a message, each row is sent or has a reason, memory grows no faster
// than the file, and the next message is read as if it stood alone.
func FuzzHL7(f *testing.F) {
	f.Add(obr("T1", covid) + obx(covid, found) + spm("T1"))
	f.Add(spm("T1") + "SAC|||T3\r" + obr("", fluAndCovid) + "ORC|CA\r" + obx("N", "<^40~\\X41\\", hl7Fields{2: "SN", 11: "W"}) + spm("T2"))
	f.Add("BTS|9\rMSH#$*!%#\rOBX####阴性\rPID\r" + strings.Repeat("OBR\rOBX\r", 50))
	last := msh() + obr("T-LAST", covid) + obx(covid, notFound)
	f.Fuzz(func(t *testing.T, body string) {
		text, got := msh()+body+"\r"+last, ""
		took, err := allocated([]byte(text), func(r sheet.Row) {
			if (r.JSON == nil) == (r.Reject == nil) {
				t.Fatalf("%+v", r)
			}
			got = brief(t, r)
		})
		if err == nil && got != "T-LAST negative" && !strings.ContainsFunc(body, func(r rune) bool { return r == 0 || r > 0x7e }) && !strings.Contains(body, "LAST") {
			t.Errorf("the last message is %s", got)
		}
		if took > 16<<20+4000*uint64(len(text)) {
			t.Errorf("%d bytes for a file of %d", took, len(text))
		}
	})
}
