#!/usr/bin/env bash
# The fault run. It starts three controllers and three brokers with ACLs, injects every fault while all workloads are
# active, and then checks what the clients have observed.
#   cluster-tests/fault-run.sh --seed 7 --minutes 10 [--faults KILL,STOP,CUT] [--combined]
#   cluster-tests/fault-run.sh --workloads QUEUE --workers 20 --load 10   concentrate the load on one feature
#   cluster-tests/fault-run.sh --mode ROLLING --rounds 2   restart the nodes one at a time; no request may fail
#   cluster-tests/fault-run.sh --small-disks            give each node a small file system that fills up; requires root
#   cluster-tests/fault-run.sh --flush-delay 5          add 5 ms to the flushes of all nodes, also during recovery
#   cluster-tests/fault-run.sh --soak --minutes 120     the soak run of docs/reference/guarantees.md; keeps its data
#   OTTLA_BENCH_KEEP=1   keep the data, logs and history after a successful run too
# The test is FaultInjectionIT in cluster-tests, and RunOptions lists all options.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

mkdir -p "$parent"
data=$(mktemp -d "$parent/faults-XXXXXX")
clean_up() {
  local status=$? disk
  for disk in "$data"/disks/*; do
    [ -f "$disk" ] || continue
    umount -l "$data/$(basename "$disk")" || true # The image file keeps the contents of the file system.
  done
  clean_up_processes $status
}
trap clean_up EXIT

case " $* " in *" --small-disks "*)
  mkdir -p "$data/disks"
  for id in 1 2 3 101 102 103; do
    mkdir -p "$data/node-$id"
    truncate -s 512M "$data/disks/node-$id"
    mkfs.ext4 -q -F -m 0 "$data/disks/node-$id"
    mount -o loop "$data/disks/node-$id" "$data/node-$id"
  done ;;
esac
cd "$root"
duration="--minutes 5"
case " $* " in *" --soak "*)
  duration='' OTTLA_BENCH_KEEP=1
  . .ci/tools.sh
  command -v weed >/dev/null || conda_install seaweedfs seaweedfs ;;
esac
cluster-tests/kafka-clients/install.sh kafka
mvn -B -pl cluster-tests -am verify -Dit.test=FaultInjectionIT "-Dottla.faults=$duration --data-dir $data $*"
