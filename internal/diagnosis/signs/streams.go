package signs

import (
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// GroupCursors has the cursors of each group, in the order of their partitions.
var GroupCursors = check.NewLastingSign(func(c *model.Cluster) map[*model.Group][]*model.Cursor {
	return lists.ByKey(cursorsByGroup.In(c), func(same []*model.Cursor) *model.Group { return same[0].Group })
})

const InternalTopicsTime = 30 * time.Second // in which brokers create them, or a deployment replaces a topology

// NotReadyState is the state of a group with the streams protocol whose topics are missing or do not fit.
const NotReadyState = "NotReady"
