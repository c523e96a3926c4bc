// @ts-check
// Shows one statement: its progress, and then its rows, warnings or error.

import {element, link, meter, quiet, stateBadge} from './dom.js';
import {count, countOf, duration, percent} from './format.js';
import {resultChart} from './result-chart.js';
import {resultGrid} from './result-grid.js';
import {newId} from './sql-session.js';

/** @import {Result, SqlSession, StatementAnswer, WorkStatus} from './sql-session.js' */

/** @type {(kind: string, text: string) => HTMLElement} */
export const notice = (kind, text) =>
  element('p', {class: `notice ${kind}`, role: kind === 'bad' ? 'alert' : null}, text);

/** Removes the prefixes that HiveServer2's clients expect in front of a message. */
const withoutPrefix = (/** @type {string} */ message) =>
  message.replace(/^Error while \w+ statement: (?:FAILED: )?(?:\w+Exception:? )?/, '');

/** @type {(status: WorkStatus) => HTMLElement} */
export const progressLine = ({state, progress, elapsedMillis, waitReason}) =>
  element(
    'p',
    {class: 'status'},
    stateBadge(state),
    element('span', {}, duration(elapsedMillis)),
    state === 'running' && meter(progress, 1, percent(progress)),
    waitReason && element('span', {}, waitReason),
  );

/** @type {(status: WorkStatus) => HTMLElement[]} */
export const problems = ({state, warnings, error}) => [
  ...warnings.map(warning => notice('warn', warning)),
  ...(error ? [notice(state === 'failed' ? 'bad' : 'warn', withoutPrefix(error))] : []),
];

/** @type {(answer: StatementAnswer, isWrite: boolean) => string} */
function rowCountText({result, status}, isWrite) {
  if (result) {
    return `${result.isComplete ? '' : 'first '}${countOf(result.rows.length, 'row')}`;
  }
  return status.state === 'finished' && status.modifiedRows >= (isWrite ? 0 : 1)
    ? `${countOf(status.modifiedRows, 'row')} affected`
    : '';
}

/**
 * Downloads a statement's rows, and says in `report` whether the file is complete.
 * @type {(session: SqlSession, statement: string, report: HTMLElement) => Promise<void>}
 */
async function download(session, statement, report) {
  const id = newId();
  const progress = element('div');
  // A failure of the request also reaches the loop that asks for the status.
  const cancel = element(
    'button',
    {class: 'plain', onclick: () => session.cancel(id).catch(() => {})},
    'Stop the download',
  );
  report.replaceChildren(element('div', {class: 'status'}, progress, cancel));
  try {
    const {status, sentRows} = await session.download({id, statement}, answer =>
      progress.replaceChildren(
        answer.sentRows > 0 ? quiet(`${count(answer.sentRows)} rows sent`) : progressLine(answer.status),
      ),
    );
    report.replaceChildren(
      ...problems(status),
      status.error
        ? notice('bad', 'The download is incomplete.')
        : notice('good', `Downloaded the whole result: ${countOf(sentRows, 'row')}.`),
    );
  } catch (error) {
    report.replaceChildren(notice('bad', /** @type {Error} */ (error).message));
  }
}

/** @type {(session: SqlSession, id: string, result: Result, isKept: boolean) => (HTMLElement | false)[]} */
function resultParts(session, id, result, isKept) {
  const grid = resultGrid(result);
  const view = element('div', {}, grid);
  const report = element('div', {class: 'download'});
  /** @type {HTMLElement | undefined} */
  let picture;
  const toggle = element('button', {name: 'chart'}, 'Show chart');
  toggle.addEventListener('click', () => {
    picture ??= resultChart(result);
    toggle.textContent = view.contains(grid) ? 'Show rows' : 'Show chart';
    view.replaceChildren(view.contains(grid) ? picture : grid);
  });
  const save = element('button', {name: 'download'}, 'Download CSV');
  save.addEventListener('click', async () => {
    if (!save.ariaDisabled) {
      save.ariaDisabled = 'true';
      await download(session, id, report);
      save.ariaDisabled = null;
    }
  });
  const canDraw = result.rows.length > 0 && result.columns.some(column => column.isNumeric);
  const rest = isKept
    ? 'The download has all rows.'
    : 'The query was stopped. The download runs it again, and has all rows.';
  return [
    element('div', {class: 'bar'}, canDraw && toggle, save),
    report,
    !result.isComplete && notice('', `Only the first ${countOf(result.rows.length, 'row')} are shown. ${rest}`),
    result.hasShortenedValues && notice('', 'Very long values are shortened. The download has them in full.'),
    view,
  ];
}

export class Outcome {
  #heading = element('span', {class: 'status'});
  #body = element('div');
  #isWrite;

  /** @param {string} sql */
  constructor(sql) {
    this.#isWrite = /^(?:insert|update|delete|merge|with|from)\b/i.test(sql);
    const summary = element('summary', {}, this.#heading, element('code', {}, sql.slice(0, 200)));
    /** @type {HTMLDetailsElement} */
    this.node = element('details', {class: 'outcome', open: true}, summary, this.#body);
  }

  /** @param {StatementAnswer} answer */
  showProgress({status}) {
    this.#heading.replaceChildren(...progressLine(status).childNodes);
    this.#body.replaceChildren(...problems(status));
  }

  /**
   * @param {SqlSession} session
   * @param {string} id
   * @param {StatementAnswer} answer
   */
  showEnd(session, id, answer) {
    const {status, result, isKept} = answer;
    const facts = [rowCountText(answer, this.#isWrite), duration(status.elapsedMillis)].filter(Boolean).join(' · ');
    this.#heading.replaceChildren(
      stateBadge(status.state),
      element('span', {}, facts),
      link('Profile', 'query', status.queryId),
    );
    const log = element(
      'details',
      {},
      element('summary', {}, 'Log'),
      element('pre', {class: 'sql'}, status.log.join('\n')),
    );
    this.#body.replaceChildren(
      element('div', {}, problems(status), result && resultParts(session, id, result, isKept), log),
    );
  }

  /** @param {string} message why the outcome of the statement is not known */
  showFailure(message) {
    this.#heading.replaceChildren();
    this.#body.replaceChildren(notice('bad', message));
  }

  /** Frees the memory of the rows. */
  dropRows() {
    if (this.#body.querySelector('[name=download]')) {
      this.#body.replaceChildren(quiet('Only the last ten statements keep their rows.'));
    }
  }
}
