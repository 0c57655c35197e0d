package io.ottla.cluster.kit;

import java.util.Comparator;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.Tag;

/** Runs the classes that use a {@link Fixture} last, so that idle fixtures take no CPU time from the other tests. */
public final class FixturesLast implements ClassOrderer {
  @Override
  public void orderClasses(ClassOrdererContext context) {
    context.getClassDescriptors().sort(Comparator.comparing(FixturesLast::usesFixture));
  }

  private static boolean usesFixture(ClassDescriptor type) {
    return type.findRepeatableAnnotations(Tag.class).stream().anyMatch(tag -> tag.value().equals(Fixture.TAG));
  }
}
