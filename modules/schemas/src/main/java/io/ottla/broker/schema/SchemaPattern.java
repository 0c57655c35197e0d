package io.ottla.broker.schema;

import com.networknt.schema.regex.RegularExpression;
import io.ottla.broker.schema.PatternNode.Anchor;
import io.ottla.broker.schema.PatternNode.Characters;
import io.ottla.broker.schema.PatternNode.Choice;
import io.ottla.broker.schema.PatternNode.Lookaround;
import io.ottla.broker.schema.PatternNode.Repetition;
import io.ottla.broker.schema.PatternNode.Sequence;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * A regular expression as a nondeterministic finite automaton (Thompson's construction), which {@link PatternSearch}
 * runs in linear time. The body of each lookaround is a further automaton in the same list of states. Thread-safe.
 */
final class SchemaPattern implements RegularExpression {
  private static final int ACCEPT = 0;

  /** A state. It refers to other states by their indexes. */
  sealed interface State {}

  record Accept() implements State {}

  record Consume(CodePointSet set, int next) implements State {}

  record Split(int first, int second) implements State {}

  record AtAnchor(Anchor anchor, int next) implements State {}

  record AtLookaround(int index, boolean negated, int next) implements State {}

  /** The automaton of a lookahead reads the text backwards, so that it accepts where a match of its body starts. */
  record Automaton(int start, boolean forward) {}

  private final List<State> states = new ArrayList<>(List.of(new Accept()));
  /** Each automaton depends only on earlier ones. */
  private final List<Automaton> lookarounds = new ArrayList<>();
  /** The copies of a repeated lookaround share one automaton. */
  private final IdentityHashMap<Lookaround, Integer> indexes = new IdentityHashMap<>(0);
  private final Automaton main;

  SchemaPattern(PatternNode tree) {
    main = automaton(tree, true);
  }

  @Override
  public boolean matches(String value) {
    return matches(value, Evaluation.current().budget());
  }

  boolean matches(String value, Budget budget) {
    return new PatternSearch(states, value, budget).find(lookarounds, main);
  }

  private Automaton automaton(PatternNode node, boolean forward) {
    return new Automaton(compile(node, ACCEPT, forward), forward);
  }

  /** Adds the states that match a node and then continue at {@code next}. Returns the first of them. */
  private int compile(PatternNode node, int next, boolean forward) {
    return switch (node) {
      case Characters(CodePointSet set) -> add(new Consume(set, next));
      case Anchor anchor -> add(new AtAnchor(anchor, next));
      case Lookaround lookaround -> add(new AtLookaround(index(lookaround), lookaround.negated(), next));
      case Repetition repetition -> repeat(repetition, next, forward);
      case Sequence(List<PatternNode> parts) -> {
        int first = next;
        for (PatternNode part : forward ? parts.reversed() : parts) {
          first = compile(part, first, forward);
        }
        yield first;
      }
      case Choice(List<PatternNode> branches) -> {
        int first = compile(branches.getFirst(), next, forward);
        for (PatternNode branch : branches.subList(1, branches.size())) {
          first = add(new Split(first, compile(branch, next, forward)));
        }
        yield first;
      }
    };
  }

  private int repeat(Repetition repetition, int next, boolean forward) {
    int first = next;
    int copies = repetition.least();
    if (repetition.most() == Repetition.UNBOUNDED) {
      int loop = add(new Split(next, next));
      int body = compile(repetition.body(), loop, forward);
      states.set(loop, new Split(body, next));
      first = copies == 0 ? loop : body;
      copies--;
    } else {
      for (int i = repetition.least(); i < repetition.most(); i++) {
        first = add(new Split(compile(repetition.body(), first, forward), next));
      }
    }
    for (int i = 0; i < copies; i++) {
      first = compile(repetition.body(), first, forward);
    }
    return first;
  }

  private int index(Lookaround lookaround) {
    Integer index = indexes.get(lookaround);
    if (index == null) {
      Automaton body = automaton(lookaround.body(), !lookaround.ahead());
      index = lookarounds.size();
      lookarounds.add(body);
      indexes.put(lookaround, index);
    }
    return index;
  }

  private int add(State state) {
    states.add(state);
    return states.size() - 1;
  }
}
