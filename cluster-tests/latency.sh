#!/usr/bin/env bash
# Measures latencies under faults, and compares them with their targets. It runs the tests that inject these faults,
# and fails if a test fails or a target is missed. Run it on an idle machine.
#   cluster-tests/latency.sh [TEST...]   the default is every test in the table below
# The targets are described in cluster-tests/README.md, under "Latency targets".
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# The test, the name that it prints after "[latency]", and the target in milliseconds.
targets='CoordinatorFailoverIT coordinator-failover-median 300
CoordinatorFailoverIT coordinator-failover 1000
FaultyFollowerIT produce-without-faulty-follower 500
LeadershipTransferIT controller-transfer 1500
PartitionIT election-after-partition 3000
PartitionIT resignation-after-election 3000
PartitionIT election-after-healing 3000
ClusterTruthIT failover-with-isolated-controller 10000
GreedyClientsIT produce-among-waiting-requests 5000
ScaleTest isr-change-cpu 0.5'

if [ $# -gt 0 ]; then
  targets=$(for test in "$@"; do
    grep "^$test " <<<"$targets" || { echo "$test has no latency target" >&2 && exit 2; }
  done)
fi
mkdir -p "$parent"
log=$parent/latency.log
echo "writing the output of the tests to $log" >&2
integration_tests=$(awk '$1 ~ /IT$/ && !seen[$1]++ { print $1 }' <<<"$targets" | paste -sd, -)
status=0
{
  if grep -q '^ScaleTest ' <<<"$targets"; then
    mvn -B -f "$root/pom.xml" -pl controller-service -am test '-Dtest=ScaleTest#anIsrChange*' \
      -Dsurefire.failIfNoSpecifiedTests=false || status=1
  fi
  if [ -n "$integration_tests" ]; then
    mvn -B -f "$root/pom.xml" -pl cluster-tests -am verify "-Dit.test=$integration_tests" -Dottla.benchmark=true ||
      status=1
  fi
} >"$log" 2>&1
[ $status -eq 0 ] || echo "the build or a test failed; see $log" >&2

awk 'BEGIN { row = "%-36s %13s %11s  %s\n"; printf row, "latency", "measured (ms)", "target (ms)", "result" }
  FILENAME == ARGV[1] {
    if ($1 == "[latency]" && (!($2 in worst) || $3 > worst[$2])) worst[$2] = $3 + 0
    next
  }
  {
    result = !($2 in worst) ? "NOT MEASURED" : worst[$2] < $3 ? "met" : "MISSED"
    printf row, $2, worst[$2], $3, result
    if (result != "met") failed = 1
  }
  END { exit failed }' "$log" - <<<"$targets" || status=1
exit $status
