package io.nyala.server.provisioning;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The steps that lead from the current state of the cluster to a tenant's declared state. Building
 * a plan changes nothing. A plan that is built after some steps have run has the remaining steps.
 */
final class ChangePlan {
  /**
   * @param description an imperative, such as "create database sales"
   */
  record Step(String description, Runnable action) {}

  private final List<Step> steps = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private Optional<Step> completion = Optional.empty();

  void add(String description, Runnable action) {
    steps.add(new Step(description, action));
  }

  void warn(String warning) {
    warnings.add(warning);
  }

  /** Sets the step that runs only if the plan has no other step. */
  void completeWith(String description, Runnable action) {
    completion = Optional.of(new Step(description, action));
  }

  List<Step> steps() {
    return steps;
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  Optional<Step> completion() {
    return completion;
  }
}
