// The page of one query: advice, statement, plan, tasks, and the data that the query has read.

import {callApi} from './api.js';
import {cancelButton} from './cancel.js';
import {element, facts, input, labelled, link, meter, numeric, quiet, replaceContent, section, stateBadge, table, useStyles} from './dom.js';
import {bytes, count, duration, percent, time} from './format.js';
import {planSection} from './plan-section.js';
import {adviceList} from './profile-advice.js';
import {phaseBar, protectedScanSection, scanSection, skewAndSpillSections, timelineSection} from './profile-sections.js';

const POLL_MILLIS = 2000;

const queryPath = queryId => `/api/ui/queries/${encodeURIComponent(queryId)}`;

/** Returns `{query, elapsedMillis, isEnded, profile, profileError}`. The profile is null if none is available. */
export const loadQuery = queryId => callApi('GET', queryPath(queryId));

function summary({query, elapsedMillis, isEnded, profile, isConcealed}) {
  const usage = profile?.usage;
  return facts([
    ['Elapsed', duration(elapsedMillis)],
    !isEnded && !isConcealed && ['Progress', meter(query.progress, 1, percent(query.progress))],
    ['Started', time(query.startedAtMillis)],
    ['User', query.user],
    ['Pool', query.pool],
    ['Database', query.database],
    ['Application', query.application],
    !isConcealed && ['Rows returned', count(query.usage.rowsReturned)],
    query.usage.rowsWritten > 0 && ['Rows written', count(query.usage.rowsWritten)],
    usage?.cpuNanos > 0 && ['CPU', duration(usage.cpuNanos / 1e6)],
    usage?.memoryBytes > 0 && ['Sum of memory peaks', bytes(usage.memoryBytes)],
    ['Coordinator', query.coordinator],
  ]);
}

function whyNoProfile({query, isEnded, profileError, isConcealed}) {
  if (isConcealed) {
    return 'The text, the figures and the profile of this statement are hidden, because it may name objects outside your tenant.';
  }
  if (profileError) {
    return profileError;
  }
  if (isEnded) {
    return 'This statement has no profile. It did not run on executors, its coordinator was lost, or it was one of many '
        + 'very quick statements. To get a profile of a query, run the query again.';
  }
  return query.state === 'RUNNING'
    ? `No profile is available here yet. While a query runs, only its own coordinator (${query.coordinator}) has the profile.`
    : 'The profile appears when the statement starts to run.';
}

function adviceSection({query, isEnded, profile}, showNode) {
  if (profile.advice.length > 0) {
    return section('Advice', adviceList(profile.advice, showNode));
  }
  const isComplete = isEnded && !query.errorCode && profile.nodes.length > 0 && profile.omissions.length === 0;
  return isComplete && element('p', {class: 'notice good'}, 'No advice: none of the known causes of slow queries was found.');
}

function queryContent(loaded, view, refresh) {
  const {query, isEnded, profile} = loaded;
  const plan = profile?.nodes.length > 0 ? planSection(profile, view) : null;
  return [
    element('h1', {}, `Query ${query.queryId} `, stateBadge(query.state), ' ',
        !isEnded && cancelButton(query.queryId, refresh, query.statement)),
    summary(loaded),
    query.errorCode ? element('p', {class: 'notice bad'}, [query.errorCode, query.errorMessage].filter(Boolean).join(': ')) : null,
    query.waiting && element('p', {class: 'notice warn'}, query.waiting.reason),
    profile && adviceSection(loaded, plan?.showNode),
    !loaded.isConcealed && section('Statement', element('pre', {class: 'sql', tabindex: 0, 'data-key': 'statement'}, query.statement)),
    !profile ? element('p', {class: 'notice'}, whyNoProfile(loaded)) : [
      section('Elapsed time', phaseBar(profile.phases)),
      [...profile.events, ...profile.omissions].map(text => element('p', {class: 'notice'}, text)),
      plan?.content,
      timelineSection(profile, view),
      scanSection(profile),
      protectedScanSection(profile),
      plan && skewAndSpillSections(profile, plan.showNode),
    ],
  ];
}

/** Lists other runs of the same statement, and offers a field for the id of any other query. */
function compareSection(queryId) {
  const runs = element('div', {class: 'runs'});
  const otherId = input('other', '', {required: true});
  const compare = event => {
    event.preventDefault();
    location.hash = link('', 'compare', queryId, otherId.value.trim()).hash;
  };
  const runRow = run => [
    link(run.queryId, 'query', run.queryId), time(run.startedAtMillis), stateBadge(run.state), duration(run.elapsedMillis),
    run.startedAtMillis < run.comparedStartMillis ? link('Compare', 'compare', run.queryId, queryId) : link('Compare', 'compare', queryId, run.queryId),
  ];
  // This search can take a while, so the page does not wait for it.
  callApi('GET', `${queryPath(queryId)}/runs`).then(
      found => runs.append(table(['Run of the same statement', 'Started', 'State', numeric('Elapsed'), ''],
          found.runs.map(run => runRow({...run, comparedStartMillis: found.startedAtMillis})),
          'No other run of this statement was found.')),
      error => runs.append(quiet(error.message)));
  return section('Compare with another run', runs,
      element('form', {class: 'bar compare', onsubmit: compare},
          labelled('Id of any other query', otherId), element('button', {}, 'Compare')));
}

export async function show(page) {
  useStyles('query.css');
  const [queryId = ''] = page.parts;
  const content = element('div', {class: 'query'});
  const view = {};
  const refresh = async () => {
    const loaded = await loadQuery(queryId);
    const scrollLeft = content.querySelector('.plan-frame')?.scrollLeft ?? 0;
    replaceContent(content, queryContent(loaded, view, refresh));
    content.querySelector('.plan-frame')?.scrollTo({left: scrollLeft});
    // The page is not replaced while text is selected. Polling then has to go on, so that the end is shown later.
    return !loaded.isEnded || (content.isConnected && !getSelection().isCollapsed);
  };
  page.setTitle(`Query ${queryId}`);
  if (await refresh()) {
    page.poll(refresh, POLL_MILLIS);
  }
  return [content, compareSection(queryId)];
}
