package io.nyala.server.ingest;

import io.nyala.server.batch.BatchFileMerger.CommittedBatch;
import io.nyala.server.batch.CommitListener;
import io.nyala.server.ingest.BatchTarget.BatchInsert;
import io.nyala.server.ingest.rows.BatchBody;
import io.nyala.server.ingest.rows.BatchRefusal;
import io.nyala.server.ingest.rows.PostedRowValidator;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.OperationState;
import io.nyala.server.operation.StatementRequest;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.session.Session;
import io.nyala.server.statement.SessionSetting;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.WrittenFile;
import io.nyala.storage.load.UploadDirectories;
import io.nyala.storage.load.UploadDirectory;
import io.nyala.storage.load.UploadSlots;
import io.nyala.storage.marks.WriteMarks;
import io.nyala.storage.table.TableFormats;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Writes the batches of rows that clients post over HTTP. Each batch is written completely or not
 * at all, in these steps:
 *
 * <ol>
 *   <li>The user is authorized before the body is read.
 *   <li>The rows are checked, and stored in a private directory.
 *   <li>An INSERT that runs as the user copies the rows into the table. It commits the batch's
 *       idempotency key with the rows, so that a retry of the request can be recognized. The INSERT
 *       is treated like any other statement: it is audited, appears in the list of queries, and can
 *       be killed.
 * </ol>
 *
 * <p>Thread-safe; blocks until the batch is committed.
 */
public final class RowIngest {
  /**
   * The maximum number of attempts to write a batch with an idempotency key. A table remembers only
   * a limited number of keys, so a batch may have to evict old keys. An attempt fails if a
   * concurrent batch commits the same key, or evicts the same old keys.
   */
  private static final int MAX_ATTEMPTS = 5;

  /**
   * The suffix of a batch's query id. The suffix becomes part of the file names, so the merge of
   * small files can recognize the files of posted batches.
   */
  private static final String QUERY_ID_SUFFIX = "-post";

  private static final int MAX_TABLES_WITH_BATCH_COUNT = 100_000;

  private static final Map<String, String> INSERT_SETTINGS =
      Map.of(SessionSetting.DYNAMIC_PARTITION_MODE.key(), "nonstrict");

  private final IngestConfig config;
  private final QueryDriver driver;
  private final OperationService operations;
  private final UploadDirectories uploads;
  private final TableFormats formats;
  private final Clock clock;
  private final UploadSlots uploadSlots;

  /** Counts the batches that this coordinator has written to each table. */
  private final Map<TableName, Long> batchCounts = new ConcurrentHashMap<>();

  private volatile Runnable admissionCheck = () -> {};

  public RowIngest(
      IngestConfig config,
      QueryDriver driver,
      OperationService operations,
      TableFormats formats,
      UploadDirectories uploads,
      Clock clock) {
    this.config = config;
    this.driver = driver;
    this.operations = operations;
    this.uploads = uploads;
    this.formats = formats;
    this.clock = clock;
    this.uploadSlots =
        uploads.newSlots(
            new UploadSlots.Limit(config.maxBatches(), IngestConfig.MAX_BATCHES.name()),
            new UploadSlots.Limit(
                config.maxBatchesPerUser(), IngestConfig.MAX_BATCHES_PER_USER.name()));
  }

  /**
   * Sets a check that runs before the rows of each batch are read. The check throws an exception to
   * reject the batch.
   */
  public void setAdmissionCheck(Runnable check) {
    admissionCheck = check;
  }

  public int runningBatchCount() {
    return uploadSlots.runningUploads();
  }

  public IngestConfig config() {
    return config;
  }

  /**
   * Confirms that the rows of a batch are in the table.
   *
   * @param isDuplicate whether an earlier request has already written the rows
   */
  public record Receipt(long rows, boolean isDuplicate) {}

  /**
   * Writes a batch, unless its key shows that it was written before.
   *
   * @throws BatchRefusal if the request is invalid
   * @throws NyalaException the errors of an INSERT; QUEUE_FULL if too many batches are running
   */
  public Receipt write(PostedBatch batch) {
    Runnable releaseSlot = uploadSlots.acquire(batch.user(), batch.table().database());
    try (BatchBody body =
        new BatchBody(
            batch.body(),
            batch.compression(),
            batch.format(),
            config.maxBytes(),
            config.readTimeout())) {
      admissionCheck.run();
      Session session = Session.withoutClient(batch.user(), batch.table().database(), clock);
      session.settings().startWith(driver.siteDefaults().answerSettings());
      return write(batch, body, session);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      releaseSlot.run();
    }
  }

  private Receipt write(PostedBatch batch, BatchBody body, Session session) throws IOException {
    TargetAndKeys state = loadTargetAndKeys(batch, session);
    Optional<IdempotencyKeys.Entry> earlier = batch.key().flatMap(state.keys()::find);
    if (earlier.isPresent()) {
      return answerRepeatedKey(
          earlier.get(), IdempotencyKeys.encodeDigest(body.readToEndAndDigest()));
    }
    BatchTarget target = state.target();
    try (UploadDirectory directory =
        uploads.beginWithoutLimits(batch.user().user(), target.table())) {
      directory.beginFile("rows.json");
      PostedRowValidator rows =
          new PostedRowValidator(
              target.table(),
              target.rules(),
              batch.format(),
              session.settings().zone(),
              directory.asStream());
      rows.read(body);
      directory.endFile();
      if (rows.rowCount() == 0) {
        return new Receipt(0, false);
      }
      BatchInsert insert = target.buildInsert(rows, directory.files().get(0).path());
      if (!batch.isKeyed()) {
        runInsert(insert, session, WriteMarks.NONE);
        return new Receipt(rows.rowCount(), false);
      }
      String digest = IdempotencyKeys.encodeDigest(body.readToEndAndDigest());
      return writeWithIdempotencyKey(
          batch, session, new CheckedBatch(insert, digest, rows.rowCount()), state);
    }
  }

  /** The definition of the target table, and the idempotency keys that the table remembers. */
  private record TargetAndKeys(BatchTarget target, IdempotencyKeys keys) {}

  private record CheckedBatch(BatchInsert insert, String digest, long rows) {}

  private TargetAndKeys loadTargetAndKeys(PostedBatch batch, Session session) {
    return driver.runWithStatementContext(
        session,
        "ingest_" + UUID.randomUUID(),
        statementTextForAuditLog(batch.table()),
        context -> {
          BatchTarget target = BatchTarget.authorize(context, batch.table());
          Map<String, String> marks =
              batch.isKeyed()
                  ? formats
                      .of(target.table())
                      .writes()
                      .readMarks(
                          target.table(), context.hdfsUser(batch.table()), new CancellationToken())
                  : Map.of();
          return new TargetAndKeys(target, new IdempotencyKeys(marks, context.user()));
        });
  }

  private Receipt writeWithIdempotencyKey(
      PostedBatch batch, Session session, CheckedBatch checked, TargetAndKeys firstState) {
    // Without a client's key, use the body's digest. The leading line break keeps such a key
    // distinct from all keys of clients, because an HTTP header cannot contain a line break.
    String key = batch.key().orElse("\n" + checked.digest());
    IdempotencyKeys keys = firstState.keys();
    for (int attempt = 1; ; attempt++) {
      Optional<IdempotencyKeys.Entry> earlier = keys.find(key);
      if (earlier.isPresent()) {
        return answerRepeatedKey(earlier.get(), checked.digest());
      }
      try {
        runInsert(
            checked.insert(),
            session,
            keys.changesToAddKey(key, checked.digest(), checked.rows(), config.keysPerUser()));
        return new Receipt(checked.rows(), false);
      } catch (NyalaException e) {
        if (e.code() != ErrorCode.MARK_CONFLICT || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
      keys = loadTargetAndKeys(batch, session).keys();
    }
  }

  /**
   * Answers a request whose idempotency key was used before. Confirms the earlier write if the body
   * is the same, and throws if the body differs.
   */
  private static Receipt answerRepeatedKey(IdempotencyKeys.Entry earlier, String digest) {
    if (!earlier.bodyDigest().equals(digest)) {
      throw new BatchRefusal(
          HttpStatus.UNPROCESSABLE_ENTITY_422,
          "The Idempotency-Key was used for a batch with a different body or format. Use a"
              + " separate key for each batch");
    }
    return new Receipt(earlier.rows(), true);
  }

  private void runInsert(BatchInsert insert, Session session, WriteMarks marks) {
    AtomicReference<List<WrittenFile>> written = new AtomicReference<>(List.of());
    Operation operation =
        operations.execute(
            session,
            new StatementRequest(insert.sql(), INSERT_SETTINGS, false, Duration.ZERO, 0),
            (statementSession, queryId, substitutedText, listener) ->
                driver.compile(
                    new BatchSession(statementSession, insert.inputs()),
                    queryId + QUERY_ID_SUFFIX,
                    insert.sql(),
                    new CommitListener(listener, written::set),
                    marks));
    boolean isFinished = operation.state() == OperationState.FINISHED;
    operations.close(operation);
    if (!isFinished) {
      throw new NyalaException(
          ErrorCode.SHUTTING_DOWN, "The server stopped during the write. Send the batch again");
    }
    mergeFiles(session, operation.queryId(), insert.table().name(), written.get());
  }

  private void mergeFiles(
      Session session, String queryId, TableName table, List<WrittenFile> written) {
    if (batchCounts.size() > MAX_TABLES_WITH_BATCH_COUNT) {
      // Clear the map, so that dropped tables do not accumulate. For tables that still exist, this
      // only delays the next merge.
      batchCounts.clear();
    }
    CommittedBatch batch =
        new CommittedBatch(
            queryId + QUERY_ID_SUFFIX,
            statementTextForAuditLog(table),
            QUERY_ID_SUFFIX,
            table,
            batchCounts.merge(table, 1L, Long::sum),
            written);
    driver.batchFileMerger().mergeUnlessPoolIsFull(session, batch);
  }

  private static String statementTextForAuditLog(TableName table) {
    return "POST /ingest/" + table.database() + "/" + table.table();
  }
}
