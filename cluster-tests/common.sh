# shellcheck shell=bash disable=SC2034 # The scripts that source this file use its variables.
# The test scripts and benchmarks/run source this file. It finds Java, and provides a temporary cluster with its own
# ports and directory, which is always stopped when the script exits.
#   OTTLA_BENCH_DIR        the data directory (default: .ottla in this checkout); use a real disk, not a RAM disk
#   OTTLA_BENCH_BASE_PORT  the first of the 100 ports that the cluster uses (default: 28000)
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
parent=${OTTLA_BENCH_DIR:-$root/.ottla}
base_port=${OTTLA_BENCH_BASE_PORT:-28000}
ottla_version=$(sed -n 's|^  <version>\(.*\)</version>$|\1|p' "$root/pom.xml")

find_java() {
  local home
  for home in "${OTTLA_JAVA_HOME:-}" "${JAVA_HOME:-}" /usr/lib/jvm/*; do
    if [ -x "$home/bin/java" ] && grep -q '^JAVA_VERSION="\(2[5-9]\|[3-9][0-9]\)' "$home/release" 2>/dev/null; then
      echo "$home/bin/java"
      return
    fi
  done
  echo "a JDK 25 is needed; set JAVA_HOME" >&2
  return 1
}

java=$(find_java)

# Creates the missing AOT caches. Otherwise `ottla up` would create them in the background, during the measurement.
train() {
  [ -n "${OTTLA_NO_AOT+set}" ] || "$root/ottla" train >&2
}

# Starts the cluster with the given `ottla up` options. Sets $data to its directory.
# shellcheck disable=SC2120 # The options are optional.
start_cluster() {
  train
  mkdir -p "$parent"
  data=$(mktemp -d "$parent/bench-XXXXXX")
  trap stop_cluster EXIT
  "$root/ottla" up --data-dir "$data" --base-port "$base_port" "$@" >&2
}

# Stops the cluster. After a failure, its directory and logs are kept.
stop_cluster() {
  local status=$?
  if [ "$status" -eq 0 ]; then
    "$root/ottla" down --wipe --data-dir "$data" >&2 && rm -rf "$data"
  else
    "$root/ottla" down --data-dir "$data" >&2
    echo "failed; logs and data are in $data" >&2
  fi || echo "the cluster in $data may still be running" >&2
  exit "$status"
}

# The fault run starts and stops its own processes. This function kills the processes that remain if the run is
# killed. The data is kept after a failure.
clean_up_processes() {
  local status=${1:-$?} pid
  for pid in "$data"/run/*.pid; do
    pid=$(cat "$pid" 2>/dev/null) || continue
    if [ -r "/proc/$pid/cmdline" ] && tr "\0" " " <"/proc/$pid/cmdline" | grep -qF "$data"; then kill -9 "$pid"; fi
  done
  if [ "$status" -eq 0 ] && [ -z "${OTTLA_BENCH_KEEP:-}" ]; then rm -rf "$data"; else echo "logs and data are in $data" >&2; fi
  exit "$status"
}
