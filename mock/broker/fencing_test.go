package broker_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// The checks of package conform cover the usual cases of fencing.

func renewing(epoch int) string {
	return fmt.Sprintf(`{"transactionalId":"x","transactionTimeoutMs":60000,"producerId":1,"producerEpoch":%d}`, epoch)
}

func TestTransactionTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		<-time.After(time.Until(time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC))) // the records must not be in the future
		n := withTopic(t)
		n.call("InitProducerId@5", begin)
		n.call("Produce@12", fmt.Sprintf(produce, encode(inTransaction(1, 0, 0))))
		<-time.After(50 * time.Second)
		n.call("EndTxn@5", ending(0, true))
		n.call("Produce@12", fmt.Sprintf(produce, encode(inTransaction(1, 1, 0))))
		<-time.After(50 * time.Second) // each transaction has its own time
		expect(t, n.call("DescribeTransactions@0", `{"transactionalIds":["x","y"]}`),
			`"Ongoing"`, `{"topic":"t","partitions":[0]}`, `"errorCode":105`)
		expect(t, n.call("DescribeProducers@0", `{"topics":[{"name":"t","partitionIndexes":[0]}]}`),
			`"currentTxnStartOffset":3`)
		expect(t, n.call("ListTransactions@2", `{"durationFilter":49000,"stateFilters":["Ongoing","Odd"]}`),
			`["Odd"]`, `"transactionalId":"x"`)
		for _, filter := range []string{`"durationFilter":51000`, `"stateFilters":["Empty"]`,
			`"producerIdFilters":[2]`, `"transactionalIdPattern":"x."`} {
			expect(t, n.call("ListTransactions@2", "{"+filter+"}"), `"transactionStates":[]`)
		}
		<-time.After(11 * time.Second)
		expect(t, n.call("Fetch@12", fmt.Sprintf(fetch, 1)), `"abortedTransactions":[{"producerId":1,"firstOffset":3}]`)
		expect(t, n.call("EndTxn@4", ending(1, true)), `"errorCode":90`)
		expect(t, n.call("InitProducerId@5", renewing(1)), `"errorCode":0,"producerId":1,"producerEpoch":2`)
	})
}

func TestEpochs(t *testing.T) {
	n := withTopic(t)
	n.call("InitProducerId@5", begin)
	for _, step := range [][3]string{
		{"InitProducerId@5", renewing(0), `"producerEpoch":1`},
		{"InitProducerId@5", renewing(0), `"producerEpoch":1`},
		{"EndTxn@5", ending(0, false), `"errorCode":90`},
		{"EndTxn@1", ending(0, false), `"errorCode":47`},
		{"EndTxn@5", ending(1, true), `"errorCode":48`},
		{"EndTxn@5", ending(1, false), `"producerEpoch":2`},
		{"EndTxn@5", ending(1, false), `"producerEpoch":2`},
		{"InitProducerId@3", renewing(0), `"errorCode":47`},
	} {
		expect(t, n.call(step[0], step[1]), step[2])
	}
	for epoch := 2; epoch < 32766; epoch++ {
		n.call("EndTxn@5", ending(epoch, false))
	}
	for range 2 {
		expect(t, n.call("EndTxn@5", ending(32766, false)), `"errorCode":0,"producerId":2,"producerEpoch":0`)
	}
}

func TestReplacedStaticMember(t *testing.T) {
	n := withTopic(t)
	call := func(api, member, more string) string {
		return n.call(api, fmt.Sprintf(`{"groupId":"g","groupInstanceId":"i","memberId":%q,%s}`, member, more))
	}
	const (
		join   = `"sessionTimeoutMs":600000,"protocolType":"consumer","protocols":[{"name":"range"}]`
		commit = `"generationIdOrMemberEpoch":1,"topics":[{"name":"t","partitions":[{}]}]`
	)
	old := field(call("JoinGroup@5", "", join), "memberId")
	expect(t, call("OffsetCommit@8", old, commit), `"errorCode":27`)
	call("SyncGroup@3", old, `"generationId":1`)
	expect(t, call("JoinGroup@5", "", join), `"generationId":1`, `"leader":"`+old+`"`, `"members":[]`)
	expect(t, call("JoinGroup@9", "", join), `"generationId":1`, `"skipAssignment":true`)
	expect(t, call("OffsetCommit@8", old, commit), `"errorCode":82`)
	expect(t, call("JoinGroup@5", old, join), `"errorCode":82`)
	leave := `{"groupId":"g","members":[{"memberId":"` + old + `","groupInstanceId":"i"}]}`
	expect(t, n.call("LeaveGroup@3", leave), `"errorCode":82`)
}

func TestCommitForMissingGroup(t *testing.T) {
	n := withTopic(t)
	const commit = `{"groupId":"g","memberId":"m","generationIdOrMemberEpoch":3,"topics":[{"name":"t","partitions":[{}]}]}`
	expect(t, n.call("OffsetCommit@9", commit), `"errorCode":69`)
	expect(t, n.call("OffsetCommit@8", commit), `"errorCode":22`)
	expect(t, n.call("ListGroups@5", `{}`), `"groups":[]`)
}

func TestEpochFollowsOtherMembers(t *testing.T) {
	n := withTopic(t)
	beat := func(member string, epoch int, topics string) string {
		more := ""
		if epoch == 0 {
			more = joining
		}
		return n.call("ConsumerGroupHeartbeat@1",
			fmt.Sprintf(`{"groupId":"g","memberId":%q,"memberEpoch":%d,"subscribedTopicNames":%s%s}`, member, epoch, topics, more))
	}
	expect(t, beat("a", 0, `["t"]`), `"memberEpoch":1`)
	beat("b", 0, `["other"]`)
	expect(t, beat("a", 1, "null"), `"memberEpoch":2`, `"assignment":null`)
	expect(t, beat("a", 2, "null"), `"memberEpoch":2`, `"assignment":null`)
	beat("b", -1, "null")
	expect(t, beat("a", 2, "null"), `"memberEpoch":3`)
}
