// The state of the cluster, which all views share. It is read twice a second.
import {call, controlNodes, refreshSession, session, sessionEvents, useNode} from './api.js';
import {hexId} from './bytes.js';
import {exact, repeat} from './dom.js';
import {addReports} from './timeline.js';

/** The age at which the answer of a member says nothing about its current state. */
export const ANSWER_MILLIS = 2500;

const MAX_LAG_MILLIS = 3000;

/**
 * `members` have id, name, url, voter, state, status, error, time and process. `state` and `status` are the last known
 * ones; `time` is that of the last answer or `error`. `self` is the member that answers, `error` why none does, and
 * `time` when it last did. If it `lags`, it lacks a revision that another member had some seconds ago.
 * `index` has the `bytes` of the index of that member, and the `limitBytes` of the cluster.
 */
export const cluster = {};

/** Sends the event `change` after each reading, and each second, because all data ages. */
export const clusterEvents = new EventTarget();

/** Returns the used part of the memory for the index, in whole percent; null if it is unknown. */
export const indexPercent = () => cluster.index && Math.floor(100 * cluster.index.bytes / cluster.index.limitBytes);

export const nameOf = id => cluster.members.find(member => member.id === id)?.name ?? 'this member';

let nodeInUse = 0;

/** The states of the processes of `jangada dev`, by their names. */
let processes = {};

/** The highest revision of all members, and when the page saw it. It stays until the member in use reaches it. */
let awaited = null;

const changed = () => clusterEvents.dispatchEvent(new Event('change'));

function forget() {
  Object.assign(cluster, {members: [], reports: [], self: null, leader: null, index: null, time: 0, lags: false});
  cluster.error = null;
  awaited = null;
}

forget();

// The page must not keep the members of the previous user.
sessionEvents.addEventListener('change', forget);

export function setProcesses(states) {
  processes = states;
  cluster.members.forEach(member => member.process = processes[member.name]);
  changed();
}

export function followCluster() {
  setInterval(changed, 1000);
  document.addEventListener('visibilitychange', changed);
  repeat(new AbortController().signal, 500, async () => {
    const before = processes;
    const states = session.control ? await controlNodes().catch(() => ({})) : {};
    // The answer to a command is newer.
    if (processes === before) setProcesses(states);
    if (cluster.self?.process && cluster.self.process !== 'running') useAnotherNode();
    try {
      await read();
    } catch (error) {
      if (error.denied) forget();
      else if (session.nodes) useAnotherNode();
      cluster.error = error;
      cluster.leader = null;
    }
    changed();
  });
}

function useAnotherNode() {
  const isDown = url => cluster.members.some(m => m.url === url && m.process && m.process !== 'running');
  for (let tried = 0; tried < session.nodes.length; tried++) {
    nodeInUse = (nodeInUse + 1) % session.nodes.length;
    if (!isDown(session.nodes[nodeInUse])) break;
  }
  useNode(session.nodes[nodeInUse]);
}

async function read() {
  const options = {timeout: 3000};
  await refreshSession(options);
  const {user} = session;
  const time = Date.now();
  const [state, status, report] = await Promise.all(
    [call('state', {}, options), call('status', {}, options), call('cluster', {}, options)]);
  if (user !== session.user) return;
  // A restore creates another cluster.
  if (state.header.cluster_id !== cluster.self?.state.header.cluster_id) forget();
  const answers = {...report.others, [state.header.member_id]: {state, status, ageMillis: 0}};
  cluster.members = (state.membership.members ?? []).map(({id, name, client_urls, voter}) => ({
    ...newest(cluster.members.find(member => member.id === id), answers[id], time),
    id, voter, name: name || hexId(id), url: client_urls?.[0], process: processes[name],
  })).sort((a, b) => a.name.localeCompare(b.name, 'en', {numeric: true}));
  cluster.self = cluster.members.find(member => member.id === state.header.member_id)
    ?? {id: state.header.member_id, name: hexId(state.header.member_id), state, status};
  cluster.leader = cluster.members.find(member => member.id === state.leader) ?? null;
  Object.assign(cluster, {index: report.index, reports: addReports(cluster.reports, report.events), error: null, time});
  checkLag();
}

/** The member in use can have no answer of another member yet, or an older one than the page has. */
function newest(known, {ageMillis, ...answer} = {}, now) {
  const time = now - ageMillis;
  const isOlder = time < known?.time && known.time <= now;
  return ageMillis === undefined || isOlder ? known : {...known, error: null, ...answer, time};
}

function checkLag() {
  const revisionOf = member => exact(member.status?.header.revision);
  if (!awaited || revisionOf(cluster.self) >= awaited.revision) {
    const answering = cluster.members.filter(member => !member.error);
    awaited = {revision: answering.map(revisionOf).reduce((a, b) => a > b ? a : b, 0n), time: cluster.time};
  }
  cluster.lags = cluster.time - awaited.time > MAX_LAG_MILLIS;
}
