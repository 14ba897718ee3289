// The latest changes of the keys with a prefix, from a watch.
import {stream} from './api.js';
import {decode, rangeOf} from './bytes.js';
import {clock, count, exact, h, hint, panel, repeat, size, table} from './dom.js';
import {cluster, clusterEvents} from './members.js';
import {Reading} from './reading.js';

const MAX_CHANGES = 50;

/** A watch of a busy prefix would load the server and freeze the page. */
const MAX_BYTES_PER_SECOND = 4 << 20;

/** Returns the `element` with the changes, and the function `select` for the prefix. `link` renders a key. */
export function changesPanel(signal, link) {
  let prefix = '';
  // `next` is the revision at which a new watch continues, and `hasGap` says that some changes were skipped.
  let seen = null;
  // The member that delivers the current watch, once it has confirmed it.
  let member = null;
  let watching = new AbortController();
  let isDrawn = true;
  const reading = new Reading(signal, {ofStore: true, isOpen: () => member !== null, render});
  const follow = h('input', {type: 'checkbox', name: 'follow', checked: true, onchange: () => {
    skip();
    watch();
  }});

  function render(data) {
    return data && [
      data.hasGap && hint('Changes are missing for the time in which the page did not follow.'),
      data.changes.length === 0 ? hint('No key with this prefix has changed yet.')
        : table(['Received', 'Change', 'Key', '#Size', '#Revision'], data.changes.map(change => [
          clock(change.time), change.deleted ? 'delete' : 'put', link(change.key),
          change.deleted ? '' : size(change.bytes), count(change.revision)]))];
  }

  function skip() {
    seen.hasGap ||= seen.next !== null;
    seen.next = null;
  }

  function record(events) {
    const latest = events.slice(-MAX_CHANGES).reverse().map(({type, kv}) => ({
      time: Date.now(), deleted: type === 'DELETE', key: decode(kv.key), bytes: decode(kv.value).length,
      revision: kv.mod_revision,
    }));
    seen.changes = [...latest, ...seen.changes].slice(0, MAX_CHANGES);
    seen.next = exact(latest[0].revision) + 1n;
    isDrawn = false;
  }

  async function readChanges(ended) {
    let second = 0;
    let bytes = 0;
    const request = {...rangeOf(prefix), start_revision: String(seen.next ?? 0)};
    for await (const [message, length] of stream('watch', {create_request: request}, ended)) {
      ended.throwIfAborted();
      if (message.canceled) {
        if (message.compact_revision) skip();
        const reason = message.compact_revision ? 'the history is compacted' : message.cancel_reason ?? 'canceled';
        throw new Error(`Cannot follow: ${reason.replace(/.*etcdserver: /, '')}.`);
      }
      if (message.created) {
        member = message.header.member_id;
        seen.next ??= exact(message.header.revision) + 1n;
        reading.set(seen, {member, time: Date.now()});
      }
      if (message.events) record(message.events);
      const now = Math.floor(performance.now() / 1000);
      bytes = (now === second ? bytes : 0) + length;
      second = now;
      if (bytes > MAX_BYTES_PER_SECOND) {
        throw Object.assign(new Error('These keys change too fast. Choose a longer prefix.'), {tooLarge: true});
      }
    }
    throw new Error('The server has ended the watch.');
  }

  function watch() {
    watching.abort();
    member = null;
    if (!follow.checked) return reading.fail(new Error('Following is off.'));
    const current = watching = new AbortController();
    const ended = AbortSignal.any([signal, current.signal]);
    repeat(ended, 2000, () => readChanges(ended).catch(error => {
      if (ended.aborted) return;
      member = null;
      reading.fail(error);
      if (error.tooLarge) {
        follow.checked = false;
        current.abort();
      }
    }));
  }

  // The watch of a paused or unreachable member stays open without an error, even if it was never confirmed.
  let connection = cluster.self?.id;
  clusterEvents.addEventListener('change', () => {
    const before = connection;
    connection = cluster.error ? null : cluster.self?.id;
    if (connection && connection !== before && follow.checked) watch();
    if (!isDrawn) reading.draw();
    isDrawn = true;
  }, {signal});

  function select(selected) {
    prefix = selected;
    seen = {changes: [], next: null, hasGap: false};
    reading.reset();
    reading.draw();
    watch();
  }

  const element = panel('Changes', h('label', null, follow, ' Follow live'),
    h('div', {id: 'changes'}, reading.element));
  return {element, select};
}
