package io.nyala.semantics.builtin;

import io.nyala.semantics.function.FunctionTable;

/**
 * Declares the functions that the planner implements itself: syntax such as CASE, window functions,
 * table functions, and session values such as current_user(). They are declared here only so that
 * SHOW FUNCTIONS lists them and DESCRIBE FUNCTION explains them.
 */
final class LanguageForms {
  private LanguageForms() {}

  static void addTo(FunctionTable t) {
    t.form(
        "case",
        "CASE a WHEN b THEN c [WHEN d THEN e]* [ELSE f] END - c where a = b, e where a = d, else f");
    t.form(
        "when",
        "CASE WHEN a THEN b [WHEN c THEN d]* [ELSE e] END - b where a is true, d where c is true, else e");
    t.form("in", "a IN (b, c, …) - true if a equals one of the values");
    t.form("current_database", "current_database() - the database that the session uses")
        .alias("current_schema");
    t.form("current_catalog", "current_catalog() - the catalog that the session uses");
    t.form("current_user", "current_user() - the user whose rights the session has");
    t.form("logged_in_user", "logged_in_user() - the user who logged in");
    t.form(
        "current_groups", "current_groups() - the groups of the user whose rights the session has");
    t.form(
        "grouping",
        "grouping(a, …) - a bit for each key: 1 if the row of GROUPING SETS aggregates"
            + " over the key");
    t.form("version", "version() - the version of the server");
    t.form("buildversion", "buildversion() - the version of the server and its build");
    addWindows(t);
    t.table("explode", "explode(a) - a row for each element of an array or entry of a map");
    t.table("posexplode", "posexplode(a) - a row for each element of an array, with its number");
    t.table("inline", "inline(a) - a row for each struct of an array, a column for each field");
    t.table("stack", "stack(n, a, b, …) - the values in n rows");
  }

  private static void addWindows(FunctionTable t) {
    t.window("row_number", "row_number() OVER (…) - the number of the row in its partition");
    t.window("rank", "rank() OVER (…) - the rank of the row, with gaps after equal rows");
    t.window("dense_rank", "dense_rank() OVER (…) - the rank of the row, without gaps");
    t.window("percent_rank", "percent_rank() OVER (…) - (rank - 1) / (rows - 1)");
    t.window(
        "cume_dist",
        "cume_dist() OVER (…) - the share of rows that sort before the row or equal to it");
    t.window(
        "ntile",
        "ntile(n) OVER (…) - the number of the row's part if the partition is divided"
            + " into n equal parts");
    t.window("lag", "lag(x[, n[, default]]) OVER (…) - x of the n-th row before, 1 unless given");
    t.window("lead", "lead(x[, n[, default]]) OVER (…) - x of the n-th row after, 1 unless given");
    t.window("first_value", "first_value(x) OVER (…) - x of the first row of the frame");
    t.window("last_value", "last_value(x) OVER (…) - x of the last row of the frame");
  }
}
