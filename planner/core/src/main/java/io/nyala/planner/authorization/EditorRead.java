package io.nyala.planner.authorization;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.TablePolicy;
import java.util.List;

/**
 * A table that a row filter or mask reads with the rights of its last editor.
 *
 * @param storedReads the reads across tenants whose rows the table stores as a materialized view
 */
public record EditorRead(
    String editor, TableName table, List<String> columns, List<ViewRead> storedReads) {
  /** Returns whether the editor may read the whole table now. */
  public boolean isAllowed(AccessControl policies, AccessContext reader) {
    return policies
        .policySubqueryRules()
        .editorIdentity(editor)
        .map(identity -> new AccessContext(identity, reader.queryId(), reader.sessionId()))
        .filter(
            context ->
                policies.isAllowed(
                    context,
                    new AccessRequest(
                        AccessAction.SELECT, new TableObject(table.database(), table.table()))))
        .filter(context -> storedReads.stream().allMatch(new ViewShares(policies, context)::allows))
        .filter(context -> TablePolicy.isEmptyFor(policies, context, table, columns))
        .isPresent();
  }
}
