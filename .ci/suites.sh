# shellcheck shell=bash
# .ci/run sources this file. It selects among the suites of .ci/suites, and maintains their records in .ci/passed.
read -r -a suites <<<"$(awk '!/^#/ {print $1}' .ci/suites | xargs)"
shared=(pom.xml common modules/formats cluster-tests/src/test/java/io/ottla/cluster/kit)

tagged_files() {
  git grep --untracked -lF "@Tag(\"$1\")" -- '*/src/test/*.java'
}

# Usage: tagged_classes TAG SUFFIX   prints the value of Maven's `includes`, which selects every class if it is empty
tagged_classes() {
  tagged_files "$1" | sed -nE "s|.*/src/test/java/(.*$2\.java)$|\1|p" | { cat && echo none; } | paste -s -d , -
}

# Prints the commit on which a stage last passed. Fails if the history of this checkout has no such commit.
passed_commit() {
  local commit
  commit=$(awk -v stage="$1" '$1 == stage {print $2}' .ci/passed)
  git merge-base --is-ancestor "$commit" HEAD 2>/dev/null && echo "$commit"
}

# Prints the suites whose paths have changed since they passed: first by the oldest such change, then by the oldest
# record. A new commit therefore cannot displace the first suite, which it could if only the records' age counted.
due_suites() {
  local suite covered paths passed change
  grep -v '^#' .ci/suites | while read -r suite covered; do
    passed=$(passed_commit "$suite") || { echo "0 0 $suite" && continue; }
    read -r -a paths <<<"$covered $(tagged_files "$suite" | xargs)"
    change=$(git rev-list "$passed..HEAD" -- "${shared[@]}" "${paths[@]}" | tail -n 1)
    [ -z "$change" ] || echo "$(git rev-list --count "$change") $(git rev-list --count "$passed") $suite"
  done | sort -s -k 1,1n -k 2,2n | cut -d ' ' -f 3
}

# Prints the current commit, or nothing if the checkout differs from it in more than the records.
clean_commit() {
  [ -n "$(git status --porcelain -- . ':!.ci/passed')" ] || git rev-parse --short=12 HEAD
}

# Usage: record_result STAGE RESULT COMMIT   where COMMIT is the output of clean_commit before the stage
record_result() {
  local value=$3 records
  grep -q "^$1 " .ci/passed || return 0
  if [ -z "$3" ] || [ "$3" != "$(clean_commit)" ]; then
    echo "    not recorded: the checkout has uncommitted changes, or has changed during the run"
    return
  fi
  if [ "$2" != passed ]; then
    # The stage `lint` always runs, and its old record still holds for the unchanged files.
    [ "$1" != lint ] || return 0
    value=none
  fi
  records=$(sed "s/^$1 .*/$1 $value/" .ci/passed)
  echo "$records" >.ci/passed
  echo "    recorded in .ci/passed; commit that file"
}
