package io.nyala.security.ranger.policy;

import java.util.Optional;
import org.apache.ranger.plugin.conditionevaluator.RangerAbstractConditionEvaluator;
import org.apache.ranger.plugin.policyengine.RangerAccessRequest;

/**
 * Replaces Ranger's evaluators of scripts. A condition that is no {@link ConditionExpression}
 * always holds, because {@link PolicyHardening} leaves it only in restrictions. Ranger's engine
 * creates the instances.
 */
public final class ExpressionCondition extends RangerAbstractConditionEvaluator {
  /** The key in a request's context for the {@link PolicySet} with the attributes of users. */
  public static final String POLICY_SET_KEY = "nyala.policies";

  private Optional<ConditionExpression> expression = Optional.empty();

  @Override
  public void init() {
    expression = ConditionExpression.parse(condition);
  }

  @Override
  public boolean isMatched(RangerAccessRequest request) {
    return expression.isEmpty() || expression.get().holdsFor(new ConditionInputs(request));
  }
}
