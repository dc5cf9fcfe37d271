package rules

import "github.com/kscope/kscope/internal/diagnosis/cause"

// UseCauses replaces the catalog of a Report, so that thousands of them need not each parse their own.
func (r *Report) UseCauses(c *cause.Catalog) { r.causes = c }
