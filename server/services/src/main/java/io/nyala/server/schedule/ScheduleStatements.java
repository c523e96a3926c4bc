package io.nyala.server.schedule;

import static io.nyala.server.statement.StatementSection.SCHEDULES;
import static io.nyala.spi.security.AccessAction.ALL;
import static io.nyala.spi.security.AccessAction.ALTER;
import static io.nyala.spi.security.AccessAction.SELECT;
import static io.nyala.spi.security.AccessAction.SERVICEADMIN;

import io.nyala.planner.parser.ScheduleStatement.AlterSchedule;
import io.nyala.planner.parser.ScheduleStatement.CreateSchedule;
import io.nyala.planner.parser.ScheduleStatement.DropSchedule;
import io.nyala.planner.parser.ScheduleStatement.ExecuteNow;
import io.nyala.planner.parser.ScheduleStatement.ScheduleChange;
import io.nyala.planner.parser.ScheduleStatement.ScheduledText;
import io.nyala.planner.parser.ScheduleStatement.SetCron;
import io.nyala.planner.parser.ScheduleStatement.SetEnabled;
import io.nyala.planner.parser.ScheduleStatement.SetExecutedAs;
import io.nyala.security.audit.AuditLog;
import io.nyala.security.audit.AuditRecord;
import io.nyala.security.identity.SafeNames;
import io.nyala.server.ddl.task.CatalogStatementFactory;
import io.nyala.server.schedule.ScheduleDefinition.Source;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.SessionSetting;
import io.nyala.server.statement.SessionSettings;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementRegistry;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.ServiceObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.UserIdentity;
import io.nyala.storage.metastore.model.HiveProperty;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Compiles CREATE, ALTER and DROP SCHEDULED QUERY. The rules are:
 *
 * <ul>
 *   <li>A user may create, alter and drop the scheduled queries that run under that user's name.
 *   <li>Users with the privilege SERVICEADMIN may also alter and drop the queries of other users,
 *       but cannot change their text.
 *   <li>To name another user in EXECUTED AS, a user needs both SERVICEADMIN and the privilege ALL
 *       on every table. SERVICEADMIN alone is meant for operators, and must not give access to the
 *       data of every user.
 * </ul>
 */
public final class ScheduleStatements {
  /**
   * The maximum length of a statement's text and settings together. This limit keeps the stored
   * definition below ZooKeeper's limit of 1 MB.
   */
  private static final int MAX_SOURCE_CHARACTERS = 200_000;

  private final Schedules schedules;
  private final AuditLog audit;
  private final StatementRegistry statementRegistry;

  private ScheduleStatements(
      Schedules schedules, AuditLog audit, StatementRegistry statementRegistry) {
    this.schedules = schedules;
    this.audit = audit;
    this.statementRegistry = statementRegistry;
  }

  /**
   * Registers the handlers of CREATE, ALTER and DROP SCHEDULED QUERY. None of these statements uses
   * HDFS.
   */
  public static void addTo(StatementRegistry table, Schedules schedules, AuditLog audit) {
    ScheduleStatements handlers = new ScheduleStatements(schedules, audit, table);
    StatementRegistry.Section section = table.section(SCHEDULES);
    section
        .on(
            CreateSchedule.class,
            "CREATE SCHEDULED QUERY",
            "create scheduled query s every 10 minutes as alter materialized view mv rebuild")
        .form(
            "CREATE SCHEDULED QUERY … EXECUTED AS",
            "create scheduled query s cron '0 0 * * * ? *' executed as 'etl' as alter materialized view mv rebuild")
        .allowUnderImpersonation()
        .handlerRequires(SERVICEADMIN, ServiceObject.class)
        .handlerRequires(ALL, TableObject.class)
        // compiling the scheduled statement checks that statement's rights, such as these
        .handlerRequires(ALTER, TableObject.class)
        .handlerRequires(SELECT, ColumnObject.class)
        .handleInScope(handlers::compileCreate);
    section
        .on(AlterSchedule.class, "ALTER SCHEDULED QUERY", "alter scheduled query s disable")
        .allowUnderImpersonation()
        .handlerRequires(SERVICEADMIN, ServiceObject.class)
        .handlerRequires(ALL, TableObject.class)
        .handleInScope(handlers::compileAlter);
    section
        .on(DropSchedule.class, "DROP SCHEDULED QUERY", "drop scheduled query s")
        .allowUnderImpersonation()
        .handlerRequires(SERVICEADMIN, ServiceObject.class)
        .handle((context, drop) ->
            CatalogStatementFactory.action(() -> handlers.drop(context, drop.name())));
  }

  private CompiledStatement compileCreate(StatementScope scope, CreateSchedule create) {
    StatementContext context = scope.context();
    requireValidName(ScheduleNames.isShortName(create.name()));
    CronCheck.requireStorableNextRunTime(create.cron(), schedules.clock().instant());
    String user = create.executedAs().orElse(context.user());
    rejectTokenLogin(context);
    if (!user.equals(context.user())) {
      authorizeExecutedAs(context, user);
    }
    Source source = validatedSource(scope, create.body(), user);
    String name = newName(context, create.name());
    return CatalogStatementFactory.action(() -> {
      long id = schedules.newId(name, user);
      audit(context, "create", name, user);
      schedules.create(
          new ScheduleDefinition(id, name, create.cron(), create.enabled(), user, source));
    });
  }

  private CompiledStatement compileAlter(StatementScope scope, AlterSchedule alter) {
    StatementContext context = scope.context();
    ScheduleChange change = alter.change();
    requireValidName(ScheduleNames.isFullName(alter.name()));
    if (!change.equals(new SetEnabled(false))) {
      rejectTokenLogin(context);
    }
    if (change instanceof SetCron set) {
      CronCheck.requireStorableNextRunTime(set.cron(), schedules.clock().instant());
    } else if (change instanceof SetExecutedAs set) {
      authorizeExecutedAs(context, set.user());
    }
    Optional<Source> source =
        change instanceof ScheduledText text
            ? Optional.of(validatedSource(scope, text, context.user()))
            : Optional.empty();
    // The owner is checked when the statement runs, so that the check and the change use the same
    // version of the definition.
    return CatalogStatementFactory.action(() -> {
      ScheduleDefinition current =
          findAndAuthorize(context, alter.name()).orElseThrow(() -> notFoundError(alter.name()));
      ScheduleDefinition changed =
          source.isPresent()
              ? withSource(context, current, source.get())
              : withChange(current, change);
      if (!changed.user().equals(current.user())) {
        schedules.requireRoomAtUser(changed.name(), changed.user(), schedules.allDefinitions());
      }
      Optional<Instant> nextRun = nextRun(current, change);
      audit(context, "alter", current.name(), changed.user());
      if (change.equals(new SetEnabled(true))) {
        schedules.history().forgetCommitsOfEndedRuns(current.name());
      }
      if (nextRun.isPresent()) {
        schedules.replace(changed, nextRun);
      } else {
        schedules.replaceKeepingDueRun(changed);
      }
    });
  }

  private static ScheduleDefinition withSource(
      StatementContext context, ScheduleDefinition current, Source source) {
    if (!current.user().equals(context.user())) {
      throw HiveErrors.accessDenied(
          context.user(),
          "may not change the statement of scheduled query ["
              + current.shortName()
              + "], because it runs as another user. Drop it, and create it again with EXECUTED"
              + " AS");
    }
    return current.withSource(source);
  }

  private static ScheduleDefinition withChange(ScheduleDefinition current, ScheduleChange change) {
    if (change instanceof SetCron set) {
      return current.withCron(set.cron());
    }
    if (change instanceof SetExecutedAs set) {
      return current.withUser(set.user());
    }
    return change instanceof SetEnabled set ? current.withEnabled(set.enabled()) : current;
  }

  /** Returns the time of the next run; empty if the metastore is to compute it. */
  private Optional<Instant> nextRun(ScheduleDefinition current, ScheduleChange change) {
    if (!(change instanceof ExecuteNow)) {
      return Optional.empty();
    }
    if (!current.enabled()) {
      throw HiveErrors.ddlTaskError(
          ErrorCode.DDL_FAILED,
          "Scheduled query "
              + current.shortName()
              + " is disabled and cannot run. ENABLE it first");
    }
    // Use a time one second in the past, in case the clock of the metastore is a little behind.
    return Optional.of(schedules.clock().instant().minusSeconds(1));
  }

  private void drop(StatementContext context, String name) {
    requireValidName(ScheduleNames.isFullName(name));
    // An administrator can also drop a query that the metastore cannot read any more.
    Optional<ScheduleDefinition> definition = findAndAuthorize(context, name);
    String fullName = definition.map(ScheduleDefinition::name).orElse(name);
    audit(context, "drop", fullName, definition.map(ScheduleDefinition::user).orElse("nobody"));
    if (!schedules.drop(fullName)) {
      throw notFoundError(name);
    }
  }

  /**
   * Returns a scheduled query after checking that the user may manage it. If the query does not
   * exist, administrators get an empty result. Other users get the same error for a missing query
   * and for the query of somebody else. An own query goes before the queries of others.
   */
  private Optional<ScheduleDefinition> findAndAuthorize(StatementContext context, String name) {
    List<ScheduleDefinition> named = findAllNamed(context, name);
    List<ScheduleDefinition> own = named.stream().filter(each -> isOwn(context, each)).toList();
    if (own.isEmpty()) {
      try {
        context.require(SERVICEADMIN, new ServiceObject());
      } catch (NyalaException e) {
        throw e.code() != ErrorCode.ACCESS_DENIED
            ? e
            : HiveErrors.accessDenied(
                context.user(),
                "has no scheduled query ["
                    + name
                    + "]. Check the name in information_schema.scheduled_queries",
                e);
      }
    }
    return choose(own.isEmpty() ? named : own, name);
  }

  private static boolean isOwn(StatementContext context, ScheduleDefinition query) {
    return query.user().equals(context.user());
  }

  /** Includes the unconfirmed queries that only the metastore has, if the user owns no other. */
  private List<ScheduleDefinition> findAllNamed(StatementContext context, String name) {
    List<ScheduleDefinition> named = new ArrayList<>(schedules.findAllNamed(name));
    for (String fullName : List.of(newName(context, name), name)) {
      if (named.stream().noneMatch(each -> isOwn(context, each) || each.name().equals(fullName))) {
        schedules.findInMetastore(fullName).ifPresent(named::add);
      }
    }
    return named;
  }

  private String newName(StatementContext context, String shortName) {
    return schedules.newName(
        context.access().identity(), context.session().currentDatabase(), shortName);
  }

  /** Returns the query that has a name as its full name, or else the only query. */
  private static Optional<ScheduleDefinition> choose(List<ScheduleDefinition> named, String name) {
    Optional<ScheduleDefinition> exact =
        named.stream().filter(each -> each.name().equals(name)).findFirst();
    if (exact.isEmpty() && named.size() > 1) {
      throw HiveErrors.ddlTaskError(
          ErrorCode.DDL_FAILED,
          "Several scheduled queries have the name "
              + name
              + ". Use one of these names: "
              + named.stream()
                  .map(each -> "`" + each.name() + "`")
                  .collect(Collectors.joining(", ")));
    }
    return exact.or(() -> named.stream().findFirst());
  }

  private static void authorizeExecutedAs(StatementContext context, String user) {
    context.require(SERVICEADMIN, new ServiceObject());
    context.require(ALL, new TableObject("*", "*"));
    if (!SafeNames.isSafeUser(user)) {
      throw HiveErrors.semanticError(
          "The name after EXECUTED AS is not a valid user name. Give the short name of a user");
    }
  }

  /** Refuses a login with a token, because a scheduled query would outlive the token. */
  private static void rejectTokenLogin(StatementContext context) {
    if (context.access().identity().loggedInByToken()) {
      throw HiveErrors.accessDenied(
          context.user(),
          "may not create or change a scheduled query after a login with a delegation token or a token of nyala token. Log in with your own credentials");
    }
  }

  /**
   * Returns the text, database and settings that are needed to run a statement later. If the
   * statement will run as its author, this method also compiles the statement, so that errors and
   * missing privileges are reported at once.
   */
  private Source validatedSource(StatementScope scope, ScheduledText body, String user) {
    StatementContext context = scope.context();
    Map<String, String> settings = new TreeMap<>(context.session().settings().explicitSettings());
    // Store only the settings that affect a run. Other keys and variables could hold secrets.
    settings
        .keySet()
        .removeIf(key ->
            !SessionSettings.hasEffect(key) && !HiveProperty.isOrcOrParquetWriterSetting(key));
    // The ports for Impala's clients set this key unasked. Earlier releases would refuse the run.
    settings.remove(SessionSetting.SET_OUTPUT.key());
    if (body.text().length() + settings.toString().length() > MAX_SOURCE_CHARACTERS) {
      throw new NyalaException(
          ErrorCode.STATEMENT_TOO_LARGE,
          "A scheduled statement and its settings can have at most "
              + MAX_SOURCE_CHARACTERS
              + " characters. Move parts of the statement into views");
    }
    if (user.equals(context.user())) {
      CompiledStatement unused = statementRegistry.compile(scope, body.statement());
    }
    return new Source(
        body.text(),
        context.session().currentDatabase(),
        settings,
        context.access().identity().clientAddress(),
        true);
  }

  private static void requireValidName(boolean isValid) {
    if (!isValid) {
      throw HiveErrors.semanticError(
          "The name of the scheduled query is not valid. Use " + ScheduleNames.RULE);
    }
  }

  private static NyalaException notFoundError(String name) {
    return HiveErrors.ddlTaskError(
        ErrorCode.DDL_FAILED,
        "Scheduled query "
            + name
            + " does not exist. Check the name in information_schema.scheduled_queries");
  }

  /**
   * Writes an audit record for a permitted change. Changes to a user's own queries involve no
   * policy check, so the access control does not audit them.
   */
  private void audit(StatementContext context, String action, String name, String owner) {
    AccessContext access = context.access();
    UserIdentity identity = access.identity();
    audit.record(
        new AuditRecord(
            schedules.clock().millis(),
            new AuditRecord.Requester(
                identity.user(),
                identity.principal(),
                identity.isImpersonated() ? identity.realUser() : "",
                identity.clientAddress(),
                access.sessionId(),
                access.queryId()),
            new AuditRecord.Access(action, ScheduleNames.shortNameOf(name), "@schedule", List.of()),
            AuditRecord.Outcome.withoutPolicy(true, "runs as " + owner),
            AuditRecord.Restrictions.NONE,
            "",
            1));
  }
}
