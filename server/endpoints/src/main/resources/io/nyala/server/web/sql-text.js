// @ts-check
// Finds statements and positions in SQL text, with Hive's rules for quotes and comments.

/** @typedef {{from: number, to: number, text: string}} Statement a statement without its semicolon */

/** A comment, a string or a quoted name, which may be unfinished; a word; or any other character but white space. */
const TOKEN = /--.*|\/\*[\s\S]*?(?:\*\/|$)|'(?:[^'\\]+|\\[\s\S])*'?|"(?:[^"\\]+|\\[\s\S])*"?|`[^`]*`?|\w+|\S/g;

/** How the server names a position within a statement: `line 2:7`, with a column from 0. */
export const ERROR_POSITIONS = /\b[Ll]ine \d+:\d+/g;

/** @type {(token: string) => boolean} */
const isComment = token => token.startsWith('--') || token.startsWith('/*');

/** @type {(text: string) => string[]} */
export const tokensOf = text => (text.match(TOKEN) ?? []).filter(token => !isComment(token));

/** @type {(name: string) => string} */
export const quoteName = name => `\`${name.replaceAll('`', '``')}\``;

/**
 * Splits a script at its semicolons. Comments between statements belong to none of them.
 * @param {string} script
 * @param {number} offset the position of the script in the editor
 */
export function splitStatements(script, offset = 0) {
  /** @type {Statement[]} */
  const statements = [];
  let from = -1;
  let to = 0;
  const endStatement = () => {
    if (from >= 0) {
      statements.push({from: offset + from, to: offset + to, text: script.slice(from, to)});
    }
    from = -1;
  };
  for (const {0: token, index} of script.matchAll(TOKEN)) {
    if (token === ';') {
      endStatement();
    } else if (from >= 0 || !isComment(token)) {
      from = from < 0 ? index : from;
      to = index + token.length;
    }
  }
  endStatement();
  return statements;
}

/**
 * Returns the statement around a position, or else the one that ends or begins on the position's line. A line between
 * two statements selects neither, because a guess could run a statement that the user does not mean.
 * @type {(script: string, position: number) => Statement | undefined}
 */
export function statementAt(script, position) {
  const statements = splitStatements(script);
  const before = statements.findLast(({from}) => from <= position);
  const after = statements.find(({from}) => from > position);
  if (before && (!after || !script.slice(before.to, Math.max(before.to, position)).includes('\n'))) {
    return before;
  }
  return after && (!before || !script.slice(position, after.from).includes('\n')) ? after : undefined;
}

/**
 * Returns the part of the editor that an error names, or else the statement itself.
 * @type {(statement: Statement, message: string) => {from: number, to: number}}
 */
export function errorRange(statement, message) {
  const position = message.match(ERROR_POSITIONS)?.[0].match(/(\d+):(\d+)/);
  const lines = statement.text.split('\n');
  // The server counts positions after it has replaced the variables.
  if (!position || /\$\{/.test(statement.text) || !(Number(position[1]) - 1 in lines)) {
    return statement;
  }
  const lineStart = lines.slice(0, Number(position[1]) - 1).reduce((sum, line) => sum + line.length + 1, 0);
  const start = lineStart + Number(position[2]);
  const tokens = [...statement.text.matchAll(TOKEN)];
  const {0: token, index} = tokens.find(one => one.index + one[0].length > start) ?? tokens[tokens.length - 1];
  return {from: statement.from + index, to: statement.from + index + token.length};
}
