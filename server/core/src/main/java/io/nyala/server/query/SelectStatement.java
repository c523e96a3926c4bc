package io.nyala.server.query;

import io.nyala.planner.authorization.GrantedAccess;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.server.query.QueryPlans.ReadPlan;
import io.nyala.server.query.execution.QueryRunner;
import io.nyala.server.query.execution.QueryRunner.RunOptions;
import io.nyala.server.query.execution.QueryRunner.RunReport;
import io.nyala.server.result.PromisedOrder;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResumeProperties;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.snapshot.QuerySnapshot;
import java.util.Optional;
import java.util.Set;

/** A query whose rows are sent to the client. */
final class SelectStatement implements CompiledStatement {
  private final ResultSchema schema;
  private final PlannedQuery planned;
  private final PlanWithVisibility disclosedPlan;
  private final QuerySnapshot snapshot;
  private final QueryPlans plans;
  private final RunOptions options;
  private final QueryRunner runner;
  private final ExecutionListener listener;
  private final GrantedAccess access;
  private final PrivilegeCheck privilegeCheck;

  SelectStatement(
      ResultSchema schema,
      PlanWithVisibility disclosedPlan,
      QuerySnapshot snapshot,
      QueryPlans plans,
      RunOptions options,
      QueryRunner runner,
      ExecutionListener listener,
      GrantedAccess access,
      PrivilegeCheck privilegeCheck) {
    this.privilegeCheck = privilegeCheck;
    this.schema = schema;
    this.planned = disclosedPlan.planned();
    this.disclosedPlan = disclosedPlan;
    this.snapshot = snapshot;
    this.plans = plans;
    this.options = options;
    this.runner = runner;
    this.listener = listener;
    this.access = access;
  }

  @Override
  public Optional<ResultSchema> schema() {
    return Optional.of(schema);
  }

  @Override
  public long run(ResultConsumer consumer, CancellationToken cancellation) {
    Set<Integer> hiddenNodes = ReadSummary.hiddenPlanNodeIds(planned, access);
    ReadPlan readPlan =
        plans.planSplits(
            planned, snapshot, options.withHiddenNodes(hiddenNodes), listener, cancellation);
    ReadSummary.logScans(planned, hiddenNodes, readPlan, listener);
    RunReport report =
        runner.run(
            planned.plan(),
            readPlan.splits(),
            options
                .withHiddenNodes(hiddenNodes)
                .withProfiledPlan(disclosedPlan.forProfile(readPlan)),
            consumer,
            listener,
            cancellation);
    listener.log(report.summary());
    return -1;
  }

  @Override
  public boolean mayRunAgain() {
    return true;
  }

  @Override
  public Optional<ResumeProperties> resumeProperties() {
    return Optional.of(
        new ResumeProperties(
            PromisedOrder.of(planned.plan()),
            access::describePrivilegesAndPolicies,
            access::readTablesAndViews));
  }

  @Override
  public Runnable privilegeCheck() {
    return privilegeCheck;
  }
}
