package io.ottla.broker.schema;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The properties that a regular expression can name in {@code \p{…}}. */
final class UnicodeProperties {
  private static final Map<String, IntPredicate> BASIC = new ConcurrentHashMap<>();

  private UnicodeProperties() {
  }

  /** Returns null if the name is unknown. */
  static @Nullable IntPredicate named(String name) {
    IntPredicate basic = basic(name);
    return basic != null ? basic : extended(name);
  }

  /**
   * Returns a category by its short name or a script by its long name. The tables are RE2/J's. The JDK's have another
   * Unicode version, and would change the meaning of stored schemas.
   */
  private static @Nullable IntPredicate basic(String name) {
    try {
      return BASIC.computeIfAbsent(name, _ -> {
        Pattern pattern = Pattern.compile("\\p{" + name + "}");
        return codePoint -> pattern.matches(Character.toString(codePoint));
      });
    } catch (PatternSyntaxException e) {
      return null;
    }
  }

  /** Returns a category by its long name, a binary property, or a script that {@link #basic} does not know. */
  private static @Nullable IntPredicate extended(String name) {
    String category = shortCategory(name);
    return category != null ? basic(category) : switch (name) {
      case "Cased_Letter", "LC" -> category("Lu").or(category("Ll")).or(category("Lt"));
      case "Unassigned", "Cn" -> codePoint -> !Character.isDefined(codePoint);
      case "Assigned" -> Character::isDefined;
      case "ASCII" -> codePoint -> codePoint < 128;
      case "ASCII_Hex_Digit", "AHex" -> codePoint -> codePoint < 128 && Character.digit(codePoint, 16) >= 0;
      case "Alphabetic", "Alpha" -> Character::isAlphabetic;
      case "Lowercase", "Lower" -> Character::isLowerCase;
      case "Uppercase", "Upper" -> Character::isUpperCase;
      case "Ideographic", "Ideo" -> Character::isIdeographic;
      case "White_Space", "space" ->
          codePoint -> Character.isSpaceChar(codePoint) || (codePoint >= '\t' && codePoint <= '\r')
              || codePoint == 0x85;
      case "Emoji" -> Character::isEmoji;
      case "Emoji_Component", "EComp" -> Character::isEmojiComponent;
      case "Emoji_Modifier", "EMod" -> Character::isEmojiModifier;
      case "Emoji_Modifier_Base", "EBase" -> Character::isEmojiModifierBase;
      case "Emoji_Presentation", "EPres" -> Character::isEmojiPresentation;
      case "Extended_Pictographic", "ExtPict" -> Character::isExtendedPictographic;
      case "Regional_Indicator", "RI" -> codePoint -> codePoint >= 0x1f1e6 && codePoint <= 0x1f1ff;
      default -> script(name);
    };
  }

  private static IntPredicate category(String name) {
    return Objects.requireNonNull(basic(name));
  }

  private static @Nullable IntPredicate script(String name) {
    try {
      Character.UnicodeScript script = Character.UnicodeScript.forName(name);
      return codePoint -> Character.UnicodeScript.of(codePoint) == script;
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private static @Nullable String shortCategory(String name) {
    return switch (name) {
      case "Letter" -> "L";
      case "Uppercase_Letter" -> "Lu";
      case "Lowercase_Letter" -> "Ll";
      case "Titlecase_Letter" -> "Lt";
      case "Modifier_Letter" -> "Lm";
      case "Other_Letter" -> "Lo";
      case "Mark", "Combining_Mark" -> "M";
      case "Nonspacing_Mark" -> "Mn";
      case "Spacing_Mark" -> "Mc";
      case "Enclosing_Mark" -> "Me";
      case "Number" -> "N";
      case "Decimal_Number", "digit" -> "Nd";
      case "Letter_Number" -> "Nl";
      case "Other_Number" -> "No";
      case "Punctuation", "punct" -> "P";
      case "Connector_Punctuation" -> "Pc";
      case "Dash_Punctuation" -> "Pd";
      case "Open_Punctuation" -> "Ps";
      case "Close_Punctuation" -> "Pe";
      case "Initial_Punctuation" -> "Pi";
      case "Final_Punctuation" -> "Pf";
      case "Other_Punctuation" -> "Po";
      case "Symbol" -> "S";
      case "Math_Symbol" -> "Sm";
      case "Currency_Symbol" -> "Sc";
      case "Modifier_Symbol" -> "Sk";
      case "Other_Symbol" -> "So";
      case "Separator" -> "Z";
      case "Space_Separator" -> "Zs";
      case "Line_Separator" -> "Zl";
      case "Paragraph_Separator" -> "Zp";
      case "Other" -> "C";
      case "Control", "cntrl" -> "Cc";
      case "Format" -> "Cf";
      case "Surrogate" -> "Cs";
      case "Private_Use" -> "Co";
      default -> null;
    };
  }
}
