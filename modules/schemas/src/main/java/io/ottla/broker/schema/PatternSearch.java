package io.ottla.broker.schema;

import io.ottla.broker.schema.PatternNode.Anchor;
import io.ottla.broker.schema.SchemaPattern.Accept;
import io.ottla.broker.schema.SchemaPattern.AtAnchor;
import io.ottla.broker.schema.SchemaPattern.AtLookaround;
import io.ottla.broker.schema.SchemaPattern.Automaton;
import io.ottla.broker.schema.SchemaPattern.Consume;
import io.ottla.broker.schema.SchemaPattern.Split;
import io.ottla.broker.schema.SchemaPattern.State;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The simulation of a {@link SchemaPattern} on one text. It advances all active states together, so it never
 * backtracks, and it charges only the states that it visits. Each lookaround takes one earlier pass over the text,
 * which records the positions at which the lookaround's body matches. Each instance is used once.
 */
final class PatternSearch {
  private static final int VISITS_PER_STEP = 8;
  private static final int VISITS_BETWEEN_CHARGES = 1_024;
  private static final int STATES_ALLOCATED_PER_STEP = 128;

  private final List<State> states;
  private final String text;
  private final Budget budget;
  private final List<BitSet> lookaroundMatches = new ArrayList<>();
  /** For each state, the last round in which it was reached. A round handles one position of one pass. */
  private final int[] reached;
  /** The states that were reached in this round, in order. It is also the work queue of the round. */
  private int[] active;
  private int[] previous;
  private int activeCount;
  private int round;
  private int visits;

  PatternSearch(List<State> states, String text, Budget budget) {
    budget.spend(1 + states.size() / STATES_ALLOCATED_PER_STEP);
    this.states = states;
    this.text = text;
    this.budget = budget;
    reached = new int[states.size()];
    active = new int[states.size()];
    previous = new int[states.size()];
  }

  /** Returns whether the main automaton matches any part of the text. */
  boolean find(List<Automaton> lookarounds, Automaton main) {
    long bytes = (long) lookarounds.size() * (text.length() / Byte.SIZE);
    budget.allocate(bytes);
    for (Automaton lookaround : lookarounds) {
      budget.spend(1 + text.length() / 1_024);
      BitSet matches = new BitSet(text.length() + 1);
      scan(lookaround, position -> {
        matches.set(position);
        return false;
      });
      lookaroundMatches.add(matches);
    }
    boolean found = scan(main, _ -> true);
    budget.free(bytes);
    budget.spend(visits / VISITS_PER_STEP);
    return found;
  }

  /** Starts the automaton at every position, and returns whether it accepts at a position that ends the pass. */
  private boolean scan(Automaton automaton, IntPredicate endsPass) {
    boolean forward = automaton.forward();
    boolean anchored = states.get(automaton.start()) instanceof AtAnchor(Anchor anchor, _)
        && anchor == (forward ? Anchor.START : Anchor.END);
    int position = forward ? 0 : text.length();
    int end = text.length() - position;
    startRound();
    reach(automaton.start());
    while (activeCount > 0) {
      if (followEmptyTransitions(position) && endsPass.test(position)) {
        return true;
      }
      if (position == end) {
        break;
      }
      int codePoint = forward ? text.codePointAt(position) : text.codePointBefore(position);
      position += (forward ? 1 : -1) * Character.charCount(codePoint);
      consume(codePoint);
      if (!anchored) {
        reach(automaton.start());
      }
    }
    return false;
  }

  /** Reaches all states that follow the active ones without input. Returns whether the automaton accepts. */
  private boolean followEmptyTransitions(int position) {
    boolean accepts = false;
    for (int i = 0; i < activeCount; i++) {
      switch (states.get(active[i])) {
        case Consume _ -> {
          // It waits for the next code point.
        }
        case Split(int first, int second) -> {
          reach(first);
          reach(second);
        }
        case AtAnchor(Anchor anchor, int next) -> reachIf(holds(anchor, position), next);
        case AtLookaround(int index, boolean negated, int next) ->
            reachIf(lookaroundMatches.get(index).get(position) != negated, next);
        case Accept _ -> accepts = true;
      }
    }
    visits += activeCount;
    if (visits >= VISITS_BETWEEN_CHARGES) {
      budget.spend(visits / VISITS_PER_STEP);
      visits %= VISITS_PER_STEP;
    }
    return accepts;
  }

  private void consume(int codePoint) {
    int count = activeCount;
    startRound();
    IdentityHashMap<CodePointSet, Boolean> lookedUp = null;
    for (int i = 0; i < count; i++) {
      if (states.get(previous[i]) instanceof Consume(CodePointSet set, int next)) {
        if (set.lookups(codePoint) == 0) {
          reachIf(set.contains(codePoint), next);
        } else {
          // The copies of a repeated class share one lookup.
          lookedUp = lookedUp == null ? new IdentityHashMap<>(2) : lookedUp;
          reachIf(lookedUp.computeIfAbsent(set, _ -> lookUp(set, codePoint)), next);
        }
      }
    }
  }

  private boolean lookUp(CodePointSet set, int codePoint) {
    budget.spend(set.lookups(codePoint));
    return set.contains(codePoint);
  }

  private void startRound() {
    int[] free = previous;
    previous = active;
    active = free;
    activeCount = 0;
    round++;
  }

  private void reachIf(boolean condition, int state) {
    if (condition) {
      reach(state);
    }
  }

  private void reach(int state) {
    if (reached[state] != round) {
      reached[state] = round;
      active[activeCount++] = state;
    }
  }

  private boolean holds(Anchor anchor, int position) {
    return switch (anchor) {
      case START -> position == 0;
      case END -> position == text.length();
      case WORD_BOUNDARY -> isWord(position - 1) != isWord(position);
      case NO_WORD_BOUNDARY -> isWord(position - 1) == isWord(position);
    };
  }

  private boolean isWord(int index) {
    return index >= 0 && index < text.length() && CodePointSet.WORD.contains(text.charAt(index));
  }
}
