package io.nyala.server.provisioning;

import io.nyala.server.access.RemoteTableAccess;
import io.nyala.spi.tenant.TenantServer;
import io.nyala.storage.metastore.edit.ConnectorStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Checks that a tenant's servers and connectors give it no data of others.
 *
 * @param brokersWithLogin the Kafka brokers at which Nyala logs in, each as {@code host:port}
 */
public record TenantServerChecks(Set<String> brokersWithLogin, ConnectorStore connectors) {
  void requireOwnData(TenantDeclaration declaration, List<StoredTenant> others) {
    for (String entry : declaration.servers()) {
      TenantServer server = TenantServer.parse(entry);
      String example = server.address() + "/" + declaration.name() + "_*";
      if (server.coversAllTopics() && brokersWithLogin.contains(server.hostAndPort())) {
        throw DeclarationReader.invalid(
            "servers names %s, where Nyala's login can read the topics of other teams; name the topics, as in \"%s\""
                .formatted(entry, example));
      }
      for (StoredTenant other : others) {
        if (server.policyUrls().stream()
            .anyMatch(url -> other.urls().stream().anyMatch(taken -> overlaps(url, taken)))) {
          throw DeclarationReader.invalid(
              "servers names %s, where the tenant %s has data; to share a server, give each tenant its own topics or databases, as in \"%s\""
                  .formatted(entry, other.name(), example));
        }
      }
    }
  }

  private static boolean overlaps(String url, String other) {
    return prefixOf(url).startsWith(prefixOf(other)) || prefixOf(other).startsWith(prefixOf(url));
  }

  private static String prefixOf(String url) {
    return (url.endsWith("*") ? url.substring(0, url.length() - 1) : url + "/")
        .toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the URLs of the connectors that a tenant with a database server may create: one with
   * the name of each of its databases. Leaves out a connector that somebody else has created.
   *
   * @param claimedUrls the URLs that the tenant has already
   */
  List<String> connectorUrls(
      TenantDeclaration declaration, List<String> claimedUrls, ChangePlan plan) {
    List<String> urls = new ArrayList<>();
    if (declaration.servers().stream()
        .map(TenantServer::parse)
        .anyMatch(TenantServer::isDatabase)) {
      for (String database : declaration.databases()) {
        String url = RemoteTableAccess.connectorObject(database).path();
        if (claimedUrls.contains(url) || connectors.find(database).isEmpty()) {
          urls.add(url);
        } else {
          plan.warn(
              "the connector " + database + " exists already, so the tenant gets no rights on it");
        }
      }
    }
    return urls;
  }
}
