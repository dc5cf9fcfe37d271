package model

// Pairing counts the sampled keys that two topics have in common.
type Pairing struct {
	// Together are in the same partition of both, and Mixed in different ones, while the topics had equally many.
	Together, Mixed int64
	// Apart are in different partitions, of topics with different numbers of them.
	Apart int64
}

// Pair compares the partitions of the keys in two topics. It takes time for each sampled key of all topics.
func (c *Cluster) Pair(a, b *Topic) (p Pairing) {
	for _, k := range c.keys.Values() {
		other := c.keys.Peek(keyID{b, k.hash})
		switch {
		case k.topic != a, other == nil:
		case k.of != other.of && k.partition != other.partition:
			p.Apart++
		case k.of != other.of:
		case k.partition == other.partition:
			p.Together++
		default:
			p.Mixed++
		}
	}
	return p
}
