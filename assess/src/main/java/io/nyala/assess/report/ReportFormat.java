package io.nyala.assess.report;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;

/** The forms in which a report is written. */
public enum ReportFormat {
  TEXT,
  JSON,
  HTML;

  /** The columns of a table of totals. */
  static final List<Verdict> COLUMNS =
      List.of(Verdict.WORKS, Verdict.DIFFERENT, Verdict.REFUSED, Verdict.NOT_JUDGED);

  public void write(Report report, PrintWriter out) throws IOException {
    switch (this) {
      case TEXT -> new TextReport(report, out).write();
      case JSON -> JsonReport.write(report, out);
      case HTML -> new HtmlReport(report, out).write();
    }
    out.flush();
  }
}
