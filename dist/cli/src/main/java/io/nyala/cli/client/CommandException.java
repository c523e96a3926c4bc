package io.nyala.cli.client;

/** Ends a command. The message tells the user what failed and what to do next. */
public final class CommandException extends RuntimeException {
  public CommandException(String message) {
    super(message);
  }

  public CommandException(String message, Throwable cause) {
    super(message, cause);
  }
}
