package io.nyala.server.web.connect;

import io.nyala.server.web.FileDownload;
import io.nyala.server.web.WebException;
import io.nyala.server.web.WebRequest;
import io.nyala.server.web.WebRoutes;
import io.nyala.server.web.connect.DriverJar.LoadedJar;
import io.nyala.transport.sasl.QualityOfProtection;
import java.util.List;
import java.util.Optional;

/**
 * Serves the web page "Connect", which offers the JDBC driver and the settings of client tools.
 * Every authenticated user may call these routes: they show no data and no metadata, only what a
 * client must know to log in. The routes take no parameters, and use nothing of a request except
 * the authenticated user name.
 */
public record ConnectRoutes(ClusterAddresses addresses, DriverJar driver) {
  private static final String DRIVER_PATH = "/api/v1/jdbc-driver";

  private record DriverFacts(String path, String fileName, int bytes, String sha256) {}

  private record ToolAnswer(String id, String name, List<ToolSettings> parts) {}

  private record ChoiceAnswer(
      String id, String title, boolean isEncrypted, List<ToolAnswer> tools) {}

  private record ConnectAnswer(
      Optional<DriverFacts> driver, List<ChoiceAnswer> choices, List<ToolSettings> flight) {}

  public void addTo(WebRoutes routes) {
    routes.addGet("/api/ui/connect", this::describePage);
    routes.addGet(DRIVER_PATH, request -> download());
  }

  private FileDownload download() {
    return driver
        .load()
        .map(LoadedJar::download)
        .orElseThrow(
            () ->
                WebException.notFound(
                    "This coordinator cannot read the JDBC driver in lib/jdbc. Ask an administrator"
                        + " to look into the coordinator's log."));
  }

  private ConnectAnswer describePage(WebRequest request) {
    return new ConnectAnswer(
        driver.load().map(ConnectRoutes::describeDriver),
        addresses.choices().stream().map(choice -> describe(choice, request.user())).toList(),
        addresses.flightTools().map(tools -> tools.settings(request.user())).orElse(List.of()));
  }

  private static DriverFacts describeDriver(LoadedJar jar) {
    FileDownload file = jar.download();
    return new DriverFacts(DRIVER_PATH, file.fileName(), file.content().remaining(), jar.sha256());
  }

  private static ChoiceAnswer describe(ConnectionChoice choice, String user) {
    ClientListener listener = choice.listener();
    return new ChoiceAnswer(
        choice.id(),
        choice.title(),
        listener.usesTls() || listener.protections().contains(QualityOfProtection.PRIVACY),
        List.of(
            new ToolAnswer("jdbc", "JDBC", List.of(JdbcTools.java(choice))),
            new ToolAnswer("beeline", "Beeline", List.of(JdbcTools.beeline(choice, user))),
            new ToolAnswer("dbeaver", "DBeaver", List.of(JdbcTools.dbeaver(choice))),
            new ToolAnswer(
                "tableau",
                "Tableau",
                List.of(OdbcTools.tableau(choice), JdbcTools.tableau(choice))),
            new ToolAnswer(
                "power-bi", "Power BI", List.of(OdbcTools.powerQuery(choice, "Get Data, ODBC"))),
            new ToolAnswer(
                "excel",
                "Excel",
                List.of(
                    OdbcTools.powerQuery(choice, "Data, Get Data, From Other Sources, From ODBC"))),
            new ToolAnswer("python", "Python", PythonTools.settings(choice, user))));
  }
}
