#!/usr/bin/env bash
# Generates Java, Python and TypeScript clients from the OpenAPI description and checks that they compile. Each client
# then creates a topic, produces a record and consumes it. If the tools for a language are missing, the script skips
# that language and reports it at the end. If REQUIRE_TOOLS is set, the script then fails.
#   cluster-tests/clients.sh [options of `ottla up`]
#   OTTLA_URL=http://host:8082   use a running broker instead of starting a cluster; the topics java, python and
#                                typescript must not exist
#   LANGUAGES=python             check only these languages; Python needs micromamba, which installs its libraries
#   GENERATOR_VERSION=7.27.0     the OpenAPI Generator version; Maven downloads each version once
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# Maven cannot resolve the parent POM of version 7.29.0.
version=${GENERATOR_VERSION:-7.27.0}
generator=$root/.ottla/openapi-generator-$version.jar
programs=$root/cluster-tests/clients
work=$root/.ottla/clients
python=$root/.ottla/openapi-python
# Newer releases of Python, pydantic and mypy cannot yet be installed together.
python_packages=(python=3.14 pydantic=2.13 python-dateutil urllib3 mypy=1.20 ruff=0.16)
passed=() skipped=()

generate() { # LANGUAGE FOLDER [OPTION...]
  echo "generating a client for $1" >&2
  "$java" -Xmx700m -XX:TieredStopAtLevel=1 -jar "$generator" generate -i "$work/openapi.json" -g "$1" -o "$work/$2" \
    --global-property apiDocs=false,modelDocs=false,apiTests=false,modelTests=false "${@:3}" >"$work/$1.log" 2>&1 ||
    { tail -20 "$work/$1.log" >&2 && return 1; }
}

check_java() {
  command -v mvn >/dev/null || return 10
  generate java java --library native &&
    cp "$programs/RoundTrip.java" "$work/java/src/main/java/" &&
    (cd "$work/java" && mvn -q -B compile dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory=target/lib) &&
    "$java" -cp "$work/java/target/classes:$work/java/target/lib/*" RoundTrip "$url"
}

check_python() {
  if [ "$(cat "$python/installed" 2>/dev/null)" != "${python_packages[*]}" ]; then
    command -v micromamba >/dev/null || return 10
    rm -rf "$python"
    micromamba create -q -y -p "$python" -c conda-forge "${python_packages[@]}" || return 1
    echo "${python_packages[*]}" >"$python/installed"
  fi
  local program=$programs/round_trip.py
  generate python python &&
    "$python/bin/ruff" check --no-cache --line-length 120 "$program" &&
    "$python/bin/ruff" format --no-cache --line-length 120 --diff "$program" &&
    MYPYPATH=$work/python "$python/bin/mypy" --strict --follow-imports silent --cache-dir "$work/mypy" "$program" &&
    PYTHONPATH=$work/python "$python/bin/python" "$program" "$url"
}

check_typescript() {
  command -v npm >/dev/null || return 10
  generate typescript-fetch typescript/client &&
    cp "$programs/round-trip.ts" "$work/typescript/" &&
    (cd "$work/typescript" && npm install --silent --no-save typescript@7 @types/node@26 >&2 &&
      npx tsc --strict --types node --module commonjs --outDir built round-trip.ts && node built/round-trip.js "$url")
}

if [ ! -f "$generator" ]; then
  mkdir -p "$root/.ottla"
  (cd /tmp && mvn -q -B dependency:copy -Dartifact="org.openapitools:openapi-generator-cli:$version" -DoutputDirectory="$root/.ottla")
  mv "$root/.ottla/openapi-generator-cli-$version.jar" "$generator"
fi
url=${OTTLA_URL:-}
if [ -z "$url" ]; then
  start_cluster "$@"
  url=http://127.0.0.1:$((base_port + 1))
fi
rm -rf "$work"
mkdir -p "$work"
curl -sSf "$url/openapi" -o "$work/openapi.json"
"$java" -Xmx700m -jar "$generator" validate -i "$work/openapi.json" >&2
for language in ${LANGUAGES:-java python typescript}; do
  status=0
  "check_$language" || status=$?
  case $status in
    0) passed+=("$language") ;;
    10) skipped+=("$language") ;;
    *) echo "the client for $language failed" >&2 && exit 1 ;;
  esac
done
echo "passed: ${passed[*]:-none}; skipped because tools are missing: ${skipped[*]:-none}"
[ -z "${REQUIRE_TOOLS:-}" ] || [ ${#skipped[@]} -eq 0 ]
