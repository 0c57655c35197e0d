#!/bin/sh
# Runs the launcher's commands for one test cluster, and removes the cluster when standard input is closed. The kernel
# closes standard input when the test JVM exits, even after SIGKILL.
#
# Usage: launcher-session.sh JAVA DIRECTORY START_COMMAND...
# Each line of standard input is a command; the line "start" stands for START_COMMAND. After each command, the script
# prints its exit status; the command's output is in DIRECTORY/stdout and DIRECTORY/stderr. The last line is the exit
# status of the cleanup.
java=$1 directory=$2
shift 2

ottla() {
  "$java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xmx128m -jar "$directory/apps/cli.jar" "$@" \
    --data-dir "$directory/cluster" </dev/null >"$directory/stdout" 2>"$directory/stderr"
}

serve() {
  # The signals are caught instead of ignored, because the nodes would inherit an ignored SIGTERM.
  trap : HUP PIPE TERM
  while read -r command; do
    # shellcheck disable=SC2086 # The line is a list of words.
    if [ "$command" = start ]; then ottla "$@"; else ottla $command; fi
    echo $?
  done
  if [ -f "$directory/cluster/cluster.json" ]; then ottla down --grace 1 || { echo $? && return; }; fi
  rm -rf "$directory"
  echo $?
}

# The double fork lets `serve` survive an IDE that kills the test JVM's process tree. The two `cat` processes keep this
# script running until `serve` exits, because the JVM closes the pipes of a child process that has exited.
cat | (serve "$@" <&3 &) 3<&0 | cat
