// Package shares follows the log of the share coordinator through the polls of a survey. Only that log shows the oldest
// record of a share group, and the records that the group loses. A cluster without share groups gets no request.
package shares
