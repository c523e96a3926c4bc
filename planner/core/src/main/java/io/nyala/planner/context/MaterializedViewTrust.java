package io.nyala.planner.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.Materialization.Authors;
import io.nyala.spi.catalog.Materialization.Build;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.TablePolicy;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a user's query may trust a materialized view in place of its source tables.
 *
 * <p>The creator of a view chooses its directory, and may be able to change the files there without
 * a trace. The author of its rewriting window decides how outdated an answer is. A query therefore
 * trusts only two kinds of authors: its own user, and users who may change all source tables, and
 * thus the query's answer, anyway. The authors are taken from the signed record of the view's last
 * build, never from the view's owner or from other parameters.
 *
 * @param access the user who runs the statement
 */
public record MaterializedViewTrust(
    AccessControl accessControl, AccessContext access, CatalogSnapshot catalog) {

  public static MaterializedViewTrust of(PlannerContext context) {
    return new MaterializedViewTrust(
        context.accessControl(), context.accessContext(), context.catalog());
  }

  /** Returns the record of the view's last build, if this cluster has signed it for this view. */
  public Optional<Build> verifiedBuild(TableSnapshot view) {
    return verifiedBuild(view, accessControl);
  }

  static Optional<Build> verifiedBuild(TableSnapshot view, AccessControl signer) {
    return view.materialization()
        .flatMap(Materialization::build)
        .filter(
            build ->
                !build.signature().isEmpty()
                    && MessageDigest.isEqual(
                        build.signature().getBytes(UTF_8),
                        sign(view, build, signer).signature().getBytes(UTF_8)));
  }

  /** Signs the record of a build, together with the view's name, directory and query. */
  public Build sign(TableSnapshot view, Build build) {
    return sign(view, build, accessControl);
  }

  private static Build sign(TableSnapshot view, Build build, AccessControl signer) {
    String text =
        Stream.of(
                view.name().toString(),
                view.location(),
                view.viewText().orElse(""),
                build.withSignature("").encode())
            .map(part -> part.length() + ":" + part)
            .collect(Collectors.joining());
    return build.withSignature(signer.signRecord("materialized view " + text));
  }

  /**
   * Returns the views over these tables that the user may see and trusts. Loads no view, so the
   * views of other users cost a query no call to the metastore, and do not outdate its cached plan.
   */
  public Set<TableName> trustedViewsOver(Set<TableName> tables) {
    return catalog.materializedViewsOver(
        tables,
        view ->
            accessControl.isVisible(
                    access, new TableObject(view.name().database(), view.name().table()))
                && trustsCreators(view));
  }

  /** Returns whether the user trusts all creators of a view. */
  public boolean trustsCreators(TableSnapshot view) {
    return verifiedBuild(view)
        .filter(build -> build.authors().creators().stream().allMatch(user -> trusts(user, build)))
        .isPresent();
  }

  /** Returns the view's rewriting window; empty if it has none, or its author is not trusted. */
  public Optional<Duration> trustedWindow(TableSnapshot view) {
    return verifiedBuild(view)
        .filter(
            build ->
                !build.authors().window().isEmpty()
                    && build.authors().window().equals(declaredWindow(view))
                    && trusts(build.authors().windowAuthor(), build))
        .flatMap(build -> MaterializedViewStaleness.declaredRewritingWindow(view));
  }

  /**
   * Returns the authors of a view that the user has just built. A rebuild keeps the authors, so
   * that it lends the user's rights to nobody. If the view has no valid record, its owner and the
   * user answer for it, in addition to the creators that an invalid record names.
   */
  public Authors authorsAfterBuild(TableSnapshot view) {
    Optional<Authors> verified = verifiedBuild(view).map(Build::authors);
    if (verified.isPresent()) {
      return verified.get().window().equals(declaredWindow(view))
          ? verified.get()
          : new Authors(verified.get().creators(), "", "");
    }
    String user = access.identity().user();
    List<String> creators = new ArrayList<>(List.of(user, view.owner()));
    view.materialization()
        .flatMap(Materialization::build)
        .ifPresent(build -> creators.addAll(build.authors().creators()));
    return new Authors(creators, declaredWindow(view), user);
  }

  /**
   * Returns the signed record of a view whose rewriting window the user sets; empty if the view has
   * no valid record.
   */
  public Optional<Build> withWindow(TableSnapshot view, String window) {
    return verifiedBuild(view)
        .map(
            build ->
                build.withAuthors(
                    new Authors(build.authors().creators(), window, access.identity().user())))
        .map(build -> sign(view, build));
  }

  private static String declaredWindow(TableSnapshot view) {
    return view.parameters().getOrDefault(MaterializedViewStaleness.REWRITING_WINDOW_PROPERTY, "");
  }

  private boolean trusts(String author, Build build) {
    return author.equals(access.identity().user()) || mayChange(author, build.sources().tables());
  }

  /** Returns whether a user may change all these tables. Writes no audit record. */
  public boolean mayChange(String user, List<TableName> tables) {
    return accessControl
        .policySubqueryRules()
        .editorIdentity(user)
        .map(identity -> new AccessContext(identity, access.queryId(), access.sessionId()))
        .filter(author -> tables.stream().allMatch(table -> mayChange(author, table)))
        .isPresent();
  }

  private boolean mayChange(AccessContext author, TableName name) {
    TableObject object = new TableObject(name.database(), name.table());
    if (Stream.of(AccessAction.UPDATE, AccessAction.ALTER)
        .noneMatch(action -> accessControl.isAllowed(author, new AccessRequest(action, object)))) {
      return false;
    }
    // A row filter or a mask forbids all changes of the table.
    List<String> columns =
        catalog.table(name).stream()
            .flatMap(table -> table.allColumns().stream())
            .map(Column::name)
            .toList();
    return TablePolicy.isEmptyFor(accessControl, author, name, columns);
  }
}
