#!/usr/bin/env bash
# Builds a small internet from network namespaces. The home networks a and b are each behind a router,
# and home a has two more devices, a2 and a3. The hosts o and r have public addresses. No traffic leaves
# the namespaces. 51.0.0.0/24 represents the public network, because libp2p ignores addresses in private
# and documentation ranges.
#
#  a3 10.1.0.12 --+
#  a2 10.1.0.11 --+
#   a 10.1.0.10 --+ 10.1.0.1 home-a 51.0.0.2 --+
#   b 10.2.0.10 --- 10.2.0.1 home-b 51.0.0.3 --+-- 51.0.0.8 o
#                                              +-- 51.0.0.9 r
#
# "network.sh build" must run in a fresh network and mount namespace (unshare --net --mount).
# "network.sh router home-a KIND" configures a router as one of these kinds:
#   keeps-ports   the usual kind: preserves source ports, and drops unsolicited inbound traffic
#   symmetric     uses a different port for each connection
#   closed        preserves ports, and allows only traffic to and from r
#   forwards      preserves ports, and forwards port 4001 to the host behind the router
set -euo pipefail

outside() { # NAMESPACE ADDRESS
  ip link add "w-$1" type veth peer name "i-$1"
  ip link set "w-$1" netns "$1" name wan0
  ip link set "i-$1" netns internet
  ip -n internet link set "i-$1" master bridge0 up
  ip -n "$1" addr add "$2/24" dev wan0
  ip -n "$1" link set wan0 up
}

home() { # ROUTER NETWORK
  ip -n "$1" link add lan0 type bridge
  ip -n "$1" addr add "$2.1/24" dev lan0
  ip -n "$1" link set lan0 up
  ip netns exec "$1" sysctl -qw net.ipv4.ip_forward=1
}

inside() { # ROUTER HOST NETWORK NUMBER
  ip link add "l-$2" type veth peer name "h-$2"
  ip link set "l-$2" netns "$1"
  ip link set "h-$2" netns "$2" name eth0
  ip -n "$1" link set "l-$2" master lan0 up
  ip -n "$2" addr add "$3.$4/24" dev eth0
  ip -n "$2" link set eth0 up
  ip -n "$2" route add default via "$3.1"
}

build() {
  mkdir -p /run/netns
  mount -t tmpfs namespaces /run/netns
  for name in internet home-a home-b a a2 a3 b o r; do
    ip netns add "$name"
    ip -n "$name" link set lo up
  done
  ip -n internet link add bridge0 type bridge
  ip -n internet link set bridge0 up
  outside home-a 51.0.0.2
  outside home-b 51.0.0.3
  outside o 51.0.0.8
  outside r 51.0.0.9
  home home-a 10.1.0
  home home-b 10.2.0
  inside home-a a 10.1.0 10
  inside home-a a2 10.1.0 11
  inside home-a a3 10.1.0 12
  inside home-b b 10.2.0 10
  router home-a keeps-ports
  router home-b keeps-ports
}

router() { # NAMESPACE KIND
  local ports='' forwarded='' closed=''
  case $2 in
    keeps-ports) ;;
    closed) closed='ip saddr != 51.0.0.9 ip daddr != 51.0.0.9 drop' ;;
    symmetric) ports=fully-random ;;
    forwards) forwarded="iifname \"wan0\" tcp dport 4001 dnat to $(inner "$1"):4001" ;;
    *) echo "unknown router kind: $2" >&2; exit 2 ;;
  esac
  ip netns exec "$1" nft -f - <<END
flush ruleset
table ip nat {
  chain in {
    type nat hook prerouting priority -100
    $forwarded
  }
  chain out {
    type nat hook postrouting priority 100
    oifname "wan0" masquerade $ports
  }
}
table ip filter {
  chain through {
    type filter hook forward priority 0; policy drop
    $closed
    ct state established,related accept
    ct status dnat accept
    iifname "lan0" accept
  }
  chain here {
    type filter hook input priority 0; policy accept
    iifname "wan0" ct state new drop
  }
}
END
}

inner() { # ROUTER
  if [ "$1" = home-a ]; then echo 10.1.0.10; else echo 10.2.0.10; fi
}

"$@"
