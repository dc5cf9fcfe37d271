package words

import "github.com/kscope/kscope/internal/diagnosis/consumerlag"

// Tolerance returns a clause that states how long a record may wait, and why.
func Tolerance(t consumerlag.Tolerance) string {
	wait := Duration(t.Wait)
	switch t.Basis {
	case consumerlag.ByUser:
		return "--max-lag allows " + wait
	case consumerlag.ByName:
		return "the tolerance for a named group is " + wait
	case consumerlag.ByBrevity:
		return "the tolerance after so short a time is " + wait
	}
	return "the tolerance is " + wait + " by default"
}
