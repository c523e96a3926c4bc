package io.nyala.server.setup.init;

import io.nyala.spi.config.ConfigKey;

/** Builds the text of a site file in Hadoop's format, with comments. */
final class SiteXml {
  private final StringBuilder text = new StringBuilder();

  SiteXml(String header) {
    text.append("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n").append(formatComment("", header));
    text.append("<configuration>\n");
  }

  /** Adds one of Nyala's keys, with its documentation as a comment. */
  SiteXml add(ConfigKey<?> key, Object value) {
    text.append('\n').append(formatComment("  ", key.documentation()));
    return add(key.name(), value.toString());
  }

  SiteXml add(String name, String value) {
    text.append("  ").append(property(name, value)).append('\n');
    return this;
  }

  /** Returns a property element. The name and the value are escaped. */
  static String property(String name, String value) {
    return "<property><name>"
        + escape(name)
        + "</name><value>"
        + escape(value)
        + "</value></property>";
  }

  private static String escape(String value) {
    return value.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }

  /**
   * Formats text as an XML comment, wrapped at 100 characters. Separates consecutive hyphens with a
   * space, because XML does not allow them in a comment.
   */
  private static String formatComment(String indent, String words) {
    String lines =
        words.replaceAll("-(?=-)", "- ").replaceAll("(.{1,100})(?: +|$)", "$1\n").strip();
    return indent + "<!-- " + lines.replace("\n", "\n" + indent + "     ") + " -->\n";
  }

  String build() {
    return text + "</configuration>\n";
  }
}
