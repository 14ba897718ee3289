// The view Cluster: the members, their logs and the timeline.
import {compact, controlNode, downloadBackup, transferLeadership} from './actions.js';
import {needsLogin, session} from './api.js';
import {loginPrompt} from './dialog.js';
import {button, clock, count, exact, h, hint, panel, size} from './dom.js';
import {ANSWER_MILLIS, cluster, clusterEvents, indexPercent} from './members.js';
import {isRoot} from './permissions.js';
import {Reading} from './reading.js';
import {merge} from './timeline.js';

const CELLS = 40;
const ROLES = {
  LEADER: 'Leader', FOLLOWER: 'Follower', CANDIDATE: 'Candidate', PRE_CANDIDATE: 'Seeks votes', LEARNER: 'Learner',
};
const VERBS = {running: ['Pause', 'Stop', 'Restart'], paused: ['Resume', 'Stop', 'Restart'], stopped: ['Start']};

/** The parts of a log, in their order: the name, the field with its last index, and its meaning. */
const PARTS = [
  ['snapshot', 'snapshot_index', 'in a snapshot'],
  ['applied', 'applied_index', 'applied to the store'],
  ['committed', 'commit_index', 'committed by a majority'],
  ['last', 'last_index', 'appended, not yet committed'],
];

export function showCluster(view, signal) {
  const reading = new Reading(signal, {
    maxAgeMillis: ANSWER_MILLIS,
    render: () => cluster.self ? [summary(), archive(), members(), timeline()]
      : needsLogin() && cluster.error?.denied && loginPrompt('the members'),
  });
  const render = () => {
    if (cluster.error) reading.fail(cluster.error);
    else if (cluster.self) reading.set(cluster, {member: cluster.self.id, time: cluster.time});
  };
  view.append(reading.element);
  clusterEvents.addEventListener('change', render, {signal});
  render();
}

const index = (member, name) => exact(member.state?.[name]);
const highest = (...values) => values.reduce((a, b) => a > b ? a : b);
const lowest = (...values) => values.reduce((a, b) => a < b ? a : b);
const isCurrent = ({time}) => !cluster.error && Date.now() - time <= ANSWER_MILLIS;
const isRunning = member => (member.process ?? 'running') === 'running';

/** Only a recent answer shows that a member is up. */
const isUp = member => isRunning(member) && isCurrent(member) && !member.error;

function summary() {
  const {self, leader, members} = cluster;
  const figure = (label, value) => h('div.panel', null,
    h('dt', null, label), h((value.textContent ?? value).length > 13 ? 'dd.long' : 'dd', null, value));
  return h('dl.figures', null,
    figure('Leader', h('span', {id: 'leader'}, isCurrent(cluster) ? leader?.name ?? 'none' : 'unknown')),
    figure('Term', count(self.state.header.raft_term)),
    figure('Members up', isCurrent(cluster) ? `${members.filter(isUp).length} of ${members.length}` : 'unknown'),
    figure('Revision', h('span', {id: 'revision'}, count(self.status.header.revision))),
    figure('Store', size(self.status.dbSize)),
    cluster.index && figure(`Index, of ${size(cluster.index.limitBytes)}`,
      h('span', {id: 'index', title: size(cluster.index.bytes)}, `${indexPercent()} %`)));
}

function archive() {
  const state = cluster.self.state.archive;
  if (!state) return '';
  const time = millis => Number(millis ?? 0) === 0 ? 'none' : dayAndTime(Number(millis));
  const lag = Math.ceil(Number(state.lag_millis ?? 0) / 1000);
  return h(state.late || state.problem ? 'p.problem' : 'p.good', {id: 'archive'},
    `Continuous backup: revision ${count(state.revision ?? 0)}, newest moment ${time(state.newest_moment_millis)}, `,
    `full backup ${time(state.newest_full_millis)}, ${lag === 0 ? 'up to date' : `lag ${count(lag)} s`}. `,
    state.problem ?? '');
}

function members() {
  const known = cluster.members.filter(member => member.state);
  const end = highest(1n, ...known.map(member => index(member, 'last_index')));
  const slowest = lowest(end, ...known.map(member => index(member, 'applied_index')));
  // The cells cover enough entries to show the member that lags the most.
  const step = 10n ** BigInt(Math.max(0, Math.ceil(Math.log10(Number(end - slowest + 1n) / (CELLS - 4)))));
  const scale = {end, step, first: highest(0n, (end + step - 1n) / step - BigInt(CELLS)) * step + 1n};
  return panel('Members and their logs',
    isRoot() && [button('Compact…', compact), button('Download backup…', downloadBackup)],
    session.control ? hint('Stop or pause the leader, and watch the others elect a new one.') : '',
    cluster.members.map(member => row(member, scale)),
    h('ul.legend', null,
      PARTS.map(([name, , meaning]) => h('li', null, h('i.' + name), meaning)),
      h('li', null, h('i.missing'), 'not on this member')));
}

function row(member, scale) {
  const down = !isUp(member);
  const failure = {stopped: 'Stopped', paused: 'Paused'}[member.process]
    ?? (!cluster.error && member.error && 'No answer');
  const role = failure || (!down && ROLES[member.state.role]) || 'Unknown';
  const kind = failure ? 'bad' : {Leader: 'leader', Follower: 'plain', Learner: 'plain'}[role] ?? 'warning';
  const action = (verb, onclick) => button(verb, onclick, {'aria-label': `${verb}: ${member.name}`});
  return h('article.member' + (down ? '.down' : ''), {'data-name': member.name, tabindex: -1},
    h('div', null,
      h('h3', null, member.name, h('span.badge.' + kind, null, role)),
      health(member),
      member.state ? hint(`Term ${count(member.state.header.raft_term)} · `,
        member.state.version ? `Version ${member.state.version}` : `API ${member.status.version}`) : hint(),
      hint(member.url)),
    member.state ? log(member, scale) : h('div'),
    h('div.tools', null,
      (VERBS[member.process] ?? []).map(verb => action(verb, () => controlNode(member, verb))),
      isRoot() && member.voter && !failure && cluster.leader && member !== cluster.leader
        && action('Make leader', () => transferLeadership(member))));
}

function health(member) {
  if (!isRunning(member)) return h('p.problem', null, `The process is ${member.process}.`);
  if (member.error && !cluster.error) {
    // The leader may reach a member whose client URL this server cannot reach.
    const progress = !cluster.leader?.error
      && cluster.leader?.state?.membership.members.find(other => other.id === member.id)?.progress;
    const replicates = progress && Number(progress.unheard_for_millis ?? 0) < 1000;
    return h('p.problem', null, member.error,
      replicates && ` It answers the leader, and has the entries up to ${count(progress.match_index)}.`);
  }
  if (!isUp(member)) {
    return hint('Its state is unknown.', member.state && !member.error && ` It answered at ${clock(member.time)}.`);
  }
  const problems = (member.status.errors ?? []).map(text => text.replace('etcdserver: ', ''));
  return problems.length > 0 ? h('p.problem', null, 'Not healthy: ', problems.join('; '))
    : h('p.good', null, 'Healthy');
}

function log(member, {end, step, first}) {
  const partAt = entry => PARTS.find(([, name]) => entry <= index(member, name))?.[0] ?? 'missing';
  const cells = Array.from({length: CELLS}, (unused, i) => first + BigInt(i) * step)
    .map(from => h('i.' + (from > end ? 'unused' : partAt(lowest(end, from + step - 1n)))));
  const bars = PARTS.map(([part, name]) => h('i.' + part, {style: `width: ${100n * index(member, name) / end}%`}));
  const lag = end - index(member, 'applied_index');
  return h('div.log', null,
    h('div.picture', {'aria-hidden': 'true'},
      h('div.whole', null, bars.reverse()), h('div.cells', null, cells),
      h('small', null, isUp(member) ? 'whole log' : 'last known log'),
      h('small', null, `entries ${count(first)} to ${count(end)}`, step > 1 && `, ${count(step)} in each box`)),
    h('dl.indexes', null,
      PARTS.map(([part, name]) => h('div', null, h('dt', null, part), h('dd', null, count(index(member, name))))),
      h('div', null, h('dt', null, 'lag'), h('dd', null, count(lag)))));
}

function timeline() {
  const events = merge(cluster.reports, cluster.leader && cluster.self.state.header.raft_term);
  return panel('Timeline', null,
    events.length === 0 ? hint('There are no elections, membership changes or alarms yet.')
      : h('ol.timeline', {tabindex: 0, 'aria-label': 'Events, the newest first'}, events.reverse().map(event =>
        h('li', {'data-kind': event.kind}, h('time', null, event.late && 'by ', dayAndTime(event.time)), event.text))));
}

function dayAndTime(millis) {
  const day = time => new Date(time).toLocaleDateString('en-GB', {day: 'numeric', month: 'short'});
  return (day(millis) === day(Date.now()) ? '' : day(millis) + ' ') + clock(millis);
}
