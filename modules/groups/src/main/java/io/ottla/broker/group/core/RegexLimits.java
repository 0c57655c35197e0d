package io.ottla.broker.group.core;

import io.ottla.common.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Admission control for the regular expressions of a group (KIP-848). The coordinator evaluates them under its lock
 * whenever it computes the group's assignment, so their cost is estimated first. The compiled expressions and the
 * matched topics exist only during that computation.
 */
final class RegexLimits {
  /** In the worst case, RE2/J takes one step for each character of an expression and each character of a name. */
  private static final long MAX_STEPS = 50_000_000;
  /** The cost of checking a topic's ACLs and starting a match. */
  private static final int STEPS_PER_TOPIC = 200;
  /** The limit for the matched topics, summed over the members. The assignor needs about 16 bytes for each. */
  private static final long MAX_MATCHES = 500_000;
  /** Members that are already running may exceed the limits by this factor when topics are created. */
  private static final int HEADROOM = 2;

  private RegexLimits() {
  }

  /** Checks the group's expressions, assuming that the member has the given state. */
  static void check(Group group, String memberId, MemberState state, Topics topics) {
    boolean isRunning = Group.sameActiveSubscription(group.memberState(memberId), state);
    if (state.regex().isEmpty() || (isRunning && topics.equals(group.regexesCheckedFor()))) {
      return;
    }
    List<MemberState> members = new ArrayList<>(List.of(state));
    group.members().forEach((id, member) -> {
      if (!id.equals(memberId) && !member.state().regex().isEmpty()) {
        members.add(member.state());
      }
    });
    check(members, topics, isRunning ? HEADROOM : 1);
    if (isRunning) {
      group.setRegexesCheckedFor(topics);
    }
  }

  private static void check(List<MemberState> members, Topics topics, int factor) {
    long names = 0;
    long characters = 0;
    for (String name : topics.allNames()) {
      names++;
      characters += name.length();
    }
    Map<List<Object>, List<MemberState>> alike = members.stream()
        .collect(Collectors.groupingBy(MemberState::selection));
    long steps = 0;
    for (List<MemberState> same : alike.values()) {
      steps += TopicRegex.expandedSize(same.getFirst().regex()) * characters + STEPS_PER_TOPIC * names;
    }
    if (steps > factor * MAX_STEPS) {
      throw ErrorCode.INVALID_REGULAR_EXPRESSION.exception("Matching the group's regular expressions against all "
          + "topics can take " + steps + " steps, and the limit is " + factor * MAX_STEPS
          + ". Use shorter expressions, the same expression in all members, or topic names.");
    }
    if (members.size() * names <= factor * MAX_MATCHES) {
      return;
    }
    long matches = alike.values().stream()
        .mapToLong(same -> (long) same.size() * Group.subscribed(same.getFirst(), topics).size()).sum();
    if (matches > factor * MAX_MATCHES) {
      throw ErrorCode.INVALID_REGULAR_EXPRESSION.exception("The group's regular expressions match " + matches
          + " topics, summed over its members, and the limit is " + factor * MAX_MATCHES
          + ". Match fewer topics, or use several groups.");
    }
  }
}
