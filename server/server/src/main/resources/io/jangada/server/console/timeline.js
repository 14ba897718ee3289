// Merges the events that several members report into one timeline.
import {exact} from './dom.js';

const MAX_REPORTS = 1000;
const MAX_EVENTS = 200;

const isOfTerm = event => event.kind === 'leader' || event.kind === 'election';

/** A leadership begins, and then ends. */
const stepOf = event => 2n * exact(event.subject) + (event.kind === 'election' ? 1n : 0n);

/** Returns the reports with the new ones of a member, each once. They outlast a restart of that member. */
export function addReports(reports, events) {
  const byContent = new Map([...reports, ...events].map(event => [`${event.time} ${event.text}`, event]));
  return [...byContent.values()].sort((a, b) => a.time - b.time).slice(-MAX_REPORTS);
}

/**
 * Returns each event once, the oldest first, with the earliest time at which a member saw it. If an event is `late`,
 * it happened at an unknown time before that.
 *
 * @param ledTerm the term whose leader is in office, if any. A member that reports its end was only cut off
 */
export function merge(reports, ledTerm) {
  const terms = new Map();
  const lastKinds = new Map();
  const others = [];
  for (const event of reports) {
    if (!isOfTerm(event)) {
      if (lastKinds.get(event.subject) !== event.kind) others.push(event);
      lastKinds.set(event.subject, event.kind);
    } else if (!terms.has(stepOf(event)) && !(event.kind === 'election' && event.subject === ledTerm)) {
      terms.set(stepOf(event), event);
    }
  }
  // A member that was paused sees an event after others have seen its successor.
  const ordered = [...terms].sort(([a], [b]) => a < b ? -1 : 1).map(([, event]) => event);
  for (let i = ordered.length - 2; i >= 0; i--) {
    if (ordered[i].time > ordered[i + 1].time) ordered[i] = {...ordered[i], time: ordered[i + 1].time, late: true};
  }
  return [...ordered, ...others].sort((a, b) => a.time - b.time).slice(-MAX_EVENTS);
}
