/**
 * Contains the JSON parser and the path evaluator for the SQL function {@code get_json_object}.
 * {@link io.nyala.semantics.json.JsonReader} parses a document, and a path selects a value in it.
 * This package is not a general JSON library: numbers and escapes are printed as Hive prints them.
 * Read first: {@link io.nyala.semantics.json.JsonPath}.
 */
@NullMarked
package io.nyala.semantics.json;

import org.jspecify.annotations.NullMarked;
