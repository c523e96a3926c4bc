package io.nyala.server.web.connect;

import java.util.ArrayList;
import java.util.List;

/**
 * One section of the instructions that the web page "Connect" shows for a client tool.
 *
 * @param steps sentences that tell the user what to do, and where to enter the fields
 * @param fields the values to copy; empty if the tool cannot connect in the chosen way
 * @param cautions sentences about risks, or the reason why the tool cannot connect
 */
record ToolSettings(
    String title, List<String> steps, List<ToolField> fields, List<String> cautions) {
  /** One connection setting: the label of its input field in the client tool, and its value. */
  record ToolField(String label, String value) {}

  /** Collects the parts of the settings. */
  static final class Builder {
    private final String title;
    private final List<String> steps = new ArrayList<>();
    private final List<ToolField> fields = new ArrayList<>();
    private final List<String> cautions = new ArrayList<>();

    Builder(String title) {
      this.title = title;
    }

    void addStep(String sentences) {
      steps.add(sentences);
    }

    void addField(String label, String value) {
      fields.add(new ToolField(label, value));
    }

    void addCaution(String sentences) {
      cautions.add(sentences);
    }

    ToolSettings build() {
      return new ToolSettings(
          title, List.copyOf(steps), List.copyOf(fields), List.copyOf(cautions));
    }
  }

  static ToolSettings unavailable(String title, String reason) {
    return new ToolSettings(title, List.of(), List.of(), List.of(reason));
  }

  /**
   * Returns a section that says why a tool cannot connect: the tool needs the Kerberos principal
   * {@code HTTP/<host>}, and the load balancer has no such principal.
   */
  static ToolSettings withoutHttpPrincipal(String title) {
    return unavailable(
        title,
        "The load balancer has no Kerberos principal HTTP/<host>, which this tool needs. Choose"
            + " another connection, or ask an administrator to add the principal to"
            + " nyala.kerberos.balancer.principals.");
  }
}
