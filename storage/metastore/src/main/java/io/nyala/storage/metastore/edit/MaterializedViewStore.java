package io.nyala.storage.metastore.edit;

import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.model.NewTable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.hadoop.hive.metastore.api.CreationMetadata;
import org.apache.hadoop.hive.metastore.api.SourceTable;
import org.apache.hadoop.hive.metastore.api.Table;

/**
 * Creates and updates materialized views in the metastore. As in Hive, such a view is stored as a
 * table of type MATERIALIZED_VIEW, together with the text of the query and the names of its source
 * tables. Callers must have authorized the request. Thread-safe; blocks on the metastore.
 */
public record MaterializedViewStore(MetastoreCatalog catalog, CatalogEditor editor) {
  /**
   * Hive stores a list of valid transactions with each materialized view. This empty list is the
   * value for a view whose source tables are not transactional.
   */
  private static final String EMPTY_TRANSACTION_LIST_JSON =
      "{\"validTxnList\":null,\"tableSnapshots\":null}";

  /**
   * The query and the source tables of a materialized view.
   *
   * @param originalText the query as written
   * @param expandedText the query with all names qualified
   * @param rewriteEnabled whether the optimizer may read the view instead of its source tables
   * @param sources the base tables that the query reads
   * @param protectsSources whether the metastore learns the source tables, and then refuses to drop
   *     them
   */
  public record Definition(
      String originalText,
      String expandedText,
      boolean rewriteEnabled,
      List<TableName> sources,
      boolean protectsSources) {
    public Definition {
      sources = List.copyOf(sources);
    }
  }

  /**
   * Creates a materialized view without rows.
   *
   * @param hdfsUser the impersonated user who creates the view's directory; empty for Nyala's
   *     service user
   * @throws NyalaException TABLE_EXISTS
   */
  public void create(NewTable newView, Definition definition, String hdfsUser) {
    Map<String, String> parameters = editor.parametersOf(newView);
    Table view =
        MetastoreObjects.toMetastoreTable(newView, TableKind.MATERIALIZED_VIEW, parameters);
    view.setViewOriginalText(definition.originalText());
    view.setViewExpandedText(definition.expandedText());
    view.setRewriteEnabled(definition.rewriteEnabled());
    view.setCreationMetadata(
        creationMetadata(
            newView.name(), definition.protectsSources() ? definition.sources() : List.of()));
    editor.asUser(hdfsUser).createWithDirectory(view, false);
    catalog.invalidate(newView.name());
  }

  private CreationMetadata creationMetadata(TableName view, List<TableName> sourceTableNames) {
    Set<String> sourceNames = new HashSet<>();
    List<SourceTable> sources = new ArrayList<>();
    for (TableName name : sourceTableNames) {
      Table source =
          catalog.loadForReference(name).orElseThrow(() -> HiveErrors.tableNotFound(name));
      sourceNames.add(name.toString());
      sources.add(new SourceTable(source, 0, 0, 0));
    }
    CreationMetadata metadata =
        new CreationMetadata("hive", view.database(), view.table(), sourceNames);
    metadata.setSourceTables(sources);
    metadata.setValidTxnList(EMPTY_TRANSACTION_LIST_JSON);
    return metadata;
  }

  /**
   * Records that the view was rebuilt.
   *
   * @param protectsSources see {@link Definition}
   */
  public void recordBuild(TableName view, Materialization.Build build, boolean protectsSources) {
    CreationMetadata metadata =
        creationMetadata(view, protectsSources ? build.sources().tables() : List.of());
    catalog.router().metastore().storeViewSources(view, metadata);
    alter(view, table -> table.putToParameters(Materialization.BUILD_PARAMETER, build.encode()));
  }

  /** Stores the settings that give a view's text its meaning, unless the text has changed. */
  public void rememberSettings(TableName view, String text, Map<String, String> settings) {
    alter(
        view,
        table -> {
          if (text.equals(table.getViewExpandedText())) {
            settings.forEach(table::putToParameters);
          }
        });
  }

  /** Implements ALTER MATERIALIZED VIEW … ENABLE REWRITE and DISABLE REWRITE. */
  public void setRewriteEnabled(TableName view, boolean enabled) {
    alter(view, table -> table.setRewriteEnabled(enabled));
  }

  /** Changes a view, so that the next query of this process finds the changed view. */
  private void alter(TableName view, Consumer<Table> change) {
    AtomicReference<Table> sent = new AtomicReference<>();
    editor.alterTable(view, change.andThen(sent::set));
    Table altered;
    try {
      altered = catalog.loadTable(view);
    } catch (NyalaException e) {
      altered = sent.get(); // The change is stored, so the statement must not fail.
    }
    if (altered != null) {
      catalog.materializedViewCache().put(view, altered);
    }
  }
}
