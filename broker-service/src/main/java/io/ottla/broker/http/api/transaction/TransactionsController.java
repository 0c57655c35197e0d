package io.ottla.broker.http.api.transaction;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.RecordShapes.Required;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.transaction.AuthorizedTransactions;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lists, describes and aborts transactions. */
@RestController
@RequestMapping(path = "/transactions", produces = MediaTypes.JSON)
@Tag(name = "Transactions")
public final class TransactionsController {
  private static final int DEFAULT_LIMIT = 1_000;
  private static final int MAX_LIMIT = 10_000;
  private static final String EXAMPLE = "'transactional_id':'billing-1','state':'Ongoing','producer_id':2001,"
      + "'producer_epoch':4,'timeout_ms':60000,'start_timestamp':1797716114929,'age_ms':1250";
  private static final String START = "When the open transaction started, or null if none is open.";
  private static final String STATE = "Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit or CompleteAbort.";

  private final TransactionFacade transactionFacade;
  private final BrokerView view;

  public TransactionsController(TransactionFacade transactionFacade, BrokerView view) {
    this.transactionFacade = transactionFacade;
    this.view = view;
  }

  @Required({"transactional_id", "state", "producer_id", "producer_epoch", "timeout_ms", "start_timestamp", "age_ms"})
  record TransactionSummary(String transactionalId, @Schema(description = STATE) String state, long producerId,
      int producerEpoch, int timeoutMs, @Schema(description = START) @Nullable Long startTimestamp,
      @Nullable Long ageMs) {
    static TransactionSummary of(TransactionDescription one, long nowMs) {
      boolean open = one.state().isOpen();
      return new TransactionSummary(one.id(), one.state().label(), one.producer().id(), one.producer().epoch(),
          one.timeoutMs(), open ? one.startMs() : null, open ? Math.max(0, nowMs - one.startMs()) : null);
    }
  }

  @ApiDoc(example = "{'transactions':[{" + EXAMPLE + "}],'total':1}")
  @Required({"transactions", "total"})
  record TransactionList(List<TransactionSummary> transactions,
      @Schema(description = "The number of matching IDs, regardless of `limit`.") int total) {}

  @Required({"topic", "partition"})
  record TransactionPartition(String topic, int partition) {}

  @ApiDoc(example = "{" + EXAMPLE + ",'partitions':[{'topic':'orders','partition':0}],'groups':['billing']}")
  @Required({"transactional_id", "state", "producer_id", "producer_epoch", "timeout_ms", "start_timestamp", "age_ms",
      "partitions", "groups"})
  record TransactionDetails(String transactionalId, @Schema(description = STATE) String state, long producerId,
      int producerEpoch, int timeoutMs, @Schema(description = START) @Nullable Long startTimestamp,
      @Nullable Long ageMs, List<TransactionPartition> partitions, List<String> groups) {}

  @ApiDoc(example = "{'aborted':true}")
  @Required("aborted")
  record AbortResult(@Schema(description = "False if no transaction was ongoing.") boolean aborted) {}

  @Operation(operationId = "listTransactions", summary = "List the open transactions",
      description = "The oldest transaction comes first. The list omits the IDs that the client may not describe.")
  @Parameter(name = "all", in = ParameterIn.QUERY, schema = @Schema(type = "boolean", defaultValue = "false"),
      description = "Whether to add the transactional IDs of Kafka clients that have no open transaction.")
  @Parameter(name = "limit", in = ParameterIn.QUERY, description = "The maximum number of IDs.",
      schema = @Schema(type = "integer", minimum = "1", maximum = "" + MAX_LIMIT, defaultValue = "" + DEFAULT_LIMIT))
  @GetMapping
  TransactionList list(RequestContext context, HttpServletRequest request) {
    boolean all = QueryParameters.flag(request, "all", false);
    int limit = QueryParameters.number(request, "limit", DEFAULT_LIMIT, 1, MAX_LIMIT);
    List<TransactionDescription> found = transactionFacade.forClient(context).list(!all);
    long nowMs = view.recordTimeMs();
    return new TransactionList(found.stream()
        .sorted(Comparator.comparingLong(one -> one.state().isOpen() ? one.startMs() : Long.MAX_VALUE)).limit(limit)
        .map(one -> TransactionSummary.of(one, nowMs)).toList(), found.size());
  }

  @Operation(operationId = "describeTransaction", summary = "Describe a transactional ID",
      description = "`partitions` and `groups` are those of the open transaction that the client may describe.")
  @ApiDoc(errors = ErrorResponse.NO_TRANSACTIONAL_ID)
  @GetMapping("/{transaction}")
  TransactionDetails describe(RequestContext context, @PathVariable String transaction) {
    AuthorizedTransactions.Details found = transactionFacade.forClient(context).describe(transaction);
    TransactionSummary one = TransactionSummary.of(found.transaction(), view.recordTimeMs());
    List<TransactionPartition> partitions = new ArrayList<>();
    found.partitions()
        .forEach(
            (topic, numbers) -> numbers.forEach(number -> partitions.add(new TransactionPartition(topic, number))));
    return new TransactionDetails(one.transactionalId(), one.state(), one.producerId(), one.producerEpoch(),
        one.timeoutMs(), one.startTimestamp(), one.ageMs(), partitions, found.groups());
  }

  @Operation(operationId = "abortTransaction", summary = "Abort an ongoing transaction",
      description = "Discards the transaction's records and offsets, as a timeout does. The producer's commit fails. "
          + "A transaction whose commit is already decided cannot be aborted.")
  @ApiDoc(errors = ErrorResponse.NO_TRANSACTIONAL_ID)
  @PostMapping("/{transaction}/abort")
  AbortResult abort(RequestContext context, @PathVariable String transaction) {
    return new AbortResult(transactionFacade.forClient(context).abort(transaction));
  }
}
