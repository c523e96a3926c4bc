/**
 * Checks the optimizer's relational trees and the distributed plans. {@link
 * io.nyala.planner.verify.PlanVerifier} runs after each phase of the optimizer; a violation is a
 * defect of the planner and stops the query. {@link io.nyala.planner.verify.PlanDepthLimits}
 * refuses statements whose plans are nested too deeply. Read {@link
 * io.nyala.planner.verify.PlanVerifier} first.
 */
@NullMarked
package io.nyala.planner.verify;

import org.jspecify.annotations.NullMarked;
