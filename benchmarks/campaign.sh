#!/usr/bin/env bash
# Fault injection: three controllers and three brokers of their own under load and under every fault there is; then the history of what clients saw is judged.
#   benchmarks/campaign.sh --seed 7 --minutes 10 [--faults KILL,STOP,CUT] [--combined]
#   benchmarks/campaign.sh --mode ROLLING --rounds 2      each node after the other is restarted; no request may fail
#   benchmarks/campaign.sh --small-disks                  each node on a small file system of its own, which gets really full; needs root
#   OTTLA_BENCH_KEEP=1   keep data, logs and history, not only after a failure
# The test is FaultInjectionIT in cluster-tests, which names all options.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

mkdir -p "$parent"
data=$(mktemp -d "$parent/faults-XXXXXX")
clean_up() {
  local status=$? disk
  for disk in "$data"/disks/*; do
    [ -f "$disk" ] || continue
    umount -l "$data/$(basename "$disk")" || true # the file system itself stays in the image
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
mvn -B -pl cluster-tests -am verify -Dit.test=FaultInjectionIT "-Dottla.faults=--minutes 5 --data-dir $data $*"
