package io.nyala.benchmarks.neighbour;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.nyala.benchmarks.neighbour.BackgroundLoad.Period;
import io.nyala.sandbox.control.Installation;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxLayout;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.data.KerberosUser;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Main class of the process that runs the JDBC clients that generate the background load (the noisy
 * neighbour). {@link NeighbourProcess} controls the process with pairs of lines on the standard
 * input:
 *
 * <ol>
 *   <li>The first line is the name of a {@link BackgroundLoadKind}, and starts that load.
 *   <li>The second line holds the start and the end of the measured period, and stops the load. The
 *       process answers with the units of work, such as queries, that were completed in the period.
 *       Both times are values of {@link System#nanoTime}, which all processes share on Linux.
 * </ol>
 */
public final class NeighbourClientMain {
  private NeighbourClientMain() {}

  /** The arguments are the directories of the sandbox and of the expected answers. */
  public static void main(String[] arguments) {
    try {
      serve(Path.of(arguments[0]), new NeighbourQueries(Path.of(arguments[1])));
      System.exit(0);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private static void serve(Path sandboxDirectory, NeighbourQueries queries) throws Exception {
    Sandbox sandbox = new Sandbox(new SandboxLayout(sandboxDirectory), Installation.current());
    KerberosUser user = KerberosUser.login(sandbox, SandboxPrincipals.ADMINISTRATOR);
    int sessions =
        Stream.of(BackgroundLoadKind.values())
            .mapToInt(BackgroundLoadKind::sessionCount)
            .max()
            .orElseThrow();
    List<Connection> connections = new ArrayList<>();
    while (connections.size() < sessions) {
      connections.add(user.connect("tpch"));
    }
    System.out.println("ready");
    BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String name = commands.readLine(); name != null; name = commands.readLine()) {
      BackgroundLoad load =
          new BackgroundLoad(BackgroundLoadKind.valueOf(name), connections, queries);
      String[] limits = requireNonNull(commands.readLine(), "the benchmark has ended").split(" ");
      Period period = new Period(Long.parseLong(limits[0]), Long.parseLong(limits[1]));
      System.out.println(
          load.stop().stream().mapToDouble(unit -> unit.fractionWithin(period)).sum());
    }
    for (Connection connection : connections) {
      connection.close();
    }
  }
}
