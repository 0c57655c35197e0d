#!/usr/bin/env bash
# Measures failover. The benchmark first creates 100 topics through each broker. It then sends SIGKILL, SIGSTOP and
# SIGTERM to the active controller while topics are being created, and SIGKILL and SIGTERM to a partition leader under
# produce load. Each case runs 50 times, and the whole run takes about 40 minutes. The benchmark prints the periods of
# unavailability that clients observed, and fails if any response to a client turns out to be incorrect.
#   benchmarks/failover.sh [options of `ottla up`] [-- --kills N --kinds CONTROLLER_KILL,LEADER_TERM --json FILE]
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

up=()
while [ $# -gt 0 ] && [ "$1" != -- ]; do up+=("$1") && shift; done
[ $# -eq 0 ] || shift

start_cluster "${up[@]}" # This first rebuilds outdated modules.
build benchmarks
"$java" -Xmx256m -XX:+UseSerialGC -jar "$jar" failover --root "$root" --data-dir "$data" "$@"
