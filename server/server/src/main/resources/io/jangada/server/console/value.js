// One key: its value and its versions.
import {range} from './api.js';
import {brief, decode, hexDump, hexId, indentJson, show, toText} from './bytes.js';
import {notify} from './dialog.js';
import {address, button, count, exact, h, hint, size, update} from './dom.js';
import {deleteKey, draftEvents, editKey, hasDraft, mayBeDeleted} from './edit.js';
import {describe, fieldsAsText, isProtobuf} from './kubernetes.js';
import {mayWrite} from './permissions.js';
import {Reading} from './reading.js';

const VERSIONS = 8;
const MAX_SHOWN = {Fields: 256 << 10, Text: 256 << 10, JSON: 256 << 10, Hex: 64 << 10};

function formatted(bytes, format) {
  if (format === 'Hex') return hexDump(bytes.slice(0, MAX_SHOWN.Hex));
  if (format === 'Fields') return fieldsAsText(bytes, MAX_SHOWN.Fields);
  const text = toText(bytes);
  if (format === 'Text') return text ?? show(bytes.slice(0, MAX_SHOWN.Text));
  return text === null ? null : indentJson(text);
}

function bestFormat(bytes) {
  if (isProtobuf(bytes)) return 'Fields';
  if (toText(bytes) === null || /[\x00-\x08]/.test(bytes)) return 'Hex';
  return /^\s*[{[]/.test(bytes) && formatted(bytes, 'JSON') !== null ? 'JSON' : 'Text';
}

/** Returns the `element` that shows a key, and the function `select`. It calls `changed` after edits. */
export function valuePanel(signal, changed) {
  const title = h('div.title');
  // The data has the `current` version, all known `versions` from that one on, and whether older ones are `compacted`.
  const reading = new Reading(signal, {ofStore: true, byRevision: true, render});
  const element = h('section.panel', {id: 'value', tabindex: -1, 'aria-label': 'Selected key'}, title, reading.element);
  // `pinned` is an older version that the user has chosen. If the key `isReadOnly`, the user may not write it.
  let state = {key: ''};
  let following = new AbortController();
  draftEvents.addEventListener('change', () => reading.draw(), {signal});

  const read = async (key, options) => (await range({key: btoa(key), ...options})).kvs?.[0];

  /** Adds the versions before these. Each read at the revision before a version finds its predecessor. */
  async function withOlder(key, known) {
    const versions = [...known];
    try {
      while (versions.at(-1).version !== '1' && versions.length < known.length + VERSIONS) {
        const older = await read(key, {revision: String(exact(versions.at(-1).mod_revision) - 1n), keys_only: true});
        if (!older) break;
        versions.push(older);
      }
    } catch (error) {
      if (!error.message.includes('compacted')) throw error;
      return {versions, compacted: true};
    }
    return {versions, compacted: false};
  }

  async function readKey() {
    const {key} = state;
    const known = reading.data;
    // A value can be large, so it is read only if it has changed.
    if (known && (await read(key, {keys_only: true}))?.mod_revision === known.current?.mod_revision) return known;
    const current = await read(key);
    return current ? {current, ...await withOlder(key, [current])} : {};
  }

  /** Runs a read that the user has asked for, unless the user selects another key meanwhile. */
  async function attempt(step) {
    const mine = state;
    try {
      await step(mine, reading.data);
      if (mine === state) reading.draw();
    } catch (error) {
      if (mine === state) notify(error.message);
    }
  }

  const pin = version => attempt(async (mine, {versions}) => {
    mine.pinned = version === versions[0] ? null : await read(mine.key, {revision: version.mod_revision});
  });

  const loadOlder = () => attempt(async (mine, data) => Object.assign(data, await withOlder(mine.key, data.versions)));

  function edited() {
    state.pinned = null;
    if (state.key) reading.load(readKey);
    changed();
  }

  function render(data) {
    const {key, isReadOnly} = state;
    const current = data?.current;
    const pinned = current && state.pinned;
    const badge = text => h('span.badge.warning', null, text);
    update(title, key ? h('h2.key', null, brief(key, 1000)) : hint('Select a key to see its value and its versions.'),
      h('div.tools', null,
        key && hasDraft(key) && badge('Unsaved draft'),
        current && mayBeDeleted(key, current) && badge('Deletion may be pending'),
        // A change replaces the current value, so the user must see that one.
        pinned ? [badge('Older version'), button('Show the current value', () => pin(data.versions[0]))]
          : isReadOnly ? h('span.badge.plain', null, 'Read-only') : actions(key, current)));
    return data && (current ? details(pinned ?? current, data) : hint('This key does not exist.'));
  }

  function actions(key, current) {
    return [
      key && (current || hasDraft(key)) && button('Edit…', () => editKey({key, kv: current, exists: true}, edited)),
      current && button('Delete…', () => deleteKey(key, current, edited))];
  }

  function details(kv, {versions, compacted}) {
    const bytes = decode(kv.value);
    const formats = Object.keys(MAX_SHOWN).filter(name => name !== 'Fields' || isProtobuf(bytes));
    const format = formats.includes(state.format) ? state.format : bestFormat(bytes);
    const text = formatted(bytes, format);
    const choose = name => {
      state.format = name;
      reading.draw();
    };
    const isCut = format === 'Hex' ? bytes.length > MAX_SHOWN.Hex : text?.length > MAX_SHOWN[format];
    return [
      h('p.key.object', null, describe(bytes)),
      hint(`${size(bytes.length)} · version ${count(kv.version)} · created at revision ${count(kv.create_revision)}`,
        ` · changed at revision ${count(kv.mod_revision)}`,
        kv.lease && [' · lease ', h('a', {href: address('leases', {id: hexId(kv.lease)})}, hexId(kv.lease))]),
      h('div.choices', {role: 'group', 'aria-label': 'Format'},
        formats.map(name => button(name, () => choose(name), {'aria-pressed': String(name === format)}))),
      text === null ? hint('This value is not JSON.')
        : format === 'Hex' ? h('pre.hex', {tabindex: 0}, text)
          : h('pre', {tabindex: 0}, text.slice(0, MAX_SHOWN[format])),
      isCut ? hint('Only the beginning of the value is shown.') : '',
      h('div.choices', {role: 'group', 'aria-label': 'Versions'}, h('span.hint', null, 'Versions'),
        versions.map(version => button(count(version.version), () => pin(version), {
          'aria-pressed': String(version.mod_revision === kv.mod_revision),
          title: `Revision ${count(version.mod_revision)}`,
        })),
        compacted ? h('span.hint', null, 'Older ones are compacted.')
          : versions.at(-1).version !== '1' && button('Older', loadOlder))];
  }

  function select(key, moveFocus) {
    state = {key};
    following.abort();
    following = new AbortController();
    reading.reset();
    reading.draw();
    reading.element.hidden = !key;
    if (!key) return;
    if (moveFocus) element.focus();
    attempt(async mine => mine.isReadOnly = !await mayWrite(key));
    reading.follow(AbortSignal.any([signal, following.signal]), 1000, readKey);
  }

  return {element, select};
}
