#!/usr/bin/env bash
# Runs JMH micro-benchmarks of hot code paths in a single process.
#   benchmarks/micro.sh [NAME] [JMH options; -h lists the options, -l lists the benchmarks]
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

build benchmarks controller-service broker-service
unpacked=$(mktemp -d)
trap 'rm -rf "$unpacked"' EXIT
# The jar is unpacked because JMH forks JVMs with the class path of the parent JVM.
"$java" -Djarmode=tools -jar "$jar" extract --destination "$unpacked/app"
"$java" -cp "$unpacked/app/$(basename "$jar")" org.openjdk.jmh.Main "$@"
