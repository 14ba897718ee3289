// The view Keys: the list of a prefix, the selected key, and the changes.
import {needsLogin, stream} from './api.js';
import {brief, decode, parse, rangeOf, show} from './bytes.js';
import {loginPrompt} from './dialog.js';
import {address, button, clock, count, counted, h, hint, panel, problem, repeat, size, table, update} from './dom.js';
import {listPage, readableRows, searchPage} from './listing.js';
import {editKey, valuePanel} from './value.js';

const MAX_CHANGES = 50;

/** A watch of a busy prefix would load the server and freeze the page. */
const MAX_WATCH_BYTES_PER_SECOND = 4 << 20;

export function showKeys(view, signal) {
  if (needsLogin()) return void view.append(loginPrompt('keys'));
  let place = null;
  let watching = new AbortController();
  let listing = new AbortController();
  let changes = [];
  let watchProblem = null;
  // A search reads many keys, so changes and the selection of a key do not repeat it.
  let found = null;
  const outdated = {list: false, value: false};
  const input = h('input', {name: 'prefix', 'aria-label': 'Prefix', placeholder: 'Prefix', spellcheck: 'false'});
  const part = h('input', {
    name: 'part', 'aria-label': 'Part of the name', placeholder: 'Name contains', spellcheck: 'false',
  });
  const follow = h('input', {type: 'checkbox', name: 'follow', checked: true, onchange: watch});
  const list = h('div', {id: 'list'});
  const changeList = h('div', {id: 'changes'});
  const value = valuePanel(reloadList);
  const link = (text, target, attributes) => h('a.key', {href: addressOf(target), ...attributes}, text);
  const onsubmit = event => {
    event.preventDefault();
    location.hash = addressOf({prefix: parse(input.value), part: parse(part.value)});
    reloadList();
  };
  const created = key => {
    location.hash = addressOf({...place, key});
    reloadList();
  };
  view.append(h('div.columns', null,
    panel('Keys', button('New key…', () => editKey({key: place.prefix}, created)),
      h('form.search', {onsubmit, role: 'search'}, input, part, h('button', {type: 'submit'}, 'Show')), list),
    h('div.view', null, value.element,
      panel('Changes', h('label', null, follow, ' Follow live'), changeList))));

  function row({key, kv, folder, count: keys}, skip) {
    return folder !== undefined
      ? [link(brief(folder.slice(skip)), {prefix: folder}, {class: 'key folder'}), keys && counted(keys, 'key')]
      : [link(brief(key.slice(skip) || key), {...place, key}, {'aria-current': key === place.key && 'true'}),
        kv && `revision ${count(kv.mod_revision)}`];
  }

  function path(prefix) {
    const names = prefix.match(/^\/?[^/]*\/?|[^/]*\/|[^/]+/g).filter(Boolean).slice(0, 50);
    return h('nav.path', {'aria-label': 'Prefix'}, link('all keys', {}),
      names.map((name, i) => link(brief(name, 40), {prefix: names.slice(0, i + 1).join('')})));
  }

  async function pageContent({prefix, from}, replaced) {
    const {rows, total, next} = await listPage(prefix, from, replaced);
    return [
      rows.length === 0 ? hint(from ? 'There are no further keys.' : 'There are no keys with this prefix.')
        : table(['Name', '#Keys or last change'], rows.map(each => row(each, prefix.lastIndexOf('/') + 1))),
      h('div.pages', null, h('span.hint', null, counted(total, 'key'), prefix && ' with this prefix'),
        from ? link('First page', {prefix}, {class: ''}) : '',
        next !== null && link('Next page', {prefix, from: next}, {class: ''}))];
  }

  async function searchContent({prefix, from, part}, replaced) {
    const query = addressOf({prefix, from, part});
    const page = found?.query === query ? found : await searchPage(prefix, from, part, replaced);
    replaced.throwIfAborted();
    const {rows, searched, next, limited} = found = {...page, query};
    return [
      rows.length === 0 ? '' : table(['Name', '#Last change'], rows.map(each => row(each, 0))),
      hint(`Found ${count(rows.length)} in ${counted(searched, from ? 'further key' : 'key')}`,
        limited && ' that your roles may read', '. ',
        next === null ? 'The search has reached the end.' : `The search stopped at its limit, before ${brief(next)}.`),
      h('div.pages', null, from ? link('First page', {prefix, part}, {class: ''}) : '',
        next !== null && link('Continue', {prefix, part, from: next}, {class: ''}))];
  }

  function reloadList() {
    found = null;
    loadList();
  }

  async function loadList() {
    listing.abort();
    const {signal: replaced} = listing = new AbortController();
    let content;
    try {
      content = await (place.part ? searchContent : pageContent)(place, replaced);
    } catch (error) {
      const readable = error.denied ? await readableRows() : [];
      content = [problem(error), error.denied
        && (readable.length === 0 ? hint('Your roles may read no keys.')
          : table(['Your roles may read'], readable.map(each => row(each, 0).slice(0, 1))))];
    }
    if (replaced.aborted) return;
    update(list, path(place.prefix), content);
    list.ariaBusy = null;
  }

  function showChanges() {
    update(changeList, watchProblem && problem(watchProblem), changes.length > 0
      ? table(['Time', 'Change', 'Key', '#Size', '#Revision'], changes.map(change => [
        clock(change.time), change.deleted ? 'delete' : 'put', link(brief(change.key, 80), {...place, key: change.key}),
        change.deleted ? '' : size(change.bytes), count(change.revision)]))
      : !watchProblem && hint(follow.checked ? 'No key with this prefix has changed yet.' : 'Following is off.'));
  }

  function record(events) {
    const latest = events.slice(-MAX_CHANGES).reverse().map(({type, kv}) => ({
      time: Date.now(), deleted: type === 'DELETE', key: decode(kv.key), bytes: decode(kv.value).length,
      revision: kv.mod_revision,
    }));
    changes = [...latest, ...changes].slice(0, MAX_CHANGES);
    const selected = btoa(place.key);
    outdated.list = true;
    outdated.value ||= events.some(event => event.kv.key === selected);
  }

  async function readChanges(ended) {
    let second = 0;
    let bytes = 0;
    for await (const [message, length] of stream('watch', {create_request: rangeOf(place.prefix)}, ended)) {
      if (message.canceled) {
        throw new Error(`Cannot follow: ${message.cancel_reason?.replace(/.*etcdserver: /, '') ?? 'canceled'}.`);
      }
      if (message.created) {
        // Keys may have changed while there was no watch.
        outdated.list = outdated.value = true;
        watchProblem = null;
      }
      record(message.events ?? []);
      const now = Math.floor(performance.now() / 1000);
      bytes = (now === second ? bytes : 0) + length;
      second = now;
      if (bytes > MAX_WATCH_BYTES_PER_SECOND) {
        throw Object.assign(new Error('These keys change too fast. Choose a longer prefix.'), {tooLarge: true});
      }
    }
  }

  function watch() {
    watching.abort();
    const current = watching = new AbortController();
    watchProblem = null;
    showChanges();
    if (!follow.checked) return;
    repeat(current.signal, 2000, () => readChanges(current.signal).catch(error => {
      if (current.signal.aborted) return;
      watchProblem = error;
      showChanges();
      if (error.tooLarge) {
        follow.checked = false;
        current.abort();
      }
    }));
  }

  signal.addEventListener('abort', () => [watching, listing].forEach(each => each.abort()));
  repeat(signal, 1000, async () => {
    const {list, value: selected} = outdated;
    outdated.list = outdated.value = false;
    if (list) showChanges();
    await Promise.all([list && !place.part && loadList(), selected && value.reload()]);
  });

  return parameters => {
    const before = place;
    const [prefix, from, key, text] = ['prefix', 'from', 'key', 'part'].map(name => parse(parameters.get(name) ?? ''));
    place = {prefix, from: from.startsWith(prefix) ? from : '', key, part: text};
    if (text !== before?.part) part.value = show(text);
    if (!text) found = null;
    if (prefix !== before?.prefix) {
      input.value = show(prefix);
      changes = [];
      watch();
    }
    if (key !== before?.key) value.select(key, before !== null);
    if (prefix !== before?.prefix || place.from !== before.from || text !== before.part) list.ariaBusy = 'true';
    loadList();
  };
}

/** Returns the address of a prefix, the searched part of a name, the first key of the page, and the selected key. */
export const addressOf = ({prefix = '', part = '', from = '', key = ''}) =>
  address('keys', {prefix: show(prefix), part: show(part), from: show(from), key: show(key)});
