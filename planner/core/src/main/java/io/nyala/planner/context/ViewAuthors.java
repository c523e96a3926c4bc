package io.nyala.planner.context;

import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.AccessControl;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Records who wrote the query of a view. The owner does not tell, because SET OWNER, ALTER VIEW AS
 * and other engines change owner and query independently. The record is signed together with the
 * view's database and all that gives its text a meaning.
 */
public final class ViewAuthors {
  private static final Pattern MEANINGFUL_PARAMETER =
      Pattern.compile("(hive|nyala\\.sql|view|spark)\\..*|utf8_mode|use_local_tz_.*");

  private ViewAuthors() {}

  /** Returns the parameters of a view that {@code author} defines, with the signed record. */
  public static Map<String, String> withAuthor(
      AccessControl signer,
      String author,
      TableName view,
      String text,
      Map<String, String> parameters) {
    List<String> parts = new ArrayList<>(List.of(author, view.database(), text));
    new TreeMap<>(parameters)
        .forEach(
            (key, value) -> {
              if (MEANINGFUL_PARAMETER.matcher(key).matches()) {
                parts.addAll(List.of(key, value));
              }
            });
    String signed =
        parts.stream().map(part -> part.length() + ":" + part).collect(Collectors.joining());
    Map<String, String> all = new HashMap<>(parameters);
    all.put(
        Materialization.VIEW_AUTHOR_PARAMETER, signer.signRecord("view " + signed) + ";" + author);
    return all;
  }

  /** Returns the authors of a view or materialized view; none if it has no valid record. */
  public static List<String> of(TableSnapshot view, AccessControl signer) {
    if (view.isMaterializedView()) {
      return MaterializedViewTrust.verifiedBuild(view, signer)
          .map(build -> build.authors().creators())
          .orElse(List.of());
    }
    String stored = view.parameters().getOrDefault(Materialization.VIEW_AUTHOR_PARAMETER, "");
    int signatureLength = stored.indexOf(';');
    String author = stored.substring(signatureLength + 1);
    String expected =
        withAuthor(signer, author, view.name(), view.viewText().orElse(""), view.parameters())
            .getOrDefault(Materialization.VIEW_AUTHOR_PARAMETER, "");
    boolean isValid =
        signatureLength > 0
            && MessageDigest.isEqual(
                stored.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    return isValid ? List.of(author) : List.of();
  }
}
