# shellcheck shell=bash disable=SC2034 # The scripts that source this file use its variables.
# The benchmark scripts source this file. It provides a temporary cluster with its own ports and directory, which is
# always stopped when the script exits.
#   OTTLA_BENCH_DIR        the data directory (default: .ottla in this checkout); use a real disk, not a RAM disk
#   OTTLA_BENCH_BASE_PORT  the first of the 100 ports that the cluster uses (default: 28000); Apache Kafka uses the
#                          next 10 ports
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
parent=${OTTLA_BENCH_DIR:-$root/.ottla}
base_port=${OTTLA_BENCH_BASE_PORT:-28000}
ottla_version=$(sed -n 's|^  <version>\(.*\)</version>$|\1|p' "$root/pom.xml")
jar=$root/benchmarks/target/benchmarks-$ottla_version-exec.jar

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

# Packages the given modules if a source file is newer than the build. The check uses the plain jars, because all
# executable jars have the same timestamp.
build() {
  local module built sources
  for module in "$@"; do
    built=$root/$module/target/$module-$ottla_version
    sources=("$root/common/src/main" "$root/$module/src/main" "$root/$module/pom.xml")
    if [ ! -f "$built-exec.jar" ] || [ ! -f "$built.jar" ] || [ -n "$(find "${sources[@]}" -type f -newer "$built.jar" -print -quit)" ]; then
      echo "building $*" >&2
      (cd "$root" && mvn -q -B -Dmaven.test.skip=true -pl "$(IFS=, && echo "$*")" -am package)
      return
    fi
  done
}

# Creates the missing AOT caches. Otherwise `ottla up` would create them in the background, during the measurement.
train() {
  [ -n "${OTTLA_NO_AOT+set}" ] || "$root/ottla" train >&2
}

# Starts the cluster with the given `ottla up` options. Sets $data to its directory and $start_seconds to its startup
# time.
# shellcheck disable=SC2120 # The options are optional.
start_cluster() {
  train
  mkdir -p "$parent"
  data=$(mktemp -d "$parent/bench-XXXXXX")
  trap stop_cluster EXIT
  "$root/ottla" up --data-dir "$data" --base-port "$base_port" "$@" | tee "$data/up.txt" >&2
  start_seconds=$(sed -n 's/.*serve, after \([0-9.]*\) s.*/\1/p' "$data/up.txt")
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

# Some benchmarks start and stop their own processes. This function kills the processes that remain if such a benchmark
# is killed. The data is kept after a failure.
clean_up_processes() {
  local status=${1:-$?} pid
  for pid in "$data"/run/*.pid; do
    pid=$(cat "$pid" 2>/dev/null) || continue
    if [ -r "/proc/$pid/cmdline" ] && tr "\0" " " <"/proc/$pid/cmdline" | grep -qF "$data"; then kill -9 "$pid"; fi
  done
  if [ "$status" -eq 0 ] && [ -z "${OTTLA_BENCH_KEEP:-}" ]; then rm -rf "$data"; else echo "logs and data are in $data" >&2; fi
  exit "$status"
}

# Prints the total resident memory, in MiB, of the nodes that `ottla up` started in the given directory.
resident_mib() {
  cat "$1"/run/*.pid | xargs ps -o rss= -p | awk '{kib += $1} END {print int(kib / 1024)}'
}
