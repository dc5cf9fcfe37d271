#!/usr/bin/env bash
# Records vxlan-nat.pcap: a client calls a service address, which its machine translates to the address of a
# broker behind a VXLAN tunnel. tcpdump -i any on that machine has each packet three times: before the
# translation, after it, and in the tunnel. Needs root, iproute2, nftables and tcpdump.
#
# Usage: record.sh KSCOPE FILE
set -euo pipefail
kscope=$1 file=$2 client=kscope-client-$$ node=kscope-node-$$ broker=kscope-broker-$$
trap 'kill $(jobs -p) 2>/dev/null; for n in $client $node $broker; do ip netns del $n; done' EXIT
for n in $client $node $broker; do ip netns add "$n"; done

# up NAMESPACE DEVICE ADDRESS
up() { ip -n "$1" addr add "$3" dev "$2" && ip -n "$1" link set "$2" up; }
ip -n $client link add eth0 type veth peer name pod0 netns $node
ip -n $node link add eth0 type veth peer name eth0 netns $broker
up $client eth0 10.244.1.5/24
up $node pod0 10.244.1.1/24
up $node eth0 192.0.2.1/24
up $broker eth0 192.0.2.2/24
ip -n $node link add vx0 type vxlan id 42 remote 192.0.2.2 dstport 4789
ip -n $broker link add vx0 type vxlan id 42 remote 192.0.2.1 dstport 4789
up $node vx0 10.244.2.1/24
up $broker vx0 10.244.2.7/24
ip -n $client route add default via 10.244.1.1
ip netns exec $node sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
ip netns exec $node nft -f - <<RULES
table ip nat {
	chain pre { type nat hook prerouting priority -100; ip daddr 10.96.0.20 dnat to 10.244.2.7; }
	chain post { type nat hook postrouting priority 100; oifname vx0 masquerade random; }
}
RULES

ip netns exec $broker "$kscope" mock 10.244.2.7:9092 >/dev/null 2>&1 &
ip netns exec $node tcpdump -i any -U --immediate-mode -w - ip >"$file" &
sleep 2
for api in Metadata ListGroups; do ip netns exec $client "$kscope" call 10.96.0.20:9092 $api >/dev/null; done
sleep 1
