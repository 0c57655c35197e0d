# shellcheck shell=bash
# .ci/run sources this file. Each function installs the missing tools of some stages. The machine must have
# JDK 25, Maven 3.10 and Node.js 26; the POM and each package.json check their versions.
work=$PWD/.ottla/ci
PATH=$PATH:$work/tools/bin:$work/seaweedfs/bin:$work/minio/bin:$work/kubectl/bin
# A test fails instead of being skipped if a program is missing.
export REQUIRE_TOOLS=1 AWS_EC2_METADATA_DISABLED=true

say() { printf '%s\n' "ci: $*" >&2; }

# Usage: need COMMAND [DEBIAN_PACKAGE]
need() {
  command -v "$1" >/dev/null || apt_install "${2:-$1}"
}

apt_install() {
  command -v apt-get >/dev/null || { say "$1 is missing, and there is no apt-get to install it with" && return 1; }
  say "installing $1"
  local sudo=
  if [ "$(id -u)" -ne 0 ]; then sudo=sudo; fi
  $sudo apt-get update -qq
  $sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$1"
}

# Usage: conda_install DIRECTORY PACKAGE
conda_install() {
  command -v micromamba >/dev/null || { say "$2 is missing, and there is no micromamba to install it with" && return 1; }
  say "installing $2"
  micromamba create -q -y -p "$work/$1" -c conda-forge "$2"
}

need_node_packages() {
  (cd cluster-tests/console && npm ci --ignore-scripts --no-audit --no-fund)
}

# Installs the programs that the tests run.
need_test_programs() {
  local program
  for program in prometheus curl jq openssl python3 chromium; do need $program; done
  need prlimit util-linux
  need systemd-analyze systemd
  command -v weed >/dev/null || conda_install seaweedfs seaweedfs
  command -v minio >/dev/null || conda_install minio minio-server
  command -v kubectl >/dev/null || conda_install kubectl kubernetes-client
  cluster-tests/kafka-clients/install.sh
}
