// The view Leases: the leases with their keys, and the locks and elections that they take part in.
import {call, needsLogin, range} from './api.js';
import {brief, decode, hexId, rangeOf} from './bytes.js';
import {loginPrompt} from './dialog.js';
import {address, count, counted, h, hint, panel, problem, table} from './dom.js';
import {addressOf} from './keys.js';
import {Reading} from './reading.js';

const ROWS = 25;
const SHOWN_KEYS = 5;

/** The API lists all leases at once. A list with this many of them is reused for a second. */
const LEASES_PER_SECOND = 2000;

const keyLink = key =>
  h('a.key', {href: addressOf({prefix: key.slice(0, key.lastIndexOf('/') + 1), key})}, brief(key, 80));
const leaseLink = id => h('a.key.id', {href: address('leases', {id: hexId(id)})}, hexId(id));

export function showLeases(view, signal) {
  if (needsLogin()) return void view.append(loginPrompt('leases and locks'));
  let visit = new AbortController();
  const reading = new Reading(signal, {ofStore: true, render: data => data && content(data)});
  view.append(reading.element);
  return parameters => {
    visit.abort();
    visit = new AbortController();
    const id = /^-?[0-9a-f]{1,16}$/.test(parameters.get('id')) ? parameters.get('id') : null;
    const first = Math.max(0, parseInt(parameters.get('from')) || 0);
    // Leases whose keys are too many or not permitted are not asked for them again.
    const keyProblems = new Map();
    const listIds = idLister(id);
    reading.reset();
    reading.follow(AbortSignal.any([signal, visit.signal]), 3000,
      async () => page(await listIds(), id, first, keyProblems));
  };
}

/** Returns a function that returns the decimal ids of all leases, or only that of the lease with this id. */
function idLister(id) {
  if (id) return async () => [(id.startsWith('-') ? '-' : '') + BigInt('0x' + id.replace('-', ''))];
  let ids = [];
  let validUntil = 0;
  return async () => {
    if (performance.now() >= validUntil) {
      ids = ((await call('leases')).leases ?? []).map(lease => lease.ID);
      validUntil = performance.now() + 1000 * ids.length / LEASES_PER_SECOND;
    }
    return ids;
  };
}

async function page(ids, id, first, keyProblems) {
  const leases = await Promise.all(ids.slice(first, first + ROWS).map(each => readLease(each, keyProblems)));
  // A lock or an election has one key for each client: its name, a slash, and the client's lease.
  const names = new Set(leases.flatMap(lease => lease.keys.filter(key => key.endsWith('/' + hexId(lease.id)))
    .map(key => key.slice(0, key.lastIndexOf('/')))));
  const locks = await Promise.all([...names].sort().slice(0, ROWS).map(readLock));
  return {ids, id, first, leases, locks, lockCount: names.size};
}

/** Returns which locks the table lacks, or nothing if it is complete. */
function omissions({ids, id, first, leases, locks, lockCount}) {
  const unread = leases.filter(lease => lease.keyProblem).length;
  return [
    id ? 'These are only the locks of this lease. ' : leases.length < ids.length
      && `These are only the locks of ${count(leases.length)} of ${counted(ids.length, 'lease')}. `,
    first + ROWS < ids.length && 'The next page has those of further leases. ',
    locks.length < lockCount && `The table has the first ${count(locks.length)} of their ${count(lockCount)} locks. `,
    unread > 0 && `The locks of ${counted(unread, 'lease')} are unknown, because the page cannot list their keys.`,
  ].filter(Boolean);
}

function content(data) {
  const {ids, id, first, leases} = data;
  const omitted = omissions(data);
  return [
    panel('Locks and elections', null,
      h('p.hint', {id: 'omitted'}, omitted),
      data.locks.length > 0
        ? table(['Name', 'Holder (lease)', 'Value', 'Waiting, in this order'], data.locks.map(lockRow))
        : hint(omitted.length > 0 ? 'None was found.' : 'No lease holds a lock or waits for one.')),
    panel('Leases', null,
      leases.length === 0 ? hint('There are no leases.')
        : table(['Lease', '#Remaining', '#Granted', 'Keys'], leases.map(leaseRow)),
      h('div.pages', null, h('span.hint', null, counted(ids.length, 'lease')),
        (id || first > 0) && h('a', {href: '#leases'}, id ? 'All leases' : 'First page'),
        first + ROWS < ids.length && h('a', {href: address('leases', {from: first + ROWS})}, 'Next page')))];
}

async function readLease(id, keyProblems) {
  try {
    const lease = await call('lease', {ID: id, keys: !keyProblems.has(id)}, {maxBytes: 1 << 20});
    return {...lease, id, keys: (lease.keys ?? []).map(decode), keyProblem: keyProblems.get(id)};
  } catch (error) {
    if (keyProblems.has(id) || !(error.denied || error.tooLarge)) throw error;
    keyProblems.set(id, error.denied ? 'You may not read its keys.' : 'It has too many keys to list.');
    return readLease(id, keyProblems);
  }
}

function leaseRow({id, TTL = 0, grantedTTL, keys, keyProblem}) {
  return [leaseLink(id), TTL < 0 ? 'ended' : `${count(TTL)} s`, grantedTTL && `${count(grantedTTL)} s`,
    h('div.items', null, keyProblem, keys.slice(0, SHOWN_KEYS).map(keyLink),
      keys.length > SHOWN_KEYS && `and ${count(keys.length - SHOWN_KEYS)} more`)];
}

/** The client whose key is the oldest holds the lock. */
const readLock = name =>
  range({...rangeOf(name + '/'), sort_target: 'CREATE', sort_order: 'ASCEND', limit: 1 + SHOWN_KEYS})
    .then(answer => ({...answer, name}), error => ({error, name}));

function lockRow({name, error, kvs: [holder, ...waiting] = [], count: all}) {
  const title = h('a.key', {href: addressOf({prefix: name + '/'})}, brief(name, 80));
  if (error) return [title, problem(error), '', ''];
  const client = kv => kv.lease ? leaseLink(kv.lease) : keyLink(decode(kv.key));
  return [title, holder && client(holder), h('span.key', null, brief(decode(holder?.value), 80) || '–'),
    h('div.items', null, waiting.map(client), all > 1 + SHOWN_KEYS && `and ${count(all - 1 - SHOWN_KEYS)} more`)];
}
