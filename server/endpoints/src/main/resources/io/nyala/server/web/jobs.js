// @ts-check
// The page "Jobs": scheduled queries, landings of Kafka topics, and compactions.

import {callApi, queryString} from './api.js';
import {deferredSection} from './deferred-section.js';
import {badge, element, link, numeric, quiet, replaceContent, stateBadge, table, useStyles} from './dom.js';
import {count, duration, time} from './format.js';

/** @typedef {{state: string, startedAtMillis: number, queryId: string, error: string}} Run */
/** @typedef {{source: string, target: string}} LandingTables */
/**
 * @typedef {object} Schedule
 * @property {string} name
 * @property {string} user
 * @property {boolean} isEnabled
 * @property {string} cron
 * @property {string} statement
 * @property {number} nextRunMillis
 * @property {Run | null} latestRun
 * @property {LandingTables | null} landing
 */

const NAME = {title: 'Name', class: 'identifier'};
const RUN_COLUMNS = [
  {title: 'State', class: 'nowrap'},
  {title: 'Last run', class: 'nowrap'},
  {title: 'Next run', class: 'nowrap'},
];
const ERROR = {title: 'Error', class: 'long-text'};
const MAX_ERROR_LENGTH = 200;

/** @type {Record<string, string>} */
const COMPACTION_KINDS = {
  initiated: 'warn',
  working: 'busy',
  'ready for cleaning': 'good',
  succeeded: 'good',
  failed: 'bad',
};

/** @type {(title: string, text: string) => HTMLElement} */
const folded = (title, text) =>
  element('details', {}, element('summary', {}, title), element('pre', {class: 'sql'}, text));

/** @param {string | undefined} error */
function errorCell(error) {
  const text = error?.replace(/^Error while \w+ statement: (FAILED: )?/, '') ?? '';
  return text.length > MAX_ERROR_LENGTH ? [`${text.slice(0, MAX_ERROR_LENGTH)}…`, folded('Whole message', text)] : text;
}

/**
 * Returns the cells of RUN_COLUMNS.
 * @param {Run | null} run
 * @param {Schedule} [schedule]
 */
function runCells(run, schedule) {
  const started = time(run?.startedAtMillis);
  return [
    run ? stateBadge(run.state === 'EXECUTING' ? 'RUNNING' : run.state) : badge('not run yet'),
    run?.queryId ? link(started, 'query', run.queryId) : started,
    !schedule ? 'no schedule' : schedule.isEnabled ? time(schedule.nextRunMillis) : badge('disabled', 'warn'),
  ];
}

/** @param {Schedule[]} schedules */
function scheduleTable(schedules) {
  const hasFailed = (/** @type {Schedule} */ schedule) => Number(Boolean(schedule.latestRun?.error));
  const rows = [...schedules]
    .sort((a, b) => hasFailed(b) - hasFailed(a))
    .map(schedule => [
      schedule.name,
      schedule.user,
      element('code', {}, schedule.cron),
      ...runCells(schedule.latestRun, schedule),
      schedule.statement && folded('Show', schedule.statement),
      errorCell(schedule.latestRun?.error),
    ]);
  return table(
    [
      NAME,
      {title: 'Owner', class: 'identifier'},
      {title: 'Cron', class: 'nowrap'},
      ...RUN_COLUMNS,
      {...ERROR, title: 'Statement'},
      ERROR,
    ],
    rows,
    'There is no scheduled query that you may see.',
  );
}

/** @param {string} qualifiedName */
const tableLink = qualifiedName => link(qualifiedName, 'table', ...qualifiedName.split('.'));

/**
 * Creates a button that runs SHOW LANDING, and shows the sum of the lags.
 * @param {LandingTables} landing
 */
function lagCell({source, target}) {
  const result = element('span', {'aria-live': 'polite'});
  const check = async () => {
    replaceContent(result, 'Checking…');
    try {
      /** @type {{lag: number | string, state: string}[]} */
      const partitions = await callApi('POST', `/api/ui/landings/lag${queryString({source, target})}`);
      const problems = [...new Set(partitions.map(({state}) => state))].filter(state => state !== 'ok');
      const lag = partitions.reduce((sum, partition) => sum + Number(partition.lag), 0);
      replaceContent(
        result,
        `${count(lag)} offsets `,
        problems.map(state => badge(state, 'warn')),
      );
    } catch (error) {
      replaceContent(result, element('span', {class: 'bad'}, errorCell(/** @type {Error} */ (error).message)));
    }
  };
  return [element('button', {class: 'plain', onclick: check}, 'Check'), ' ', result];
}

/** @param {Promise<Schedule[]>} allSchedules */
async function landingTable(allSchedules) {
  /** @type {{landings: {landing: LandingTables, user: string, latestRun: Run}[], isPartial?: boolean, warning: string | null}} */
  const recent = await callApi('GET', '/api/ui/landings').catch(error => ({landings: [], warning: error.message}));
  const scheduled = (await allSchedules).flatMap(schedule =>
    schedule.landing ? [{...schedule, landing: schedule.landing, schedule}] : [],
  );
  const keyOf = (/** @type {{landing: LandingTables}} */ {landing}) => `${landing.source} ${landing.target}`;
  const keys = new Set(scheduled.map(keyOf));
  const others = recent.landings.filter(each => !keys.has(keyOf(each))).map(each => ({...each, schedule: undefined}));
  const rows = [...scheduled, ...others].map(({landing, user, latestRun, schedule}) => [
    tableLink(landing.source),
    tableLink(landing.target),
    user,
    ...runCells(latestRun, schedule),
    lagCell(landing),
    errorCell(latestRun?.error),
  ]);
  const names = ['Kafka table', 'Target', 'User'].map(title => ({...NAME, title}));
  return [
    recent.warning && element('p', {class: 'notice warn'}, recent.warning),
    table([...names, ...RUN_COLUMNS, {...NAME, title: 'Lag'}, ERROR], rows, 'There is no landing that you may see.'),
    quiet(
      `Landings without a schedule are found among the LAND statements of the last ${recent.isPartial ? '2,000 runs' : '24 hours'}.`,
    ),
  ];
}

async function compactionTable() {
  /** @type {Record<string, string>[]} */
  const compactions = await callApi('GET', '/api/ui/compactions');
  /** @type {(cell: string) => string} */
  const given = cell => (cell.trim() === '---' ? '' : cell);
  const rows = compactions.map(each => [
    link(`${each.dbname}.${each.tabname}`, 'table', each.dbname, each.tabname),
    given(each.partname),
    each.type.toLowerCase(),
    badge(each.state, COMPACTION_KINDS[each.state]),
    time(Number(each.enqueuetime)),
    time(Number(each.starttime)),
    duration(Number(each.duration)),
    errorCell(given(each.errormessage)),
  ]);
  const times = ['Type', 'State', 'Requested', 'Started'].map(title => ({title, class: 'nowrap'}));
  return [
    table(
      [{...NAME, title: 'Table'}, {...NAME, title: 'Partition'}, ...times, numeric('Duration'), ERROR],
      rows,
      'There is no compaction that you may see.',
    ),
    rows.length > 0 && quiet('The latest 200 at most. SHOW COMPACTIONS lists all.'),
  ];
}

export function show() {
  useStyles('jobs.css');
  const schedules = callApi('GET', '/api/ui/schedules');
  return [
    element('h1', {}, 'Jobs'),
    deferredSection('Schedules', () => schedules.then(scheduleTable)),
    deferredSection('Landings', () => landingTable(schedules)),
    deferredSection('Compactions', compactionTable),
  ];
}
