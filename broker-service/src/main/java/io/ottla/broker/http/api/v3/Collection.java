package io.ottla.broker.http.api.v3;

import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A list of v3 resources. Its {@code kind} is the kind of the elements followed by {@code List}. */
public record Collection<T>(String kind, ListMetadata metadata, List<T> data) {

  /** @param self the absolute URL of the collection */
  public record ListMetadata(String self,
      @Schema(description = "Always null, because collections are not paginated.") @Nullable String next) {}

  public static <T> Collection<T> of(String kind, String self, List<T> data) {
    return new Collection<>(kind, new ListMetadata(self, null), data);
  }
}
