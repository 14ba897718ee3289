// The view Keys: the list of a prefix, the selected key, and the changes.
import {needsLogin} from './api.js';
import {brief, parse, show} from './bytes.js';
import {changesPanel} from './changes.js';
import {loginPrompt} from './dialog.js';
import {address, button, count, counted, h, hint, panel, table, update} from './dom.js';
import {editKey} from './edit.js';
import {listPage, readableRows, searchPage} from './listing.js';
import {mayWrite} from './permissions.js';
import {Reading} from './reading.js';
import {valuePanel} from './value.js';

export function showKeys(view, signal) {
  if (needsLogin()) return void view.append(loginPrompt('keys'));
  let place = null;
  const page = new Reading(signal, {ofStore: true, byRevision: true, render: orReadable(pageContent)});
  // A search reads many keys, so a change does not repeat it.
  const found = new Reading(signal, {ofStore: true, byRevision: true, once: true, render: orReadable(searchContent)});
  let following = new AbortController();
  const input = h('input', {name: 'prefix', 'aria-label': 'Prefix', placeholder: 'Prefix', spellcheck: 'false'});
  const part = h('input', {
    name: 'part', 'aria-label': 'Part of the name', placeholder: 'Name contains', spellcheck: 'false',
  });
  const prefixes = h('nav.path', {'aria-label': 'Prefix'});
  const list = h('div', {id: 'list'}, prefixes, page.element);
  const link = (text, target, attributes) => h('a.key', {href: addressOf(target), ...attributes}, text);
  const value = valuePanel(signal, reloadList);
  const changes = changesPanel(signal, key => link(brief(key, 80), {...place, key}));
  const onsubmit = event => {
    event.preventDefault();
    location.hash = addressOf({prefix: parse(input.value), part: parse(part.value)});
    reloadList();
  };
  const created = key => {
    location.hash = addressOf({...place, key});
    reloadList();
  };
  const create = button('New key…', () => editKey({key: place.prefix}, created));
  mayWrite().then(allowed => create.hidden = !allowed);
  view.append(h('div.columns', null,
    panel('Keys', create,
      h('form.search', {onsubmit, role: 'search'}, input, part, h('button', {type: 'submit'}, 'Show')), list),
    h('div.view', null, value.element, changes.element)));

  function row({key, kv, folder, count: keys}, skip) {
    return folder !== undefined
      ? [link(brief(folder.slice(skip)), {prefix: folder}, {class: 'key folder'}), keys && counted(keys, 'key')]
      : [link(brief(key.slice(skip) || key), {...place, key}, {'aria-current': key === place.key && 'true'}),
        kv && `revision ${count(kv.mod_revision)}`];
  }

  function path(prefix) {
    const names = prefix.match(/^\/?[^/]*\/?|[^/]*\/|[^/]+/g).filter(Boolean).slice(0, 50);
    return [
      link('all keys', {}), names.map((name, i) => link(brief(name, 40), {prefix: names.slice(0, i + 1).join('')}))];
  }

  /** Returns a function that renders the data, or else what the user may read instead. */
  function orReadable(render) {
    return (data, error) => data ? render(data, place) : error?.readable && (error.readable.length === 0
      ? hint('Your roles may read no keys.')
      : table(['Your roles may read'], error.readable.map(each => row(each, 0).slice(0, 1))));
  }

  function pageContent({rows, total, next}, {prefix, from}) {
    return [
      rows.length === 0 ? hint(from ? 'There are no further keys.' : 'There are no keys with this prefix.')
        : table(['Name', '#Keys or last change'], rows.map(each => row(each, prefix.lastIndexOf('/') + 1))),
      h('div.pages', null, h('span.hint', null, counted(total, 'key'), prefix && ' with this prefix'),
        from ? link('First page', {prefix}, {class: ''}) : '',
        next !== null && link('Next page', {prefix, from: next}, {class: ''}))];
  }

  function searchContent({rows, searched, next, limited}, {prefix, from, part}) {
    return [
      rows.length > 0 && table(['Name', '#Last change'], rows.map(each => row(each, 0))),
      hint(`Found ${count(rows.length)} in ${counted(searched, from ? 'further key' : 'key')}`,
        limited && ' that your roles may read', '. ',
        next === null ? 'The search has reached the end.' : `The search stopped at its limit, before ${brief(next)}.`),
      h('div.pages', null, button('Search again', reloadList),
        from ? link('First page', {prefix, part}, {class: ''}) : '',
        next !== null && link('Continue', {prefix, part, from: next}, {class: ''}))];
  }

  async function read(replaced) {
    const {prefix, from, part} = place;
    try {
      return await (part ? searchPage(prefix, from, key => key.includes(part), replaced)
        : listPage(prefix, from, replaced));
    } catch (error) {
      throw Object.assign(error, {readable: error.denied && await readableRows()});
    }
  }

  function reloadList() {
    (place.part ? found : page).load(read);
  }

  function showList() {
    following.abort();
    following = new AbortController();
    page.reset();
    found.reset();
    update(prefixes, path(place.prefix));
    const shown = place.part ? found : page;
    if (list.lastChild !== shown.element) {
      shown.draw();
      list.lastChild.replaceWith(shown.element);
    }
    if (place.part) found.load(read);
    else page.follow(AbortSignal.any([signal, following.signal]), 1000, read);
  }

  return parameters => {
    const before = place;
    const [prefix, from, key, text] = ['prefix', 'from', 'key', 'part'].map(name => parse(parameters.get(name) ?? ''));
    place = {prefix, from: from.startsWith(prefix) ? from : '', key, part: text};
    if (text !== before?.part) part.value = show(text);
    if (prefix !== before?.prefix) {
      input.value = show(prefix);
      changes.select(prefix);
    }
    if (key !== before?.key) value.select(key, before !== null);
    if (prefix !== before?.prefix || place.from !== before.from || text !== before.part) showList();
    else (text ? found : page).draw();
  };
}

/** Returns the address of a prefix, the searched part of a name, the first key of the page, and the selected key. */
export const addressOf = ({prefix = '', part = '', from = '', key = ''}) =>
  address('keys', {prefix: show(prefix), part: show(part), from: show(from), key: show(key)});
