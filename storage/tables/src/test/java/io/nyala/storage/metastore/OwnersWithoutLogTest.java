package io.nyala.storage.metastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.storage.compaction.ScriptedMetastore;
import io.nyala.storage.format.testing.StorageFixture;
import io.nyala.storage.hdfs.DirectoryOwner;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.client.MetastoreClient;
import io.nyala.storage.metastore.location.ImportedDirectories.Doubt;
import io.nyala.storage.metastore.location.ImportedDirectories.Imports;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.hive.metastore.api.Database;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.GetPartitionsRequest;
import org.apache.hadoop.hive.metastore.api.GetPartitionsResponse;
import org.apache.hadoop.hive.metastore.api.GetTablesRequest;
import org.apache.hadoop.hive.metastore.api.GetTablesResult;
import org.apache.hadoop.hive.metastore.api.InvalidOperationException;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.PartitionListComposingSpec;
import org.apache.hadoop.hive.metastore.api.PartitionSpec;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.hadoop.hive.metastore.api.TableMeta;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Asks for the owners in the directory of the table "dropped", in a large catalog. */
final class OwnersWithoutLogTest {
  @TempDir private File directory;
  private final Map<String, Table> tables = new ConcurrentHashMap<>();
  private final Map<String, String> partitionLocations = new ConcurrentHashMap<>();
  private final List<String> loadedWhole = new CopyOnWriteArrayList<>();
  private volatile boolean isHive3;
  private boolean needsSharers;
  private volatile Predicate<List<String>> fails = names -> false;
  private ScriptedMetastore metastore;
  private MetastoreClient client;
  private MetastoreCatalog catalog;
  private HdfsAccess hdfs;

  /** Keeps each nameservice in a local directory. "router" is another name of "one". */
  public static final class LocalNameservice extends RawLocalFileSystem {
    private File root;

    @Override
    public void initialize(URI uri, Configuration conf) throws IOException {
      super.initialize(uri, conf);
      root = new File(conf.get("test.root"), uri.getAuthority().replace("router", "one"));
    }

    @Override
    public File pathToFile(Path path) {
      return new File(root, path.toUri().getPath());
    }
  }

  @BeforeEach
  void start() throws TException {
    metastore = new ScriptedMetastore();
    metastore.on("getMetaConf", key -> "");
    metastore.on("get_all_databases", none -> List.of("db"));
    metastore.on("get_database", name -> new Database("db", "", "/db", Map.of()));
    metastore.on("get_partition_names", database -> List.of());
    metastore.on("get_table_objects_by_name_req", request -> load((GetTablesRequest) request));
    metastore.on("get_partitions_with_specs", request -> load((GetPartitionsRequest) request));
    metastore.on(
        "get_table_meta",
        all -> tables.keySet().stream().map(name -> new TableMeta("db", name, "")).toList());
    connect();
    Configuration site = StorageFixture.hadoop();
    site.set("fs.hdfs.impl", LocalNameservice.class.getName());
    site.set("fs.hdfs.impl.disable.cache", "true");
    site.set("dfs.nameservices", "one,two,router");
    site.set("test.root", directory.toString());
    hdfs = new HdfsAccess(site);
    catalog.tablesByLocation().connect(hdfs);
    put("dropped", "hdfs://one/dropped");
    for (int i = 0; i < 450; i++) {
      put("t" + i, "hdfs://one/t" + i);
    }
  }

  private void connect(String... settings) {
    client = InMemoryMetastore.connectTo(metastore.uri(), settings);
    catalog =
        MetastoreFixture.catalog(
            MetastoreFixture.router(client),
            StorageFixture.config("nyala.catalog.events.poll.interval", "0"));
  }

  @AfterEach
  void stop() {
    catalog.close();
    client.close();
    metastore.close();
  }

  private GetTablesResult load(GetTablesRequest request) throws TException {
    List<String> names =
        request.isSetTblNames() ? request.getTblNames() : List.copyOf(tables.keySet());
    if (!request.isSetProjectionSpec()) {
      if (fails.test(names)) {
        throw new MetaException("broken");
      }
      loadedWhole.addAll(names);
    } else if (isHive3) {
      throw new InvalidOperationException("no projection");
    }
    return new GetTablesResult(
        names.stream().filter(tables::containsKey).map(tables::get).toList());
  }

  private GetPartitionsResponse load(GetPartitionsRequest request) {
    Partition partition = new Partition();
    partition.addToValues("1");
    partition.setSd(new StorageDescriptor());
    partition.getSd().setLocation(partitionLocations.get(request.getTblName()));
    PartitionSpec group = new PartitionSpec();
    group.setPartitionList(new PartitionListComposingSpec(List.of(partition)));
    return new GetPartitionsResponse(List.of(group));
  }

  private void put(String name, String location) {
    Table table = new Table();
    table.setDbName("db");
    table.setTableName(name);
    table.setSd(new StorageDescriptor());
    table.getSd().setLocation(location);
    tables.put(name, table);
  }

  private void putPartition(String table, String location) {
    tables.get(table).setPartitionKeys(List.of(new FieldSchema("p", "int", "")));
    partitionLocations.put(table, location);
  }

  private void write(String name) throws IOException {
    var file = directory.toPath().resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "1");
  }

  private List<String> otherOwners() {
    loadedWhole.clear();
    return catalog
        .tablesByLocation()
        .ownersIn(
            hdfs,
            List.of(new Path("hdfs://one/dropped")),
            owner -> owner.table().equals("dropped"),
            needsSharers)
        .values()
        .stream()
        .flatMap(List::stream)
        .map(DirectoryOwner::table)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"in", "_in/deep", "p=2", "p=1/in", "data"})
  void aNewPartitionInsideCountsAtOnce(String subdirectory) throws IOException {
    metastore.on("get_partition_names", database -> List.of("p=1"));
    write("one/dropped/p=1/delta_1_1/rows");
    assertThat(otherOwners()).isEmpty();
    assertThat(otherOwners()).isEmpty();
    assertThat(loadedWhole).isEmpty();
    write("one/dropped/" + subdirectory + "/rows");
    putPartition("t1", "hdfs://one/dropped/" + subdirectory);
    assertThat(otherOwners()).containsExactly("t1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDropFindsOwnersThatHaveJustBegunToShareItsFiles(boolean hive3) throws IOException {
    isHive3 = hive3;
    needsSharers = true;
    assertThat(otherOwners()).isEmpty();
    write("one/dropped/rows");

    putPartition("t1", "hdfs://one/dropped");
    put("t2", "hdfs://one/dropped");

    assertThat(otherOwners()).containsExactlyInAnyOrder("t1", "t2");
  }

  @Test
  void tablesWithRelocatedPartitionsAreReadAgainFirst() {
    for (int i = 0; i < 100; i++) {
      putPartition("t" + i, "hdfs://one/t" + i + "/p=1");
    }
    putPartition("t99", "hdfs://one/far");
    assertThat(otherOwners()).isEmpty();
    putPartition("t99", "hdfs://one/dropped");
    assertThat(otherOwners()).containsExactly("t99");
    assertThat(loadedWhole).hasSize(40);
  }

  @Test
  void nothingIsAnsweredWhileTheDirectoryOfATableIsUnknown() {
    isHive3 = true;
    fails = names -> names.contains("t1");
    assertThatThrownBy(() -> catalog.tablesByLocation().tablesOverlapping("/t1"))
        .hasMessageContaining("fails to describe");
    metastore.on("get_table_names_by_filter", database -> List.of());
    assertThatThrownBy(this::otherOwners).hasMessageContaining("fails to describe");
    fails = names -> false;
    assertThat(otherOwners()).isEmpty();
    assertThat(loadedWhole).containsExactly("t1");
  }

  @Test
  void aBrokenTableHidesNoOtherAndProtectsUnexplainedFiles() throws IOException {
    fails = names -> names.contains("t1");
    putPartition("t2", "hdfs://one/dropped/known");
    write("one/dropped/known/rows");
    assertThat(otherOwners()).containsExactly("t2");
    write("one/dropped/unknown/rows");
    assertThatThrownBy(this::otherOwners)
        .hasMessageContaining("fails to describe")
        .hasMessageNotContaining("t1");
    fails = names -> false;
    assertThat(otherOwners()).containsExactly("t2");
  }

  @Test
  @Tag("ci")
  void aBatchThatTimesOutIsHalved() {
    catalog.close();
    client.close();
    connect("nyala.metastore.timeout", "5000", "nyala.metastore.retry.duration", "0");
    Semaphore end = new Semaphore(0);
    fails =
        names -> {
          end.acquireUninterruptibly(names.size() > 300 ? 1 : 0);
          return false;
        };
    putPartition("t1", "hdfs://one/dropped");
    try {
      assertThat(otherOwners()).containsExactly("t1");
    } finally {
      end.release(100);
    }
  }

  @Test
  void aStatementWaitsForOneLoadIfItsLocationExists() throws IOException {
    assertThat(otherOwners()).isEmpty();
    loadedWhole.clear();
    write("one/far/rows");
    putPartition("t1", "hdfs://one/far");
    var lookups = catalog.tablesByLocation().lookupsOfStatement();
    assertThat(lookups.get().apply("hdfs://one/new")).isEmpty();
    assertThat(loadedWhole).isEmpty();
    assertThat(lookups.get().apply("hdfs://one/far")).hasSize(1);
    assertThat(lookups.get().apply("hdfs://one/far")).hasSize(1);
    assertThat(loadedWhole).containsOnlyOnce("t2");
  }

  private void importIntoT1(Doubt doubt, String... directories) {
    metastore.on("get_table_names_by_filter", database -> List.of("t1"));
    Table table = tables.get("t1");
    table.setTableType("EXTERNAL_TABLE");
    table.getSd().setCols(List.of());
    table.setParameters(Map.of("metadata_location", "m", "migrated", "true"));
    catalog.tablesByLocation().useImports(any -> new Imports(Set.of(directories), doubt));
  }

  private void overwrite(String directory) {
    hdfs.userFiles()
        .requireSharedOnPurpose(
            Optional.empty(), List.of(new Path("hdfs://one/" + directory)), 0, "overwrite");
  }

  @Test
  void overwritesAndMergesFindFreshImportsWithoutALoad() {
    assertThat(otherOwners()).isEmpty();
    loadedWhole.clear();
    importIntoT1(Doubt.NONE, "hdfs://one/far");
    assertThatThrownBy(() -> overwrite("far")).hasMessageContaining("Iceberg's format");
    importIntoT1(Doubt.NONE, "hdfs://one/t2");
    assertThat(catalog.tablesByLocation().tablesOverlapping("hdfs://one/t2")).hasSize(2);
    assertThat(loadedWhole).containsOnly("t1");
  }

  @Test
  void unreadableManifestsFailClosedAndKeepKnownImports() throws IOException {
    for (String file : List.of("one/dropped/rows", "one/t2/rows", "one/db/t/rows")) {
      write(file);
      Files.writeString(directory.toPath().resolve(file), "PAR1");
    }
    importIntoT1(Doubt.NONE, "hdfs://one/far");
    assertThat(otherOwners()).isEmpty();
    importIntoT1(Doubt.EVERYWHERE);
    assertThatThrownBy(() -> overwrite("t2")).hasMessageContaining("are unreadable");
    assertThatThrownBy(this::otherOwners).hasMessageContaining("are unreadable");
    importIntoT1(Doubt.IN_DATABASE);
    overwrite("t2");
    assertThatThrownBy(() -> overwrite("db/t")).hasMessageContaining("are unreadable");
    importIntoT1(Doubt.NOWHERE);
    overwrite("db/t");
    assertThatThrownBy(() -> overwrite("far")).hasMessageContaining("Iceberg's format");
  }

  @Test
  void simpleTablesAreNotLoadedWhole() {
    metastore.on("get_table_names_by_filter", database -> List.of("t1"));
    tables.get("t1").setParameters(Map.of("metadata_location", "", "write.data.path", "/dropped"));
    put("t2", "hdfs://one/dropped");
    assertThat(otherOwners()).containsExactlyInAnyOrder("t1", "t2");
    assertThat(loadedWhole).containsExactly("t1");
  }

  @Test
  void hive3LoadsOnlyNewAndAlteredTables() {
    isHive3 = true;
    assertThat(otherOwners()).isEmpty();
    assertThat(loadedWhole).hasSize(tables.size());
    put("new", "hdfs://one/dropped");
    put("t1", "hdfs://one/dropped");
    metastore.on("get_table_names_by_filter", database -> List.of("t1"));
    assertThat(otherOwners()).containsExactlyInAnyOrder("new", "t1");
    assertThat(loadedWhole).containsExactlyInAnyOrder("new", "t1");
    tables.remove("new");
    assertThat(otherOwners()).containsExactly("t1");
  }

  @Test
  void anEqualPathCountsUnlessItIsProvenToHoldOtherFiles() throws IOException {
    write("one/dropped/rows");
    write("two/dropped/others");
    for (String name : List.of("two", "router", "unconfigured")) {
      put(name, "hdfs://" + name + "/dropped");
    }
    assertThat(otherOwners()).containsExactlyInAnyOrder("router", "unconfigured");
  }
}
