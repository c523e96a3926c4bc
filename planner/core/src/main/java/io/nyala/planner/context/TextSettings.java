package io.nyala.planner.context;

import io.nyala.planner.grammar.hive.ParseSettings;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.session.SqlDialect;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings that give one SQL text its meaning, such as the dialect and the date formatter.
 * Immutable. The source of the values depends on the text:
 *
 * <ul>
 *   <li>A statement follows its session.
 *   <li>A view has table properties with the names of the settings. The site's defaults replace
 *       missing properties.
 *   <li>A row filter or mask follows the site's defaults, and is in Hive's dialect.
 * </ul>
 */
public final class TextSettings {

  public static final String NULLS_LAST = "hive.default.nulls.last";

  /** The settings of texts that a site's {@code hive-site.xml} can change. */
  public static final List<String> SITE_KEYS =
      List.of(
          "hive.datetime.formatter",
          "hive.datetime.formatter.resolver.style",
          "hive.int.timestamp.conversion.in.seconds");

  /** The prefix of the site's defaults in {@link PlannerContext#settings}. SET refuses it. */
  public static final String SITE_PREFIX = "nyala.site.";

  /** The key in {@link PlannerContext#settings} for {@link #zoneOfPolicies}. */
  public static final String POLICY_ZONE = SITE_PREFIX + "policy.time.zone";

  /** Marks the settings of a view for which {@link #hasDoubtfulDialect} is true. */
  private static final String DOUBTFUL_DIALECT = SITE_PREFIX + "doubtful.dialect";

  /** Finds a table as Impala stores it in a view. */
  private static final Pattern TABLE_OF_IMPALA = Pattern.compile("\\bFROM [`\\w]++\\.[`\\w]");

  private final Function<String, @Nullable String> values;
  private final SqlDialect dialect;
  private final Optional<ZoneId> fixedZone;

  private TextSettings(Function<String, @Nullable String> values) {
    this(values, Optional.empty());
  }

  private TextSettings(Function<String, @Nullable String> values, Optional<ZoneId> fixedZone) {
    this.fixedZone = fixedZone;
    this.values = values;
    this.dialect = parseDialect(values.apply(SqlDialect.SETTING), SqlDialect.HIVE);
  }

  public static TextSettings ofSession(PlannerContext context) {
    return new TextSettings(context.settings()::get);
  }

  public static TextSettings ofSite(PlannerContext context) {
    return new TextSettings(key -> context.settings().get(SITE_PREFIX + key));
  }

  /** Returns the time zone of row filters and masks, which is that of a new session. */
  public static ZoneId zoneOfPolicies(PlannerContext context) {
    return ZoneId.of(context.setting(POLICY_ZONE, "UTC"));
  }

  /** Returns a copy that {@link #isUnderPolicy} and is computed in the given zone. */
  public TextSettings underPolicy(ZoneId zone) {
    return new TextSettings(values, Optional.of(zone));
  }

  /** Returns the text's time zone; empty if the text follows the session. */
  public Optional<ZoneId> fixedZone() {
    return fixedZone;
  }

  /**
   * Returns whether the text is a row filter or mask, or computes the input of one. Such a text
   * must not follow the session's time zone or database, as other views do.
   */
  public boolean isUnderPolicy() {
    return fixedZone.isPresent();
  }

  public static TextSettings ofView(TableSnapshot view, PlannerContext context) {
    // The stored rows of a materialized view must keep the meaning with which Nyala computed them.
    if (view.parameters().containsKey(Materialization.BUILD_PARAMETER)) {
      return new TextSettings(view.parameters()::get);
    }
    // Hive and Nyala store each table as `database`.`table`.
    String text = view.viewText().orElse("");
    boolean isDoubtful =
        ofSession(context).dialect() == SqlDialect.IMPALA
            && !view.parameters().containsKey(SqlDialect.SETTING)
            && !text.contains("`.`")
            && TABLE_OF_IMPALA.matcher(text).find();
    return ofSite(context)
        .overriddenBy(view.parameters())
        .overriddenBy(Map.of(DOUBTFUL_DIALECT, Boolean.toString(isDoubtful)));
  }

  /**
   * Returns whether a session in the dialect impala reads a view that has no dialect, and whose
   * text has Impala's form.
   */
  public boolean hasDoubtfulDialect() {
    return "true".equals(values.apply(DOUBTFUL_DIALECT));
  }

  /** Returns these settings, with the values of a view's properties in their place. */
  public TextSettings overriddenBy(Map<String, String> properties) {
    return new TextSettings(
        key -> properties.containsKey(key) ? properties.get(key) : values.apply(key), fixedZone);
  }

  /** Returns how to parse a view that has these properties. */
  public static ParseSettings parsingOf(Map<String, String> properties, ParseSettings defaults) {
    String nullsLast = properties.get(NULLS_LAST);
    return new ParseSettings(
        defaults.doubleQuotedNames(),
        nullsLast == null ? defaults.nullsLast() : Boolean.parseBoolean(nullsLast.strip()),
        parseDialect(properties.get(SqlDialect.SETTING), defaults.dialect()));
  }

  private static SqlDialect parseDialect(@Nullable String name, SqlDialect defaultDialect) {
    if (name == null) {
      return defaultDialect;
    }
    return SqlDialect.named(name.strip())
        .orElseThrow(() ->
            HiveErrors.semanticError(
                "The view property "
                    + SqlDialect.SETTING
                    + " is not valid. Set it to 'hive' or 'impala'"));
  }

  public SqlDialect dialect() {
    return dialect;
  }

  public String value(String key, String defaultValue) {
    String value = values.apply(key);
    return value == null ? defaultValue : value.strip();
  }
}
