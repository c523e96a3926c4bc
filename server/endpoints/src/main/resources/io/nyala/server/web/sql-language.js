// @ts-check
// The keywords of HiveQL that people type often, and the colours of the editor.

import {HighlightStyle, StreamLanguage, syntaxHighlighting} from '@codemirror/language';
import {tags} from '@lezer/highlight';

export const KEYWORDS = new Set(
  `add all alter analyze and array as asc between bigint binary boolean by cascade case cast change char cluster column
  columns comment compute create cross cube current current_date current_timestamp database databases date decimal
  delete desc describe distinct distribute double drop else end except exists explain extended external false first
  float following for formatted from full function functions grant group grouping having iceberg if in inner inpath
  insert int intersect interval into is join kill last lateral left like limit load location map matched materialized
  merge msck not null nulls of offset on or orc order outer over overwrite parquet partition partitioned partitions
  preceding qualify range rename repair replace reset revoke right rlike role roles rollup row rows select semi set sets
  show smallint sort statistics stored string struct table tables tablesample tblproperties temporary then timestamp
  tinyint to true truncate unbounded union update use using values varchar view views when where window with`.split(
    /\s+/,
  ),
);

/** For each text that opens a comment, a string or a name: the pattern of its rest, and its style. */
const ENCLOSED = new Map([
  ['/*', {rest: /^.*?\*\//, style: 'comment'}],
  ["'", {rest: /^(?:[^'\\]|\\.)*'/, style: 'string'}],
  ['"', {rest: /^(?:[^"\\]|\\.)*"/, style: 'string'}],
  ['`', {rest: /^[^`]*`/, style: null}],
]);

const hiveQl = StreamLanguage.define({
  languageData: {commentTokens: {line: '--'}},
  startState: () => ({opener: ''}),
  token(stream, state) {
    if (!state.opener && stream.match(/^(?:\/\*|['"`])/)) {
      state.opener = stream.current();
    }
    const enclosed = ENCLOSED.get(state.opener);
    if (enclosed) {
      if (stream.match(enclosed.rest)) {
        state.opener = '';
      } else {
        stream.skipToEnd();
      }
      return enclosed.style;
    }
    if (stream.match(/^--.*/)) {
      return 'comment';
    }
    if (stream.match(/^\d[\w.]*/)) {
      return 'number';
    }
    if (stream.match(/^\w+/)) {
      return KEYWORDS.has(stream.current().toLowerCase()) ? 'keyword' : null;
    }
    stream.next();
    return null;
  },
});

const colours = HighlightStyle.define([
  {tag: tags.keyword, color: 'var(--accent)', fontWeight: '600'},
  {tag: tags.string, color: 'var(--good)'},
  {tag: tags.number, color: 'var(--warn)'},
  {tag: tags.comment, color: 'var(--quiet)', fontStyle: 'italic'},
]);

export const sqlLanguage = [hiveQl, syntaxHighlighting(colours)];
