package io.nyala.server.setup.check;

import io.nyala.server.launcher.LauncherChecks;
import io.nyala.server.setup.WarehouseAcl;
import io.nyala.server.setup.check.Checklist.Step;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.fault.FaultConfig;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.client.MetastoreAddress;
import io.nyala.storage.metastore.client.NotificationLogCheck;
import io.nyala.storage.metastore.model.MetastoreVersion;
import io.nyala.storage.metastore.model.MetastoreVersion.Feature;
import io.nyala.storage.metastore.store.Metastore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.security.AccessControlException;

/** Checks the Hive Metastore of a coordinator, its notification log, and the warehouse in HDFS. */
record MetastoreChecks(
    Checklist checklist, CheckedProcess process, Step<Configuration> hadoopFilesStep) {
  private static final int MAX_LISTED_DIRECTORIES = 3;
  private static final String URIS_KEY = "hive.metastore.uris";
  private static final Remedies LOGIN_REMEDIES =
      Remedies.of(
              "Set hive.metastore.sasl.enabled and hive.metastore.kerberos.principal in"
                  + " hive-site.xml to the same values as on the metastore. If they are right,"
                  + " the metastore"
                  + " may have no rule for this principal: add the rule to"
                  + " hadoop.security.auth_to_local in its core-site.xml, and restart it.")
          .when(
              "GSS initiate failed",
              "Kerberos did not accept the metastore's principal. Correct"
                  + " hive.metastore.kerberos.principal, or the host name in hive.metastore.uris.");

  void run(Step<HdfsAccess> hdfs) {
    Step<MetastoreAddress> address =
        checklist.runStep(
            "metastore servers",
            Remedies.of("Copy the hive.metastore keys from the cluster's hive-site.xml."),
            () -> MetastoreAddress.from(hadoopFilesStep.value()),
            value ->
                ServerProbe.checkReachable(
                    value.servers().stream().map(Object::toString).toList(), 0, URIS_KEY));
    Step<CoordinatorStorage> storage =
        checklist.runStep(
            "metastore login",
            LOGIN_REMEDIES,
            () -> {
              address.requireSuccess();
              hdfs.requireSuccess();
              return openStorage();
            },
            value -> {
              int count = value.catalog().metastore().metastoreDatabases().size();
              return Finding.ok("The metastore listed its databases (" + count + ").");
            });
    checklist.check(
        "metastore version",
        Remedies.of(
            "Writes need the metastore's locks. Create the transaction tables of Hive's schema in"
                + " its database, or set nyala.metastore.locks=false; see docs/install/metastore.md."),
        () -> checkVersion(storage.value().catalog().metastore().router().metastore()));
    checklist.check(
        "notifications",
        LOGIN_REMEDIES,
        () -> {
          MetastoreVersion version = storage.value().catalog().metastore().version();
          return checkNotificationLog(address.value(), version);
        });
    boolean knowsTables = new TableChecks(checklist).run(storage);
    checklist.check(
        "warehouse",
        Remedies.of(
            "Correct the permissions of the directories; see docs/install/file-systems.md."),
        () -> checkWarehousePermissions(storage.value(), knowsTables));
  }

  private CoordinatorStorage openStorage() throws IOException {
    Map<String, String> values = process.site().asMap();
    values.put("nyala.metastore.retry.duration", "0");
    return new CoordinatorStorage(
        hadoopFilesStep.value(),
        StorageConfig.from(new SiteConfiguration(values)),
        "check-" + UUID.randomUUID(),
        HdfsChecks.serviceUser(),
        FaultConfig.from(process.site()));
  }

  private Finding checkVersion(Metastore metastore) {
    if (StorageConfig.from(process.site()).metastore().takesLocks()) {
      // The schemas of Hive 1 were often installed without the tables of locks.
      var unused = metastore.transactions().locks(Optional.of("default"), Optional.of("none"));
    }
    return describeVersion(metastore.version());
  }

  static Finding describeVersion(MetastoreVersion version) {
    String missing =
        version.missingFeatures().stream().map(Feature::toString).collect(Collectors.joining("; "));
    return Finding.ok(
        "The metastore runs %s.%s"
            .formatted(version, missing.isEmpty() ? "" : " It lacks: " + missing + "."));
  }

  private Finding checkNotificationLog(MetastoreAddress address, MetastoreVersion version) {
    if (!version.has(Feature.NOTIFICATION_LOG)) {
      return Finding.warning(
          "Changes by other engines will appear late, because %s does not log all changes."
              .formatted(version),
          "Only a metastore of Hive 3 or later avoids that; see docs/install/metastore.md.");
    }
    try (NotificationLogCheck check =
        new NotificationLogCheck(address, (int) process.timeout().toMillis())) {
      return check
          .whyEventsMayBeMissing()
          .map(reason ->
              Finding.warning(
                  "Changes by other engines will appear late, and drops in a large catalog will be slow, because "
                      + reason
                      + ".",
                  "Enable the metastore's notification log; see docs/install/metastore.md."))
          .orElse(Finding.ok("The metastore writes its notification log."));
    }
  }

  private Finding checkWarehousePermissions(CoordinatorStorage storage, boolean knowsTables)
      throws IOException {
    String user = HdfsChecks.serviceUser();
    List<String> exposed =
        LauncherChecks.exposedDirectories(process.site(), storage, user, knowsTables);
    for (String key :
        List.of("hive.metastore.warehouse.dir", "hive.metastore.warehouse.external.dir")) {
      String location = hadoopFilesStep.value().getTrimmed(key, "");
      if (location.isEmpty() || storage.hdfs().isImpersonating()) {
        continue;
      }
      Path directory = new Path(location);
      try {
        storage.hdfs().fileSystem(directory).access(directory, FsAction.ALL);
      } catch (AccessControlException e) {
        String metastore =
            hadoopFilesStep.value().getTrimmed(WarehouseAcl.METASTORE_PRINCIPAL_KEY, "");
        return Finding.warning(
            "The user %s lacks permission to read or write %s: %s"
                .formatted(user, location, HdfsAccess.firstLineOfMessage(e)),
            "Read \"Service user\" in docs/install/file-systems.md. Then, as the HDFS superuser, run: "
                + WarehouseAcl.of(user, metastore).command(location));
      } catch (java.io.FileNotFoundException e) {
        return Finding.warning(
            "The directory " + location + " does not exist.",
            "Correct " + key + " in hive-site.xml.");
      }
    }
    if (!exposed.isEmpty()) {
      return Finding.warning(
          "Users can bypass the policies by reading files in HDFS (%d findings): %s"
              .formatted(
                  exposed.size(),
                  exposed.stream().limit(MAX_LISTED_DIRECTORIES).collect(Collectors.joining("; "))),
          "Restrict the permissions of the directories; see docs/secure/overview.md.");
    }
    return Finding.ok("No problem was found in the permissions of the warehouse.");
  }
}
