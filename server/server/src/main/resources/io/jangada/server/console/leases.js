// The view Leases: the leases with their keys, and the locks and elections that they take part in.
import {call, needsLogin, range} from './api.js';
import {brief, decode, hexId, parse, rangeOf, show} from './bytes.js';
import {loginPrompt} from './dialog.js';
import {address, count, counted, h, hint, panel, problem, table} from './dom.js';
import {addressOf} from './keys.js';
import {searchPage} from './listing.js';
import {Reading} from './reading.js';

const ROWS = 25;
const SHOWN_KEYS = 5;

/** The API lists all leases at once. A list that has needed this many leases or keys is reused for a second. */
const READS_PER_SECOND = 2000;

const keyLink = key =>
  h('a.key', {href: addressOf({prefix: key.slice(0, key.lastIndexOf('/') + 1), key})}, brief(key, 80));
const leaseLink = id => h('a.key.id', {href: address('leases', {id: hexId(id)})}, hexId(id));

export function showLeases(view, signal) {
  if (needsLogin()) return void view.append(loginPrompt('leases and locks'));
  let visit = new AbortController();
  const reading = new Reading(signal, {ofStore: true, render: data => data && content(data)});
  const input = h('input', {
    name: 'name', 'aria-label': 'Part of the name of a lock', placeholder: 'Lock name contains', spellcheck: 'false',
  });
  const onsubmit = event => {
    event.preventDefault();
    location.hash = address('leases', {name: input.value});
  };
  view.append(h('form.search', {onsubmit, role: 'search'}, input, h('button', {type: 'submit'}, 'Show')),
    reading.element);
  return parameters => {
    visit.abort();
    visit = new AbortController();
    const place = {
      id: /^-?[0-9a-f]{1,16}$/.test(parameters.get('id')) ? parameters.get('id') : null,
      first: Math.max(0, parseInt(parameters.get('from')) || 0),
      name: parameters.get('name') ?? '',
      key: parameters.get('key') ?? '',
    };
    input.value = place.name;
    // Leases whose keys are too many or not permitted are not asked for them again.
    const keyProblems = new Map();
    let list = {validUntil: 0};
    reading.reset();
    reading.follow(AbortSignal.any([signal, visit.signal]), 3000, async replaced => {
      if (performance.now() >= list.validUntil) {
        const {ids, search} = await listLeases(place, replaced);
        const validUntil = performance.now() + 1000 * (search?.searched ?? ids.length) / READS_PER_SECOND;
        list = {ids, search, validUntil};
      }
      return page({...place, ...list}, keyProblems);
    });
  };
}

/** A lock or an election has one key for each client: its name, a slash, and the client's lease. */
const isOfLock = (key, lease) => key.endsWith('/' + hexId(lease));
const lockOf = key => key.slice(0, key.lastIndexOf('/'));

/** Returns the decimal `ids` of the leases of a view, and the `search` of keys that has found them, if any. */
async function listLeases({id, name, key}, signal) {
  if (id) return {ids: [(id.startsWith('-') ? '-' : '') + BigInt('0x' + id.replace('-', ''))]};
  try {
    if (!name && !key) return {ids: ((await call('leases')).leases ?? []).map(lease => lease.ID)};
  } catch (error) {
    // The list needs the permission for the keys of all leases.
    if (!error.denied) throw error;
  }
  const part = parse(name);
  const isWanted = (each, {lease}) => lease && isOfLock(each, lease) && lockOf(each).includes(part);
  const search = await searchPage('', parse(key), isWanted, signal);
  return {ids: [...new Set(search.rows.map(row => row.kv.lease))], search};
}

async function page(list, keyProblems) {
  const {ids, first, search} = list;
  const rows = search ? ids.length : ROWS;
  const leases = await Promise.all(ids.slice(first, first + rows).map(each => readLease(each, keyProblems)));
  const keys = search?.rows.map(row => row.key)
    ?? leases.flatMap(lease => lease.keys.filter(key => isOfLock(key, lease.id)));
  const names = [...new Set(keys.map(lockOf))].sort();
  const locks = await Promise.all((search ? names : names.slice(0, ROWS)).map(readLock));
  return {...list, leases, locks, lockCount: names.length};
}

/** Returns which locks the table lacks, or nothing if it is complete. */
function omissions({ids, id, first, leases, locks, lockCount}) {
  const unread = leases.filter(lease => lease.keyProblem).length;
  return [
    id ? 'These are only the locks of this lease. ' : leases.length < ids.length
      && `These are only the locks of ${count(leases.length)} of ${counted(ids.length, 'lease')}. `,
    first + ROWS < ids.length && 'The next page has those of further leases, and a search finds a lock by its name. ',
    locks.length < lockCount && `The table has the first ${count(locks.length)} of their ${count(lockCount)} locks. `,
    unread > 0 && `The locks of ${counted(unread, 'lease')} are unknown, because the page cannot list their keys.`,
  ].filter(Boolean);
}

const searchReport = ({searched, limited, next}) => [
  `These are only the locks that a search has found in ${counted(searched, 'key')}`,
  limited && ' that your roles may read', ', and their leases. ',
  next !== null && `The search stopped at its limit, before ${brief(next)}.`];

function content(data) {
  const {ids, id, first, name, key, search, leases} = data;
  const omitted = search ? searchReport(search) : omissions(data);
  const next = search ? search.next && {name, key: show(search.next)}
    : first + ROWS < ids.length && {from: first + ROWS};
  return [
    panel('Locks and elections', null,
      h('p.hint', {id: 'omitted'}, omitted),
      data.locks.length > 0
        ? table(['Name', 'Holder (lease)', 'Value', 'Waiting, in this order'], data.locks.map(lockRow))
        : hint(omitted.length > 0 ? 'None was found among these.' : 'No lease holds a lock or waits for one.')),
    panel('Leases', null,
      leases.length > 0 ? table(['Lease', '#Remaining', '#Granted', 'Keys'], leases.map(leaseRow))
        : !search && hint(first > 0 ? 'There are no further leases.' : 'There are no leases.'),
      h('div.pages', null, h('span.hint', null, counted(ids.length, 'lease')),
        (id || name || key || first > 0) && h('a', {href: '#leases'}, id || name ? 'All leases' : 'First page'),
        next && h('a', {href: address('leases', next)}, 'Next page')))];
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
