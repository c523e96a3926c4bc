package io.nyala.storage.hdfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.error.NyalaException;
import io.nyala.storage.config.FileSystemConfig;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LocationsTest {
  private final Locations locations =
      new Locations(
          siteOf("hdfs://cluster"),
          FileSystemConfig.DEFAULT,
          List.of("/user/nyala/.nyala/commits"));

  @ParameterizedTest
  @CsvSource({
    "/data/x, hdfs://cluster/data/x",
    "/data/x/, hdfs://cluster/data/x",
    "/data///x//, hdfs://cluster/data/x",
    "/data/../secret, hdfs://cluster/secret",
    "/data/./x/../../secret/, hdfs://cluster/secret",
    "hdfs://cluster/data/../secret, hdfs://cluster/secret",
    "HDFS://Cluster/secret, hdfs://cluster/secret",
    "hdfs:///secret, hdfs://cluster/secret",
    "hdfs:/secret, hdfs://cluster/secret",
    "/data/a b%2F=c, hdfs://cluster/data/a b%2F=c"
  })
  void everySpellingHasOneForm(String location, String expected) {
    assertThat(locations.normalize(location)).isEqualTo(expected);
    assertThat(locations.normalize(expected)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "data/x",
        "../x",
        "/../x",
        "hdfs://cluster/../x",
        "file:///etc",
        "file:/etc",
        "FILE:///etc",
        "http://host/x",
        "har://hdfs-cluster/x.har",
        "viewfs:///x",
        "viewfs://unknown/x",
        "hdfs://other:8020/data",
        "s3a://lake/x",
        "/x\u0000y",
        "/x\ny",
        ":",
        "hdfs:relative",
        "//host/x",
        "hdfs://hdfs@cluster/secret",
        "/",
        "/user/nyala",
        "/user/nyala/.nyala/commits",
        "/user/nyala/.nyala/commits/x.commit",
        "/user/nyala/.nyala/x/../commits",
        "hdfs://other:8020/user/nyala/.nyala/commits",
        "/data/.snapshot/s1/orders",
        "/data/x/../.snapshot",
        "hdfs://cluster/.reserved/.inodes/16387",
        "/user/hive/.Trash/Current/data/orders"
      })
  void whatNamesNoSharedPlaceIsRefused(String location) {
    assertThatThrownBy(() -> locations.normalize(location))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining("cannot be used");
  }

  @ParameterizedTest
  @CsvSource({
    "hdfs://localhost:24820/secret, hdfs://cluster/secret",
    "hdfs://LOCALHOST:24821/secret, hdfs://cluster/secret",
    "hdfs://127.0.0.1:24821/secret, hdfs://cluster/secret",
    "hdfs://localhost/secret, hdfs://other/secret",
    "hdfs://127.0.0.1:8020/secret, hdfs://other/secret",
    "hdfs://cluster/secret, hdfs://cluster/secret",
    "hdfs://other/secret, hdfs://other/secret",
    "hdfs://cluster:8020/secret, hdfs://cluster/secret",
    "/secret, hdfs://cluster/secret"
  })
  void aNameNodeMeansItsFileSystem(String location, String expected) {
    Configuration site = new Configuration(false);
    site.set("fs.defaultFS", "hdfs://cluster");
    site.set("dfs.nameservices", "cluster, other");
    site.set("dfs.ha.namenodes.cluster", "a,b");
    site.set("dfs.namenode.rpc-address.cluster.a", "localhost:24820");
    site.set("dfs.namenode.rpc-address.cluster.b", "localhost:24821");
    site.set("dfs.namenode.rpc-address.other", "localhost:8020");
    assertThat(new Locations(site, FileSystemConfig.DEFAULT, List.of()).normalize(location))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"hdfs://cluster:8020", "hdfs://localhost:24820"})
  void theNameserviceOfTheDefaultFileSystemHasItsName(String defaultFileSystem) {
    Configuration site = new Configuration(false);
    site.set("fs.defaultFS", defaultFileSystem);
    site.set("dfs.nameservices", "cluster");
    site.set("dfs.namenode.rpc-address.cluster", "localhost:24820");
    for (String name : List.of("", "hdfs://cluster", "hdfs://127.0.0.1:24820")) {
      assertThat(new Locations(site, FileSystemConfig.DEFAULT, List.of()).normalize(name + "/a"))
          .isEqualTo(defaultFileSystem + "/a");
    }
  }

  @Test
  void aSingleNameNodeHasOneNameToo() {
    Configuration site = new Configuration(false);
    site.set("fs.defaultFS", "hdfs://localhost:8020");
    Locations single = new Locations(site, FileSystemConfig.DEFAULT, List.of());
    assertThat(single.normalize("hdfs://127.0.0.1/secret"))
        .isEqualTo(single.normalize("/secret"))
        .isEqualTo("hdfs://localhost:8020/secret");
  }

  private static Configuration siteOf(String defaultFileSystem) {
    Configuration site = new Configuration(false);
    site.set("fs.defaultFS", defaultFileSystem);
    return site;
  }
}
