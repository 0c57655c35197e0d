#!/usr/bin/env bash
# The test client for kcat, which has no admin commands. README.md describes the commands.
set -euo pipefail
servers=$1

while read -r command topic a b c; do
  case $command in
    partitions)
      kcat -b "$servers" -L -t "$topic" </dev/null | grep -c '^ *partition [0-9]*, leader [0-9]'
      ;;
    produce)
      for ((n = b; n < b + c; n++)); do
        printf 'key-%d:' "$n"
        printf "value-$n.%.0s" {1..200}
        echo
      done | kcat -b "$servers" -P -t "$topic" -K : -z "$a" -H "codec=$a" -X acks=all
      ;;
    consume)
      kcat -b "$servers" -G "$a" -c "$b" -X auto.offset.reset=earliest -f '%p %o %k %h %s\n' "$topic" </dev/null
      ;;
    *) echo "unknown command $command" >&2 && exit 2 ;;
  esac
  echo "done"
done
