// The state of the cluster, which all views share. It is read twice a second.
import {call, controlNodes, refreshSession, session, useNode} from './api.js';
import {hexId} from './bytes.js';
import {repeat} from './dom.js';

const MAX_EVENTS = 200;
const SAME_EVENT_MILLIS = 3000;

/**
 * `members` have id, name, url, voter, state, status, error and process. `state` and `status` are the last known
 * ones; if there is an `error`, they are outdated. `self` is the member that answers, `error` why none does.
 * `index` has the `bytes` of the index of that member, and the `limitBytes` of the cluster.
 */
export const cluster = {members: [], events: [], self: null, leader: null, error: null, index: null};

/** Sends the event `change` after each reading. */
export const clusterEvents = new EventTarget();

/** Returns the used part of the memory for the index, in whole percent; null if it is unknown. */
export const indexPercent = () => cluster.index && Math.floor(100 * cluster.index.bytes / cluster.index.limitBytes);

let nodeInUse = 0;

export function followCluster() {
  repeat(new AbortController().signal, 500, async () => {
    const processes = session.control ? await controlNodes().catch(() => ({})) : {};
    cluster.members.forEach(member => member.process = processes[member.name]);
    if (cluster.self?.process && cluster.self.process !== 'running') useAnotherNode();
    try {
      await read(processes);
    } catch (error) {
      cluster.error = error;
      cluster.leader = null;
      cluster.members.forEach(member => member.error = 'Its state is unknown.');
      // Only a user may see the members, so the page must not keep those of the previous user.
      if (error.denied) Object.assign(cluster, {members: [], events: [], self: null, index: null});
      else if (session.nodes) useAnotherNode();
    }
    clusterEvents.dispatchEvent(new Event('change'));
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

async function read(processes) {
  const options = {timeout: 3000};
  const [state, status, report] = await Promise.all([
    call('state', {}, options), call('status', {}, options), call('cluster', {}, options), refreshSession(options)]);
  const answers = {...report.others, [state.header.member_id]: {state, status}};
  cluster.members = (state.membership.members ?? []).map(({id, name, client_urls, voter}) => {
    const before = cluster.members.find(member => member.id === id);
    return {
      id, voter, name: name || hexId(id), url: client_urls?.[0], process: processes[name],
      state: before?.state, status: before?.status, ...answers[id],
    };
  }).sort((a, b) => a.name.localeCompare(b.name, 'en', {numeric: true}));
  cluster.self = cluster.members.find(member => member.id === state.header.member_id)
    ?? {id: state.header.member_id, name: hexId(state.header.member_id), state, status};
  cluster.leader = cluster.members.find(member => member.id === state.leader) ?? null;
  cluster.index = report.index;
  cluster.error = null;
  addEvents(report.events, cluster.self.id);
}

/** The page keeps the events of all members that have answered it. Several members report the same event. */
function addEvents(events, source) {
  for (const event of events) {
    const isKnown = cluster.events.some(known => known.text === event.text && (known.source === source
      ? known.time === event.time
      : event.kind === 'leader' || Math.abs(known.time - event.time) < SAME_EVENT_MILLIS));
    if (!isKnown) cluster.events.push({...event, source});
  }
  cluster.events = cluster.events.sort((a, b) => a.time - b.time).slice(-MAX_EVENTS);
}
