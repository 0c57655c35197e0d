package io.ottla.broker.schema;

import java.util.List;

/** The syntax tree of a regular expression. It has no capturing groups, because only the fact of a match counts. */
sealed interface PatternNode {
  /** Matches one code point. */
  record Characters(CodePointSet set) implements PatternNode {}

  record Sequence(List<PatternNode> parts) implements PatternNode {}

  record Choice(List<PatternNode> branches) implements PatternNode {}

  record Repetition(PatternNode body, int least, int most) implements PatternNode {
    static final int UNBOUNDED = Integer.MAX_VALUE;
  }

  record Lookaround(PatternNode body, boolean ahead, boolean negated) implements PatternNode {}

  enum Anchor implements PatternNode {
    START,
    END,
    WORD_BOUNDARY,
    NO_WORD_BOUNDARY
  }
}
