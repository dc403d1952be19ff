package lab

import (
	"fmt"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

// observation is one line of a lab's report on a specimen.
type observation struct {
	name, value string
	test        lexicon.Test
	status      lexicon.Status
	inferred    bool   // only the order says that it is about SARS-CoV-2
	row         int    // index among the specimen's rows
	incomplete  string // a column whose missing value prevents a negative gene from deciding; see incompleteColumn
	unexplained string // the name of its test, order or method, if that name has unknown words

	outcome string // the parsed value; "" if it cannot be parsed
	err     error  // the parse error
}

// rank orders observations by authority. Only a specimen's observations of the highest rank decide its outcome.
type rank uint8

const (
	rankNone rank = iota
	rankThreshold
	rankPanel
	rankGene
	rankVerdict
)

func (o *observation) rank() rank {
	switch o.test.Class {
	case lexicon.Control:
		return rankNone
	case lexicon.Gene, lexicon.Threshold:
		statesVirus := o.outcome != "" && o.test.Virus && !o.test.Scan
		if o.test.Class == lexicon.Threshold && !statesVirus {
			return rankThreshold
		}
		if o.outcome == "" && lexicon.IsMeasure(o.value) {
			return rankThreshold
		}
		return rankGene
	case lexicon.Panel:
		if !strings.Contains(o.value, parse.SnomedVirus) && !lexicon.VirusWords.MatchString(strings.ToLower(o.value)) {
			return rankPanel
		}
	}
	if o.inferred && o.outcome == "" && !lexicon.SoundsPositive(o.value) { // a comment under a lab's own code
		return rankThreshold
	}
	return rankVerdict
}

// contradictsNegative reports whether a non-deciding observation, such as a Ct value or a second result, contradicts a
// negative.
func (o *observation) contradictsNegative(ctLimit float64) bool {
	if o.outcome != "" {
		return o.outcome == "positive" || o.outcome != "negative" && hints.LaterResult.MatchString(o.name)
	}
	ct, ok := lexicon.LowestCt(o.value)
	return ok && ct < ctLimit || hints.SpeaksAgainstNegative(o.value)
}

// isUnaccounted reports whether the observation neither decides the outcome nor is known to agree with it.
func (o *observation) isUnaccounted(outcome string) bool {
	switch r := o.rank(); {
	case r > rankThreshold, o.inferred, o.status == lexicon.Withdrawn, o.value == "", celltext.IsNothing(o.value):
		return false
	case r == rankNone:
		return outcome == "negative" && !o.controlAmplified()
	case o.outcome != "":
		return o.outcome != outcome
	}
	_, ok := lexicon.LowestCt(o.value)
	return !ok && !hints.RoutineValue.MatchString(o.value)
}

// controlFailed reports whether this is an internal control that did not amplify.
func (o *observation) controlFailed() bool {
	if o.test.Class != lexicon.Control {
		return false
	}
	key := celltext.WordKey(o.value)
	switch {
	case o.outcome == "negative" && !o.isNegativeRunControl(), o.outcome == "invalid":
		return true
	case slices.Contains(lexicon.NoSignal, key), key == "fail":
		return true
	}
	return !celltext.IsASCII(key) && hints.IsContraryRemark("内标"+key)
}

// runControl matches the name of a whole run's control, as opposed to a tube's internal control.
var runControl = lazyregexp.New(`(?i)^(?:质控|qc)`)

// isNegativeRunControl reports whether this is the run's negative control, which is expected to be negative.
func (o *observation) isNegativeRunControl() bool {
	return o.outcome == "negative" && runControl.MatchString(o.name)
}

// controlAmplified reports whether an internal control is acceptable: it is known to have amplified, or has no value.
func (o *observation) controlAmplified() bool {
	placeholder := celltext.IsNothing(o.value) && !mayMeanNegative(o.value)
	if o.value == "" || o.isNegativeRunControl() || placeholder {
		return true
	}
	amplified := o.outcome == "positive" || parse.IsCtBelow(strings.TrimLeft(o.value, "CcTt值=:： "), parse.CtControl)
	return amplified || slices.Contains(controlPassed, celltext.WordKey(o.value))
}

// controlPassed are the words for an internal control that amplified.
var controlPassed = []string{"正常", "有", "符合", "已检出", "合格", "通过", "在控", "有效", "有扩增", "√", "ok", "pass", "passed", "valid"}

// mayMeanNegative reports whether a placeholder for an empty cell can also mean "not detected".
func mayMeanNegative(value string) bool { return celltext.Plain(value) == "-" || value == "无" }

// incompleteColumn returns the column that prevents a row's genes from giving a negative: an empty second gene, or a control that may
// not have amplified. An empty third gene is allowed, because the kit may not test for it.
func incompleteColumn(findings []observation) string {
	genes, empty := 0, ""
	for _, o := range findings {
		switch {
		case o.test.Class == lexicon.Control && mayMeanNegative(o.value):
			return o.name
		case o.test.Class != lexicon.Gene:
		case o.value == "" || celltext.IsNothing(o.value):
			empty = o.name
		default:
			genes++
		}
	}
	if genes > 1 {
		return ""
	}
	return empty
}

// conclusion is the combined result of one specimen's observations.
type conclusion struct {
	rank        rank
	lead        *observation // the observation that represents the specimen
	outcome     string
	status      lexicon.Status
	genesDiffer bool // the genes differ
}

// conclude combines the SARS-CoV-2 observations of one specimen, of which there must be at least one. A doubt about any
// observation rejects them all.
func conclude(all []observation) (conclusion, *reject.Reject) {
	var c conclusion
	for i := range all {
		c.rank = max(c.rank, all[i].rank())
	}
	var withdrawn *observation
	for i := range all {
		switch o := &all[i]; {
		case o.rank() != c.rank:
		case o.status == lexicon.Withdrawn:
			if withdrawn == nil || withdrawn.outcome == "negative" { // a withdrawn negative retracts only negatives, so prefer any other
				withdrawn = o
			}
		case o.status == lexicon.Preliminary:
			return c, notFinal()
		default:
			if bad := c.add(o); bad != nil {
				return c, bad
			}
		}
	}
	switch {
	case c.lead == nil && c.rank <= rankThreshold && !withdrawn.inferred:
		return c, noConclusion(withdrawn)
	case c.lead == nil:
		c.lead, c.outcome, c.status = withdrawn, withdrawn.outcome, lexicon.Withdrawn
		return c, nil
	case withdrawn != nil && c.rank == rankGene && !isReplaced(withdrawn, all):
		return c, contradiction(withdrawn, "is withdrawn, and another gene is not")
	case withdrawn != nil:
		c.status = lexicon.Corrected
	}
	if c.outcome == "positive" && c.lead.inferred && genesAreNegative(all) { // the lab's own code may be its control
		return c, &reject.Reject{Code: "results_differ", Message: "the genes of this tube are negative, and it is not known what the positive " + lexicon.Named(c.lead.name) + " is",
			Fix: `say with --columns what it is: {"NAME OR CODE": "test=nucleic_acid"}, "test=gene" or "test=control"`}
	}
	for i := range all {
		if o := &all[i]; o.status != lexicon.Withdrawn {
			if bad := c.check(o); bad != nil {
				return c, bad
			}
		}
	}
	return c, nil
}

// isReplaced reports whether a withdrawn observation's test has another observation that is not withdrawn.
func isReplaced(withdrawn *observation, all []observation) bool {
	return slices.ContainsFunc(all, func(o observation) bool { return o.name == withdrawn.name && o.status != lexicon.Withdrawn })
}

// genesAreNegative reports whether a specimen has gene results, and all of them are negative.
func genesAreNegative(all []observation) bool {
	hasGene := false
	for i := range all {
		if o := &all[i]; o.rank() == rankGene && o.status != lexicon.Withdrawn {
			if hasGene = true; o.outcome != "negative" {
				return false
			}
		}
	}
	return hasGene
}

// add merges an observation of the deciding rank into the conclusion.
func (c *conclusion) add(o *observation) *reject.Reject {
	c.status = max(c.status, o.status)
	switch {
	case c.rank <= rankThreshold && !o.inferred:
		return noConclusion(o)
	case o.outcome == "":
		return unreadable(o)
	case c.rank == rankPanel && o.outcome == "positive":
		return &reject.Reject{Code: "no_conclusion", Message: lexicon.Named(o.name) + " looks for several pathogens, and does not say which one was found", Fix: "write a row for SARS-CoV-2 alone"}
	case c.lead == nil:
		c.lead, c.outcome = o, o.outcome
	case o.outcome == c.outcome:
	case c.rank == rankGene: // the genes disagree, so the specimen must be retested
		if c.lead.outcome == "negative" {
			c.lead = o
		}
		c.outcome, c.genesDiffer = "inconclusive", true
	case o.name != c.lead.name:
		return contradiction(o, "says otherwise than "+lexicon.Named(c.lead.name))
	}
	return nil
}

// check returns a Reject if an observation contradicts the conclusion.
func (c *conclusion) check(o *observation) *reject.Reject {
	ctLimit := float64(parse.CtPositive)
	if c.rank != rankVerdict { // the lab stated no verdict, so a late signal counts too
		ctLimit = parse.CtHighest
	}
	switch r := o.rank(); {
	case r == rankGene && o.outcome == "" && o.value != "":
		return unreadable(o)
	case c.outcome != "negative":
	case o.incomplete != "" && c.rank == rankGene:
		return &reject.Reject{Code: "no_conclusion", Message: lexicon.Named(o.incomplete) + " has no clear value, so " + lexicon.Named(o.name) + " does not make the tube negative",
			Fix: fmt.Sprintf("fill it in, or write the lab's conclusion; if the kit does not test for it, add --ignore %q", celltext.Clip(o.incomplete))}
	case o.controlFailed():
		return contradiction(o, "has failed, so the negative is not valid")
	case o.test.Class == lexicon.Control && c.rank != rankVerdict && !o.controlAmplified():
		return contradiction(o, "is not known to have amplified, so the negative may not be valid")
	case r == rankGene && o.isReadAsNonNegative(),
		r == rankThreshold && !o.inferred && o.contradictsNegative(ctLimit):
		return contradiction(o, "does not fit a negative result")
	}
	return nil
}

func (o *observation) isReadAsNonNegative() bool { return o.outcome != "" && o.outcome != "negative" }

// amendsByOneGene reports whether a single gene's correction or withdrawal could remove a positive that came from another
// gene.
func (c *conclusion) amendsByOneGene(all []observation) bool {
	mayReplacePositive := c.status == lexicon.Corrected && c.outcome != "positive"
	mayWithdrawPositive := c.status == lexicon.Withdrawn && c.outcome != "negative"
	if !mayReplacePositive && !mayWithdrawPositive {
		return false
	}
	isOtherGene := func(o observation) bool { return o.rank() == rankGene && o.name != c.lead.name }
	return c.rank == rankGene && !slices.ContainsFunc(all, isOtherGene)
}

func notFinal() *reject.Reject {
	return &reject.Reject{Code: "result_not_final", Message: "the lab has not finished this result", Fix: "send the final result when it is there"}
}

func noConclusion(o *observation) *reject.Reject {
	return &reject.Reject{Code: "no_conclusion", Message: lexicon.Named(o.name) + " is no result by itself", Fix: "write the lab's conclusion for the tube: 阴性, 阳性, 可疑 or 无效"}
}

func unreadable(o *observation) *reject.Reject {
	err := o.err
	if o.value == "" {
		err = reject.Invalid("the cell is empty", "fill it in")
	}
	bad := reject.FromError(err, "outcome (结果)")
	bad.Field, bad.Subject = "outcome", "结果"
	if o.name != "" {
		bad.Message += ", for " + lexicon.Named(o.name)
	}
	return bad
}

func contradiction(o *observation, how string) *reject.Reject {
	return &reject.Reject{Code: "results_differ", Message: "for this tube " + lexicon.Named(o.name) + " " + how, Fix: "ask the lab, and leave one row with its conclusion for the tube"}
}
