package io.nyala.server.session.takeover;

import io.nyala.planner.Planner;
import io.nyala.server.operation.TakeoverDispatcher;
import io.nyala.server.store.SharedStore;

/**
 * The services that one coordinator uses for session takeover, that is, to store its sessions in
 * ZooKeeper and to continue the sessions of other coordinators.
 *
 * @param planner parses the SQL macros of a session that is taken over
 * @param budget counts the used part of {@link TakeoverConfig#budgetBytes}
 */
record TakeoverContext(
    TakeoverConfig config,
    SharedStore store,
    SessionStorage storage,
    SessionFences fences,
    OwnershipLease lease,
    TakeoverDispatcher operations,
    Planner planner,
    StateBudget budget,
    CatchUpWait catchUpWait) {}
