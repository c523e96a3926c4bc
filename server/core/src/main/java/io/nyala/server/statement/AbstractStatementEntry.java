package io.nyala.server.statement;

import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Base class for the entries of {@link StatementRegistry}, the registry of supported SQL
 * statements. An entry describes one kind of statement: its syntax, its privileges and its support
 * for impersonation. Entries are declared once, when the server starts, and do not change
 * afterwards.
 *
 * @param <S> type of the parsed statement or change. A change is one form of ALTER TABLE or ALTER
 *     DATABASE, such as ADD COLUMNS
 * @param <E> the concrete subclass, which the methods return for call chaining
 */
public abstract sealed class AbstractStatementEntry<S, E extends AbstractStatementEntry<S, E>>
    permits StatementEntry, TableChangeEntry, DatabaseChangeEntry {
  final StatementRegistry statementRegistry;
  private final StatementSection languageReferenceSection;
  private final Class<S> type;
  private final List<SyntaxForm> forms = new ArrayList<>();
  private final Set<RequiredPrivilege> requiredPrivileges = new LinkedHashSet<>();
  private boolean impersonationSupported;

  /**
   * A function that extracts the clause that decides whether a statement supports impersonation,
   * such as the ADD COLUMNS clause of an ALTER TABLE. Null if this entry decides the support
   * itself.
   */
  private @Nullable Function<S, Object> decidingClauseExtractor;

  /**
   * One syntactic form of a statement.
   *
   * @param text the syntax as the language reference shows it
   * @param example a complete statement. {@code LanguageReferenceTest} runs the example, so the
   *     example may use only the tables that exist in that test
   */
  public record SyntaxForm(String text, String example) {}

  AbstractStatementEntry(
      StatementRegistry table, StatementSection languageReferenceSection, Class<S> type) {
    this.statementRegistry = table;
    this.languageReferenceSection = languageReferenceSection;
    this.type = type;
  }

  abstract E self();

  /**
   * Adds a syntactic form of the statement. The text of the first form is used as the statement's
   * name in messages.
   */
  public final E form(String text, String example) {
    forms.add(new SyntaxForm(text, example));
    return self();
  }

  /**
   * Declares that the statement works under impersonation. Impersonation means that HDFS is
   * accessed as the end user instead of as the service user. The statement must either not use
   * HDFS, or access HDFS as the user who runs the statement. Statements without this declaration
   * are refused if impersonation is on.
   */
  public final E allowUnderImpersonation() {
    impersonationSupported = true;
    return self();
  }

  /**
   * Declares that a nested part of the statement decides whether the statement works under
   * impersonation. For example, the entry of ALTER TABLE delegates the decision to the entry for
   * ADD COLUMNS.
   */
  final E delegateImpersonationTo(Function<S, Object> partOfStatement) {
    decidingClauseExtractor = partOfStatement;
    return self();
  }

  /**
   * Declares a privilege that the statement's handler checks, always or in some cases. The
   * declaration itself adds no check.
   */
  public final E handlerRequires(AccessAction action, Class<? extends SecurableObject> object) {
    requiredPrivileges.add(new RequiredPrivilege(action, object));
    return self();
  }

  /** Adds the entry to the {@link StatementRegistry}. Called once the entry has its handler. */
  final void register() {
    statementRegistry.register(self());
  }

  /** Returns the type of the parsed statement or change. */
  public final Class<S> type() {
    return type;
  }

  final boolean isImpersonationSupported() {
    return impersonationSupported;
  }

  /**
   * Returns the nested part of a statement that determines its impersonation support, such as the
   * ADD COLUMNS clause of an ALTER TABLE. Returns null if this entry determines the support itself.
   */
  final @Nullable Object nestedPartOf(Object statement) {
    return decidingClauseExtractor == null
        ? null
        : decidingClauseExtractor.apply(type.cast(statement));
  }

  /** Returns the name by which error messages refer to the statement. */
  public final String name() {
    return forms.isEmpty() ? type.getSimpleName() : forms.get(0).text();
  }

  /** Returns the section of the language reference that lists the statement. */
  public final StatementSection section() {
    return languageReferenceSection;
  }

  public final List<SyntaxForm> forms() {
    return List.copyOf(forms);
  }

  /**
   * Returns the privileges that the statement may require. Privileges on objects that the
   * statement's text does not name are not included.
   */
  public final Set<RequiredPrivilege> requiredPrivileges() {
    return Set.copyOf(requiredPrivileges);
  }
}
