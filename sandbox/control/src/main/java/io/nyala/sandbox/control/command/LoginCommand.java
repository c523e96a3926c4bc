package io.nyala.sandbox.control.command;

import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.TicketCaches;
import java.nio.file.Path;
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
  @Mixin private DataDirectoryOption dataDirectoryOption;

  @Option(names = "--principal", defaultValue = SandboxPrincipals.ANALYST)
  private String principal;

  @Override
  public Integer call() throws Exception {
    Sandbox sandbox = dataDirectoryOption.runningSandbox();
    String user = SandboxPrincipals.withoutRealm(principal);
    Path cache = TicketCaches.refresh(sandbox.layout(), sandbox.ports(), user);
    System.out.println(cache);
    System.out.println(sandbox.layout().krb5Conf());
    System.out.println(sandbox.jdbcUrl("nyala", "default"));
    return 0;
  }
}
