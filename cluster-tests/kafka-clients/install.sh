#!/usr/bin/env bash
# Installs the third-party Kafka clients that the tests run into .ottla/kafka-clients.
#   cluster-tests/kafka-clients/install.sh [PACKAGE...]
# Without arguments, it installs every package:
#   kafka, java-2.1, java-2.8, mirror-maker, spring   need Maven
#   kafka-2.1                                         needs Maven; an old broker with ZooKeeper
#   kafkajs, registry-js                              need npm; the second has two schema registry clients
#   python                                            needs micromamba; contains confluent-kafka and kafka-python
#   kcat, sarama                                      install Debian packages system-wide if they are missing
# A package is installed again only if the files that define it have changed. If a package fails, the script continues
# with the others and exits with status 1.
set -euo pipefail
script=$(cd "$(dirname "$0")" && pwd)/install.sh
sources=${script%/*}
home=${sources%/*/*}/.ottla/kafka-clients

say() { printf '%s\n' "kafka-clients: $*" >&2; }

need() {
  command -v "$1" >/dev/null || { say "$1 is not on the PATH; install it and run this script again" && return 1; }
}

apt_install() {
  need apt-get
  local sudo=()
  if [ "$(id -u)" -ne 0 ]; then sudo=(sudo); fi
  "${sudo[@]}" apt-get update -qq
  "${sudo[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@"
}

# Usage: install_package PACKAGE DIRECTORY
install_package() {
  case $1 in
    kafka | kafka-2.1 | java-2.1 | java-2.8 | mirror-maker | spring)
      need mvn
      MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${MAVEN_OPTS:-}" mvn -q -B -f "$sources/pom.xml" -P "$1" \
        org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies -DoutputDirectory="$2"
      ;;
    kafkajs)
      need npm
      npm install --silent --no-save --no-audit --no-fund --ignore-scripts --prefix "$2" kafkajs@2.2.4
      ;;
    registry-js)
      need npm
      npm install --silent --no-save --no-audit --no-fund --ignore-scripts --prefix "$2" kafkajs@2.2.4 \
        @confluentinc/schemaregistry@1.10.1 @kafkajs/confluent-schema-registry@4.1.0
      ;;
    python)
      need micromamba
      micromamba create -q -y -p "$2/env" -c conda-forge python-confluent-kafka=2.14.0 kafka-python=2.3.0 \
        python-snappy lz4 zstandard \
        fastavro protobuf googleapis-common-protos jsonschema httpx attrs cachetools authlib orjson requests
      ;;
    kcat)
      command -v kcat >/dev/null || apt_install kcat
      ;;
    sarama)
      if ! command -v go >/dev/null || [ ! -d /usr/share/gocode/src/github.com/Shopify/sarama ]; then
        apt_install golang-go golang-github-shopify-sarama-dev
      fi
      GO111MODULE=off CGO_ENABLED=0 GOPATH=/usr/share/gocode go build -o "$2/client" "$sources/sarama_client.go"
      ;;
  esac
}

# Prints a checksum of the files that define a package.
fingerprint() {
  case $1 in
    kafka | kafka-2.1 | java-2.1 | java-2.8 | mirror-maker | spring) cksum <"$sources/pom.xml" ;;
    sarama) cksum <"$sources/sarama_client.go" ;;
    kafkajs | registry-js | python | kcat) cksum <"$script" ;;
    *) say "there is no package named $1; the top of $script lists the packages" && return 2 ;;
  esac
}

if [ $# -eq 0 ]; then set -- kafka kafka-2.1 java-2.1 java-2.8 mirror-maker spring kafkajs registry-js python kcat sarama; fi
status=0
for package; do
  expected=$(fingerprint "$package")
  directory=$home/$package
  if [ "$(cat "$directory/installed" 2>/dev/null)" = "$expected" ]; then continue; fi
  say "installing $package"
  rm -rf "$directory"
  mkdir -p "$directory"
  # Bash ignores `set -e` inside a condition, but not inside a background job.
  install_package "$package" "$directory" &
  if wait $!; then
    echo "$expected" >"$directory/installed"
  else
    say "$package could not be installed"
    status=1
  fi
done
exit $status
