package sim

import (
	"errors"
	"net/netip"
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/traffic"
)

// Downtime is a time in which the last of three brokers does not run. That broker follows all partitions.
type Downtime struct {
	Span
	// IsOrderly reports that the broker is shut down in order. Otherwise it is killed, and Metadata names it until it is fenced.
	IsOrderly bool
}

const (
	failingBroker = 3
	session       = 9 * time.Second // of a broker
	catchingUp    = 5 * time.Second // from its return until it is in sync
)

// isMissed reports whether Metadata lacks the broker at a time, if it lacks it for some time after its return too.
func (d Downtime) isMissed(at, afterReturn time.Duration) bool {
	if !d.IsOrderly {
		d.From += session
	}
	return d.From <= at && at < d.To+afterReturn
}

// replicas returns the brokers of the cluster, which have all partitions.
func (o *observer) replicas() []int {
	if o.downtimes == nil {
		return []int{brokerID}
	}
	return []int{brokerID, 2, failingBroker}
}

// present returns the brokers that Metadata has now, if it lacks one for some time after its return.
func (o *observer) present(afterReturn time.Duration) []int {
	isMissed := slices.ContainsFunc(o.downtimes, func(d Downtime) bool { return d.isMissed(o.now, afterReturn) })
	return slices.DeleteFunc(o.replicas(), func(id int) bool { return id == failingBroker && isMissed })
}

func addressOf(broker int) netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 0, 0, byte(broker)}), 9092)
}

// visit connects to the brokers that Metadata names.
func (o *observer) visit() {
	isDown := slices.ContainsFunc(o.downtimes, func(d Downtime) bool { return d.From <= o.now && o.now < d.To })
	for _, id := range o.present(0) {
		v := traffic.Visit{At: Clock(o.now), Node: int32(id), Addr: addressOf(id).String(), Remote: addressOf(id)}
		if id == failingBroker && isDown {
			v.Err = errors.New("connection refused")
		}
		o.feed.Visit(v)
		if id != brokerID && v.Err == nil {
			o.askFollower(id)
		}
	}
}

// askFollower asks a broker that coordinates nothing for its groups, as a survey asks each one.
func (o *observer) askFollower(id int) {
	leader := o.conn
	if o.followers[id] == nil {
		o.followers[id] = &capture.Conn{Number: id, Broker: addressOf(id)}
	}
	o.conn = o.followers[id]
	o.listGroups(nil)
	o.conn = leader
}

// DrawDowntimes returns a short and a long downtime in a random order, which are far apart. Neither is close to the length at
// which a downtime becomes an error.
func DrawDowntimes(seed, number uint64, isOrderly bool) (all []Downtime) {
	d := newDice(seed, number, planStream)
	lengths := []time.Duration{d.instant(15*time.Second, 70*time.Second), d.instant(6*time.Minute, 10*time.Minute)}
	end := time.Duration(0)
	for _, i := range d.Perm(len(lengths)) {
		from := end + d.instant(5*time.Minute, 8*time.Minute)
		end = from + lengths[i]
		all = append(all, Downtime{Span{from, end}, isOrderly})
	}
	return all
}
