package io.ottla.broker.http.api.options;

import io.ottla.broker.http.api.ChangesState;
import io.swagger.v3.oas.annotations.Operation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;

/**
 * Decides which routes reject an option that they do not apply, because it may be a safeguard such as {@code dry_run}.
 * Every route that changes something is strict unless it is listed here.
 */
final class Strictness {
  /** The ids of the operations that produce or consume, and of those that use POST without changing anything. */
  private static final Set<String> LENIENT = Set.of("""
      produce produceToPartition produceBody produceBodyToPartition produceRecords produceBatch writeAtomically
      createConsumer deleteConsumer subscribe unsubscribe assignPartitions poll tailGroup commitOffsets
      commitGroupOffsets seek seekToBeginning seekToEnd seekToCommitted
      receive extend release ack reject
      lookUpSchema checkSchema checkSchemaWithVersion""".split("\\s+"));

  /** The ids of the operations that return records, or that choose the records of a consumer. */
  private static final Set<String> RETURNING_RECORDS = Set.of("""
      readRecords readTopicRecords readRecord tailPartition tailTopic tailGroup searchRecords
      subscribe assignPartitions poll receive listQueueRecords listSubscriptionRecords""".split("\\s+"));
  private static final Set<String> SELECTORS =
      Set.of("filter", "filters", "q", "text", "key", "keys", "partition", "partitions");

  private Strictness() {
  }

  static boolean appliesTo(Method handler) {
    RequestMapping mapping = AnnotatedElementUtils.findMergedAnnotation(handler, RequestMapping.class);
    boolean reads = mapping != null && List.of(mapping.method()).equals(List.of(RequestMethod.GET))
        && !handler.isAnnotationPresent(ChangesState.class);
    Operation operation = AnnotatedElementUtils.findMergedAnnotation(handler, Operation.class);
    return !reads && (operation == null || !LENIENT.contains(operation.operationId()));
  }

  /** Returns the options that even a lenient route must not ignore, because it would return other records. */
  static Set<String> selectorsOf(Method handler) {
    Operation operation = AnnotatedElementUtils.findMergedAnnotation(handler, Operation.class);
    return operation != null && RETURNING_RECORDS.contains(operation.operationId()) ? SELECTORS : Set.of();
  }
}
