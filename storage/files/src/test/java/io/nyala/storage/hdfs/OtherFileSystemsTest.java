package io.nyala.storage.hdfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.storage.config.FileSystemConfig;
import io.nyala.storage.filesystem.KnownFileSystems;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Only the file systems that the operator has configured can be used, and no directory has a name
 * that is overlooked. No test here opens a connection: the connectors are not on the class path.
 */
class OtherFileSystemsTest {
  private static final String AZURE = "abfs://data@account.dfs.example";
  private static final FileSystemConfig CONFIG =
      new FileSystemConfig(
          List.of("s3a://pond", AZURE, "gs://pond/", "ofs://ozone", "hdfs://router"),
          List.of("gs://pond"),
          List.of("hdfs://router/all=hdfs://cluster/data"));

  private static Configuration site() {
    Configuration site = new Configuration();
    site.set("fs.defaultFS", "hdfs://cluster");
    site.set("dfs.nameservices", "cluster");
    String links = "fs.viewfs.mounttable.View.link";
    site.set(links + "./sales", "hdfs://cluster/data/sales/");
    site.set(links + "./top/home", "hdfs://cluster/user");
    site.set(links + "./old", "hdfs://cluster/data/.snapshot/s1");
    site.set(links + "./cold", "s3a://archive/cold");
    site.set(links + "Fallback", "hdfs://rest");
    return site;
  }

  private final Locations locations =
      new Locations(site(), CONFIG, List.of("hdfs://cluster/user/nyala/.nyala"));

  @ParameterizedTest
  @CsvSource({
    "S3A://Pond//a/../b/, s3a://pond/b",
    "s3a://pond/, s3a://pond/",
    "s3a://pond/user/nyala, s3a://pond/user/nyala",
    AZURE + "/a, " + AZURE + "/a",
    "gs://pond/a, gs://pond/a",
    "hdfs://rest/a, hdfs://rest/a",
    "ofs://ozone/volume/bucket/a, ofs://ozone/volume/bucket/a",
    "viewfs://view/sales/a, viewfs://View/sales/a"
  })
  void permittedFileSystemsHaveOneForm(String location, String expected) {
    assertThat(locations.normalize(location)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3a://pond2/a",
        "s3a://pond.other/a",
        "s3a://pond:9/a",
        "s3a://key:secret@pond/a",
        "s3://pond/a",
        "s3a:///a",
        "s3a://archive/cold/a",
        "abfs://other@account.dfs.example/a",
        "abfss://data@account.dfs.example/a",
        AZURE + "/secret./a",
        AZURE + "/open\\..\\secret",
        "hdfs://unknown/a",
        "webhdfs://cluster/a",
        "file:///a",
        "viewfs://view/old/a",
        "viewfs://view/top",
        "viewfs://view/top/home/nyala/.nyala/commits"
      })
  void otherPlacesAreRefused(String location) {
    assertThatThrownBy(() -> locations.normalize(location)).hasMessageContaining("cannot be used");
  }

  @Test
  void allNamesOfADirectoryAreFound() {
    List<String> names =
        List.of(
            "viewfs://View/sales/a", "hdfs://cluster/data/sales/a", "hdfs://router/all/sales/a");
    for (String name : names) {
      assertThat(locations.namesOf(name)).containsExactlyInAnyOrderElementsOf(names);
    }
    assertThat(locations.namesOf("hdfs://cluster/database")).hasSize(1);
    assertThat(locations.namesOf("hdfs://rest/a")).contains("viewfs://View/a");
    assertThat(locations.namesOf("hdfs://rest/sales")).as("hidden by a link").hasSize(1);
    assertThat(locations.namesAtAndBelow("hdfs://router/all")).contains("viewfs://View/sales");
  }

  @Test
  void twoNamesOfAFileAreTheSamePlace() {
    KnownFileSystems known = new KnownFileSystems(site(), CONFIG);
    assertThat(known.resolveToSamePath(new Path("hdfs://router/all/a"), new Path("/data/a")))
        .isTrue();
    assertThat(known.resolveToSamePath(new Path("hdfs://router/all/a"), new Path("/all/a")))
        .isFalse();
  }

  @Test
  void aLinkWhoseNamesAreUnknownRefusesAllPaths() {
    Configuration site = site();
    site.set("fs.viewfs.mounttable.View.linkRegex.^/(?<a>\\w+)", "hdfs://cluster/$a");
    assertThatThrownBy(() -> new Locations(site, CONFIG, List.of()).namesOf("hdfs://cluster/a"))
        .hasMessageContaining("linkRegex");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "file:///a",
        "s3a://other/a",
        "s3a://archive/colder",
        "har://file-localhost/a.har"
      })
  void locationsFromTheMetastoreAreCheckedToo(String location) {
    assertThatThrownBy(() -> new HdfsAccess(site(), CONFIG).statusOrNull(new Path(location)))
        .hasMessageContaining("nyala.storage.filesystems");
  }

  @ParameterizedTest
  @CsvSource({
    "s3a://pond/a, s3",
    "viewfs://View/cold/a, s3",
    AZURE + "/a, azure",
    "gs://pond/a, gcs",
    "ofs://ozone/a, ozone"
  })
  void aMissingConnectorNamesItsCommand(String location, String addOn) {
    assertThatThrownBy(() -> new HdfsAccess(site(), CONFIG).statusOrNull(new Path(location)))
        .hasMessageContaining("'nyala add " + addOn + "'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"har:///a.har", "har://hdfs-cluster/a.har", "webhdfs://cluster/a", "hdfs://b/a"})
  void registeredTablesInAnHdfsStayReachable(String location) {
    assertThat(new KnownFileSystems(site(), CONFIG).isOpenableByServer(new Path(location)))
        .isTrue();
  }

  @Test
  void underImpersonationAnObjectStoreNeedsTheOperatorsConsent() {
    Configuration site = site();
    site.set(HdfsAccess.IMPERSONATION_KEY, "true");
    HdfsAccess alice = new HdfsAccess(site, CONFIG).asUser("alice");
    for (String location : List.of("s3a://pond/a", AZURE + "/a", "viewfs://View/cold/a")) {
      assertThatThrownBy(() -> alice.statusOrNull(new Path(location)))
          .hasMessageContaining(FileSystemConfig.SHARED_CREDENTIALS_KEY_NAME);
    }
    assertThatThrownBy(() -> alice.statusOrNull(new Path("gs://pond/a")))
        .as("gets as far as the connector")
        .hasMessageContaining("nyala add gcs");
  }

  @ParameterizedTest
  @ValueSource(strings = {"file:///", "file://host", "pond", "s3a://pond/directory", "s3a://*"})
  void onlyWholeSharedFileSystemsCanBePermitted(String entry) {
    FileSystemConfig config = new FileSystemConfig(List.of(entry), List.of(), List.of());
    assertThatThrownBy(() -> new KnownFileSystems(site(), config)).hasMessageContaining(entry);
  }

  @ParameterizedTest
  @CsvSource({
    "viewfs://View/sales/a, /b, true",
    "viewfs://View/sales/a, viewfs://View/b, false",
    "s3a://pond/a, /a, false",
    "ofs://ozone/v/one/a, ofs://ozone/v/one/b/c, true",
    "ofs://ozone/v/one/a, ofs://ozone/v/two/a, false"
  })
  void renamesStayWithinOneFileSystem(String source, String target, boolean expected) {
    assertThat(new KnownFileSystems(site(), CONFIG).canRename(new Path(source), new Path(target)))
        .isEqualTo(expected);
  }
}
