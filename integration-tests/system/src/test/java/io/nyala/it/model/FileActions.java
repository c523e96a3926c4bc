package io.nyala.it.model;

import static io.nyala.it.model.ModelTable.WHOLE;
import static io.nyala.it.model.StepContext.require;

import io.nyala.it.model.ModelTable.Row;
import io.nyala.it.model.ModelTable.Trait;
import java.util.List;

/** The statements that name files, and the writes of another engine. */
final class FileActions {
  private static final String AS_TEXT =
      "INPUTFORMAT 'org.apache.hadoop.mapred.TextInputFormat'"
          + " SERDE 'org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe'";

  private FileActions() {}

  static List<SiteAction> all() {
    return List.of(
        SiteAction.of("load", 110, FileActions::load, "LOAD DATA INPATH"),
        SiteAction.of("export", 20, FileActions::export, "EXPORT TABLE … [PARTITION (…)] TO"),
        SiteAction.of(
            "import",
            200,
            FileActions::importTable,
            "IMPORT [[EXTERNAL] TABLE … [PARTITION (…)]] FROM … [LOCATION …]"),
        SiteAction.of(
            "write directory", 15, FileActions::writeDirectory, "INSERT OVERWRITE DIRECTORY"),
        SiteAction.of("foreign write", 80, FileActions::foreignWrite),
        SiteAction.of("foreign drop", 15, FileActions::foreignDrop));
  }

  private static ExpectedChange load(StepContext step) {
    ModelTable table = step.table();
    boolean isText = table.format.equals("TEXTFILE");
    require(
        (step.oneIn(3) || isText)
            && !table.has(Trait.MIXED_FORMATS)
            && !table.has(Trait.MIXED_BUCKETS));
    String partition =
        step.oneIn(5) || table.has(Trait.CHANGED_SPEC) ? WHOLE : step.partitionOf(table);
    boolean overwrites = step.oneIn(3);
    if (overwrites) {
      step.removesFilesOf(table);
    }
    List<Row> rows = step.newRows(table, partition);
    List<String> columns = table.columns(partition.equals(WHOLE));
    boolean movesFiles = table.takesTextFiles() && columns.equals(table.columns(false));
    String source = step.newDirectory("incoming");
    ExpectedChange change =
        step.send(
            "LOAD DATA INPATH",
            SiteSql.quote(source),
            overwrites ? "OVERWRITE" : "",
            "INTO TABLE",
            step.name,
            SiteSql.partition(table, partition),
            isText ? "" : AS_TEXT);
    change.marksAfterError.put(source, ModelTable.marks(rows));
    return RowActions.write(change, step, step.name, rows, overwrites)
        .after((files, metastore) -> {
          for (int i = 0; i < rows.size(); i += 2) {
            files.write(
                source + "/part-" + i, columns, rows.subList(i, Math.min(i + 2, rows.size())));
          }
        })
        .then(site -> site.looseMarks.put(source, movesFiles ? List.of() : ModelTable.marks(rows)))
        .racing();
  }

  private static ExpectedChange export(StepContext step) {
    ModelTable table = step.source(step.name).copy();
    require(table.kind.isHive() && !table.rows.isEmpty());
    String directory = step.newDirectory("exports");
    ExpectedChange change = step.send("EXPORT TABLE", step.name, "TO", SiteSql.quote(directory));
    change.marksAfterError.put(directory, List.of());
    return change.then(site -> site.exports.put(directory, table));
  }

  private static ExpectedChange importTable(StepContext step) {
    String directory = step.pick(step.site.exports.keySet());
    ModelTable table = step.site.exports.get(directory).copy();
    table.kind = table.kind.isTransactional() ? table.kind : ModelKind.MANAGED;
    table.constraints.clear(); // Hive's format of exports has no constraints.
    table.properties.remove("path"); // It would lead Spark to the files of the original.
    table.directories.clear();
    step.claimNewTable(table.kind);
    String location = table.kind.isPlain() && step.oneIn(3) ? step.newLocation(table) : "";
    return step.send(
            "IMPORT TABLE", step.name, "FROM", SiteSql.quote(directory), SiteSql.location(location))
        .mayFailIf(table.has(Trait.RESERVED_PROPERTY), NeighbourActions.RESERVED_PROPERTY)
        .then(site -> site.create(step.name, table));
  }

  /** Overwrites the parent of the locations that are outside of the warehouse. */
  private static ExpectedChange writeDirectory(StepContext step) {
    List<String> marks = ModelTable.marks(step.source(step.name).rows);
    String directory =
        step.useDirectory(step.site.pathOf(SiteModel.databaseOf(step.name)) + "/outside");
    return step.send(
            "INSERT OVERWRITE DIRECTORY", SiteSql.quote(directory), "SELECT m FROM", step.name)
        .mayFailIf(
            step.site.hasTableIn(directory),
            ExpectedChange.SHARED_DIRECTORY + "|files by their path")
        .then(site -> site.looseMarks.put(directory, marks));
  }

  /** Appends or overwrites without locks, as Spark does, and registers a new partition. */
  private static ExpectedChange foreignWrite(StepContext step) {
    ModelTable table = step.table();
    require(table.kind.isPlain() && table.takesTextFiles());
    String partition = step.partitionOf(table);
    String directory =
        table.directories.containsKey(partition)
            ? table.directories.get(partition)
            : table.defaultDirectory(partition);
    List<Row> rows = step.newRows(table, partition);
    boolean overwrites = step.oneIn(3);
    String file = directory + (step.oneIn(2) ? "/part-" : "/000000_0_copy_") + step.number;
    ExpectedChange change = RowActions.write(step.send(), step, step.name, rows, overwrites);
    change.usesTrash = false;
    return change.afterForeignChange((files, metastore) -> {
      if (overwrites) {
        files.deleteFiles(directory, step.site.directories());
      }
      files.write(file, table.columns(false), rows);
      if (!table.directories.containsKey(partition)) {
        metastore.addPartition(step.name, partition, directory);
      }
    });
  }

  private static ExpectedChange foreignDrop(StepContext step) {
    require(step.table().kind.isPlain());
    String partition = step.pick(step.table().partitions);
    return step.send()
        .afterForeignChange((files, metastore) -> metastore.dropPartition(step.name, partition))
        .then(site -> site.leaveFiles(site.table(step.name), partition))
        .then(step.name, table -> table.takePartition(partition));
  }
}
