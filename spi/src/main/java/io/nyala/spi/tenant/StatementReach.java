package io.nyala.spi.tenant;

import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.InDatabase;
import io.nyala.spi.security.SecurableObject.UrlObject;
import io.nyala.spi.security.UserIdentity;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Records whether a statement in a tenant's pool reaches beyond that tenant. The answer decides how
 * much of the statement the tenant's administrators see. Thread-safe.
 *
 * <p>A statement is <em>confined</em> to the tenant if everything that it names belongs to the
 * tenant. After a successful compilation, the access checks tell what it names. They tell too
 * little if the statement has not compiled, or names only such things as roles and schedules. The
 * statement is then confined only if its user belongs to no other tenant, and its text has no word
 * that may name something of another tenant.
 */
public final class StatementReach {
  /** The reach of work that runs in no tenant's pool. */
  public static final StatementReach NONE =
      new StatementReach(new Tenants(user -> Set.of()), null, () -> "");

  /** Matches a word (group 2), and the dots before (group 1) and after it (group 3). */
  private static final Pattern WORD =
      Pattern.compile("(\\.[\\s`]*+)?([\\p{L}\\p{N}_]++)(?=([\\s`]*+\\.)?)");

  private static final String DEFAULT_DATABASE = "default";

  private final Tenants tenants;
  private final @Nullable Tenant tenant;
  private final Supplier<String> pool;

  private volatile boolean hasText;
  private volatile boolean isCompiled;
  private volatile boolean namesOwnObject;
  private volatile boolean namesForeignObject;
  private volatile boolean mayNameForeignObject;
  private volatile boolean usesProtectedForeignTable;

  private StatementReach(Tenants tenants, @Nullable Tenant tenant, Supplier<String> pool) {
    this.tenants = tenants;
    this.tenant = tenant;
    this.pool = pool;
  }

  /** Begins to follow a statement. A tenant that is created later does not get the statement. */
  public static StatementReach start(Tenants tenants, Supplier<String> pool) {
    return tenants
        .named(pool.get())
        .map(tenant -> new StatementReach(tenants, tenant, pool))
        .orElse(NONE);
  }

  /** Returns whether the statement began in the pool of a tenant. */
  public boolean hasTenant() {
    return tenant != null;
  }

  /** Returns whether the statement has a tenant that does not own a database. */
  public boolean isForeign(String database) {
    return tenant != null && !tenant.databases().contains(database);
  }

  /**
   * Examines the text of the statement.
   *
   * @param text without literals and comments
   */
  public void addText(UserIdentity user, String currentDatabase, String text) {
    if (tenant == null) {
      return;
    }
    Set<String> qualifiers = new HashSet<>();
    Set<String> otherWords = new HashSet<>();
    Matcher words = WORD.matcher(text.toLowerCase(Locale.ROOT));
    while (words.find()) {
      (words.start(1) < 0 && words.start(3) >= 0 ? qualifiers : otherWords).add(words.group(2));
    }
    qualifiers.removeAll(tenant.databases());
    if (qualifiers.stream().anyMatch(name -> tenants.ofDatabase(name).isPresent())
        || (isForeign(currentDatabase) && !currentDatabase.equals(DEFAULT_DATABASE))) {
      namesForeignObject = true;
    }
    // An alias also occurs without a dot. Any other qualifier may be a database.
    boolean hasUnknownQualifier = !otherWords.containsAll(qualifiers);
    otherWords.add(currentDatabase);
    UserIdentity withAllRoles = new UserIdentity(user.user(), user.principal(), user.groups(), "");
    if (hasUnknownQualifier
        || otherWords.stream().anyMatch(this::isNameOfOtherTenant)
        || !tenants.withMember(withAllRoles, TenantRole.READERS).stream()
            .map(Tenant::name)
            .toList()
            .equals(List.of(tenant.name()))) {
      mayNameForeignObject = true;
    }
    hasText = true;
  }

  /** Returns whether a word is the name of a database or role of another tenant. */
  private boolean isNameOfOtherTenant(String word) {
    List<Tenant> owners = new ArrayList<>();
    tenants.ofDatabase(word).ifPresent(owners::add);
    for (TenantRole role : TenantRole.values()) {
      String suffix = role.nameIn("");
      if (word.endsWith(suffix)) {
        tenants.named(word.substring(0, word.length() - suffix.length())).ifPresent(owners::add);
      }
    }
    return owners.stream().anyMatch(owner -> !owner.name().equals(pool.get()));
  }

  /** Records an object whose privileges or policies the statement asks for, granted or not. */
  public void addObject(SecurableObject object) {
    if (tenant == null) {
      return;
    }
    if (object instanceof InDatabase member && !isForeign(member.database())) {
      namesOwnObject = true;
    } else if (!(object instanceof UrlObject location
        && tenant.paths().stream().anyMatch(path -> isInside(location.url(), path)))) {
      namesForeignObject = true;
    }
  }

  private static boolean isInside(String url, String directory) {
    String path = directory.startsWith("/") ? url.replaceFirst("^\\w+:(//[^/]*)?", "") : url;
    return (path + "/").startsWith(directory.endsWith("/") ? directory : directory + "/");
  }

  /** Records the use of a temporary table, which can hold the data of any tenant. */
  public void addTemporaryTable() {
    namesForeignObject = true;
  }

  /** Records the use of a table in which policies hide data from some user. */
  public void addProtectedTableIn(String database) {
    if (isForeign(database)) {
      usesProtectedForeignTable = true;
    }
  }

  public void markCompiled() {
    isCompiled = true;
  }

  /** Returns the tenant in whose pool the statement runs; empty once that tenant is removed. */
  public Optional<Tenant> tenant() {
    return tenant == null
        ? Optional.empty()
        : tenants.named(pool.get()).filter(current -> current.id().equals(tenant.id()));
  }

  /** Returns the name of the tenant to which the statement is confined; empty if there is none. */
  public String confiningTenant() {
    boolean isConfined =
        hasText && !namesForeignObject && (!mayNameForeignObject || (isCompiled && namesOwnObject));
    return isConfined ? tenant().map(Tenant::name).orElse("") : "";
  }

  /**
   * Returns the {@linkplain Tenant#id id} of the tenant whose administrators may see the cost of
   * the statement. Empty if the cost would reveal how much data the policies of others hide.
   */
  public String chargedTenantId() {
    return tenant == null || usesProtectedForeignTable || !tenant.name().equals(pool.get())
        ? ""
        : tenant.id();
  }
}
