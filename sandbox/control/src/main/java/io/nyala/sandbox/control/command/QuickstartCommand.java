package io.nyala.sandbox.control.command;

import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxOptions;
import io.nyala.sandbox.control.SandboxStatus;
import io.nyala.sandbox.control.data.SampleData;
import io.nyala.sandbox.control.tour.GuidedTour;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts a sandbox, loads sample data and shows the guided tour. */
@Command(
    name = "quickstart",
    mixinStandardHelpOptions = true,
    description =
        "Starts a sandbox (a local test cluster), loads sample data, shows a guided tour and keeps"
            + " running until you press Ctrl-C.")
final class QuickstartCommand implements Callable<Integer> {
  @Mixin private DataDirectoryOption dataDirectoryOption;
  @Mixin private CoordinatorCountOption coordinatorCountOption;

  @Option(
      names = "--scale",
      defaultValue = "0.1",
      description = "TPC-H scale factor of the sample data (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(names = "--no-tour", description = "Skip the guided tour.")
  private boolean skipsTour;

  @Option(
      names = "--keep",
      description = "Return after the tour and leave the sandbox running in the background.")
  private boolean keepsSandboxRunning;

  @Override
  public Integer call() throws Exception {
    Sandbox sandbox = dataDirectoryOption.sandbox();
    SandboxOptions options =
        coordinatorCountOption.applyTo(
            SandboxOptions.ofDefaultServices()
                .withService(SandboxOptions.KAFKA)
                .withService(SandboxOptions.DATABASE),
            sandbox);
    Thread hook = SandboxShutdownHook.stopOnInterrupt(sandbox);
    System.out.println("Starting the sandbox in " + sandbox.layout().root());
    ConsoleProgress progress = new ConsoleProgress(System.out);
    sandbox.start(options, progress);
    System.out.println("Loading sample data, TPC-H at scale " + scale);
    new SampleData(sandbox).load(scale, progress);
    boolean tourSucceeded = skipsTour || new GuidedTour(sandbox, System.out).run();
    StatusPage.print(SandboxStatus.of(sandbox), System.out);
    if (keepsSandboxRunning) {
      Runtime.getRuntime().removeShutdownHook(hook);
      System.out.println(
          "The sandbox keeps running in the background. To stop it, run: bin/nyala sandbox stop");
      return tourSucceeded ? 0 : 1;
    }
    System.out.println("Press Ctrl-C to stop the sandbox. Its data is kept.");
    sandbox.awaitAllProcessesExit();
    System.out.println("The sandbox has stopped.");
    return 0;
  }
}
