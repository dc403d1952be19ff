package sheet_test

import "testing"

func TestAWithdrawalWithoutAValueNamesNoColumn(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("甲流核酸,状态", "T1,,已作废"):       "unknown_test",
		labTable("新冠核酸,甲流核酸,状态", "T1,,,已作废"): "unknown_test",
	})
}

func TestARemarkOnItsOwnDiseaseKeepsANegativeBack(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("检测项目,结果,备注", "T1,甲流核酸,阴性,甲流复检阳性", "T2,麻疹核酸,阴性,甲流阳性", "T3,甲流核酸,阴性,既往甲流阳性"): "results_differ, T2 negative measles rna, T3 negative influenza a",
		labTable("甲流核酸,乙型流感核酸,备注", "T1,阳性,阴性,甲流阳性"):                                         "T1 positive influenza a, T1 negative influenza b",
		oru("", observed("ST", "85477-8", "阴性", "", ""), "NTE|1||甲流复检阳性", "NTE|2||已电话通知"):   "results_differ",
	})
}

func TestALowCtThatIsNotSentKeepsANegativeBack(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("检测项目,结果,Ct值", "T1,麻疹核酸,阴性,22", "T2,麻疹核酸,阴性,>40"):   "results_differ, T2 negative measles rna",
		labTable("检测项目,结果", "T1,麻疹核酸,阴性", "T1,Ct值,22"):               "results_differ, results_differ",
		labTable("检测项目,结果", "T1,新冠核酸,阴性", "T1,甲流核酸,阴性", "T1,Ct值,22"): "results_differ, results_differ, results_differ",
	})
}

func TestAntigenIsNoFindingOfNucleicAcid(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("Flu A,检测方法", "T1,阴性,胶体金法"):                            "unknown_test",
		labTable("医嘱项目,检测项目,结果", "T1,流感抗原,Flu A,阴性", "T2,流感抗原,甲流核酸,阴性"): "unknown_test, T2 negative influenza a",
		"甲流抗原检测结果\n" + labTable("检测项目,结果", "T1,Flu A,阴性"):               "row_in_doubt",
	})
}

func TestAColumnThatShowsAnotherDiseaseHoldsABareResult(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("检测病种,结果", "T1,非新冠,阳性", "T2,新冠+流感,阳性", "T3,新冠,阳性"): "unknown_test, unknown_test, T3 positive",
		labTable("试剂名称,结果", "T1,甲流,阳性"):                             "unknown_test",
		labTable("备注,结果", "T1,甲流,阳性", "T2,流感样病例,阳性"):                "unknown_test, T2 positive",
	})
	text := "tube,pool,site,sampled_at,document_number,disease\nT1,1,S,2022-01-10 08:00,11010519491231002X,非新冠\n"
	if rows, _ := rowsOf(t, "registrations", text, published(t)); briefly(t, rows) != "invalid" {
		t.Error(briefly(t, rows))
	}
}

func TestAListOfSwabsForAnotherDiseaseHasNoResultOfCovid(t *testing.T) {
	finds(t, published(t), map[string]string{"流感采样登记表\n" + labTable("结果", "T1,阳性"): "unknown_test"})
}
