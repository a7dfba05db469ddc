#!/usr/bin/env bash
# allowed-peers.sh MACHINE NETWORK…: prints coturn's allowed-peer-ip for these networks, without the address of the pod's own machine.
# A network policy need not hold towards that machine, so all its UDP ports would be open to the relay.
set -euo pipefail

number() {
    local a b c d
    IFS=. read -r a b c d <<<"$1"
    echo $((10#$a << 24 | 10#$b << 16 | 10#$c << 8 | 10#$d))
}
address() { echo "$(($1 >> 24)).$(($1 >> 16 & 255)).$(($1 >> 8 & 255)).$(($1 & 255))"; }
allow() { (($1 > $2)) || echo "allowed-peer-ip=$(address "$1")-$(address "$2")"; }

machine=$(number "$1")
for network in "${@:2}"; do
    size=$((1 << (32 - ${network#*/})))
    first=$(($(number "${network%/*}") / size * size))
    last=$((first + size - 1))
    allow "$first" $((last < machine ? last : machine - 1))
    allow $((first > machine ? first : machine + 1)) "$last"
done
