package logline

import (
	"fmt"
	"strings"
	"testing"
)

func TestAdviceForThePlatformOfTheLog(t *testing.T) {
	const denied = "ERROR GroupAuthorizationException: Not authorized to access group: billing\n"
	explain := explainer()
	for log, want := range map[string]bool{
		denied: false,
		denied + "INFO Discovered group coordinator b-2.shop.kafka.eu-west-1.amazonaws.com:9098\n": true,
	} {
		if got := texts(explain(log)); strings.Contains(got, "MSK") != want {
			t.Errorf("%s: got %s", log, got)
		}
	}
}

func TestRecommendedProtocolIsNotTheOneInUse(t *testing.T) {
	const expired = "WARN [Consumer clientId=a, groupId=g] session timed out without receiving a heartbeat response.\n"
	explain := explainer()
	for line, want := range map[string]bool{
		"* Set the consumer configuration group.protocol=consumer to try it out.\n": false,
		"INFO Starting with group.protocol=consumer\n":                              true,
	} {
		if got := texts(explain(line + expired)); strings.Contains(got, "kafka-configs.sh") != want {
			t.Errorf("%s: got %s", line, got)
		}
	}
}

func TestSettingsOfTheClientWithTheProblem(t *testing.T) {
	const (
		streams = "INFO stream-thread [clicks-1-StreamThread-1] State transition from STARTING to RUNNING\n"
		flink   = "INFO org.apache.flink.runtime.checkpoint.CheckpointCoordinator - Completed checkpoint 3\n"
		limit   = "ERROR [Producer clientId=producer-bets-0-1] The transaction timeout is larger than the maximum value allowed by the broker\n"
		slow    = "WARN [Consumer clientId=%s, groupId=g] consumer poll timeout has expired.\n"
		classic = "INFO [GroupCoordinator 1]: Member billing-1 in group billing has failed, removing it from the group\n"
		preview = "%4|1798943733.611|SHARECONSUMER|jobs#consumer-1| [thrd:app]: started\n"
		reset   = "%%4|1798944706.849|OFFSET|%s| [thrd:main]: orders [0]: offset reset: Broker: Offset out of range\n"
		kip848  = "INFO [GroupCoordinator id=1] [GroupId orders] Member AQz fenced from the group because the member session expired.\n"
	)
	explain := explainer()
	for _, c := range []struct{ log, want string }{
		{flink + limit, "transaction.timeout.ms of the sink"},
		{fmt.Sprintf(slow, "clicks-1-StreamThread-1-consumer"), "raise consumer.max.poll.interval.ms"},
		{streams + fmt.Sprintf(slow, "connector-consumer-audit-0"), "raise consumer.override.max.poll.interval.ms"},
		{streams + classic, "raise session.timeout.ms"},
		{preview + fmt.Sprintf(reset, "billing#consumer-2"), "With auto.offset.reset=earliest"},
		{preview + fmt.Sprintf(reset, "jobs#consumer-1"), "With share.auto.offset.reset=earliest"},
		{kip848, "raise consumer.session.timeout.ms of the group"},
	} {
		if got := texts(explain(c.log)); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.log, got, c.want)
		}
	}
}
