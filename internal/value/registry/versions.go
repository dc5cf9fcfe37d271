package registry

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/twmb/franz-go/pkg/sr"
)

// Version is a version of a subject with the id of its schema.
type Version struct{ Version, ID int }

// Versions returns the newest versions of a subject, with the newest first. There are none if the registry lacks it.
func (c *Client) Versions(ctx context.Context, subject string, most int) (all []Version, err error) {
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	numbers, err := c.api.SubjectVersions(ctx, subject)
	if refusal, ok := errors.AsType[*sr.ResponseError](err); ok && refusal.StatusCode == http.StatusNotFound {
		return nil, nil
	}
	if err != nil {
		return nil, c.explain(err)
	}
	slices.Sort(numbers)
	for _, n := range slices.Backward(numbers[max(len(numbers)-most, 0):]) {
		s, err := c.byVersion(ctx, subject, n)
		if err != nil {
			return all, c.explain(err)
		}
		all = append(all, Version{n, s.ID})
	}
	return all, nil
}
