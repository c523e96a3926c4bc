package io.nyala.sandbox.control.command;

import io.nyala.cli.command.RunningSandbox;
import io.nyala.cli.command.SandboxDirectoryOption;
import io.nyala.cli.command.SandboxPlugin;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Gets a new Kerberos ticket from the sandbox (Nyala's local test cluster) for {@code nyala import}
 * and {@code nyala export}. Those commands cannot log in themselves, because the sandbox's login
 * code is not on their class path. Prints the path of the ticket cache, the path of krb5.conf, and
 * the JDBC URL, each on its own line.
 */
@Command(name = "login", hidden = true)
final class LoginCommand implements Callable<Integer> {
  @Mixin private SandboxDirectoryOption dataDirectoryOption;

  @Option(names = "--principal", defaultValue = SandboxPlugin.DEFAULT_USER)
  private String principal;

  @Override
  public Integer call() throws Exception {
    RunningSandbox sandbox = dataDirectoryOption.requireRunning();
    System.out.println(sandbox.refreshTicketCache(principal));
    System.out.println(sandbox.krb5Conf());
    System.out.println(sandbox.jdbcUrl("nyala", "default"));
    return 0;
  }
}
