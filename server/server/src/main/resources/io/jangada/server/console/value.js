// One key: its value, its versions, and the dialogs that change it.
import {call, range} from './api.js';
import {brief, decode, fromHex, fromText, hexDump, hexId, indentJson, parse, show, toHex, toText} from './bytes.js';
import {confirm, field} from './dialog.js';
import {address, button, count, h, hint, problem, size, update} from './dom.js';
import {describe, fieldsAsText, isProtobuf} from './kubernetes.js';

const VERSIONS = 8;
const MAX_SHOWN = {Fields: 256 << 10, Text: 256 << 10, JSON: 256 << 10, Hex: 64 << 10};

/** A text field converts all line endings to LF. They can be converted back only if all were the same. */
const hasOnlyCrlf = bytes => bytes.includes('\r\n') && !/\r(?!\n)|(?<!\r)\n/.test(bytes);

/** Returns the value as text, or null if it has bytes that a text field would hide or change. */
function editableText(bytes) {
  const lines = hasOnlyCrlf(bytes) ? bytes.replaceAll('\r\n', '\n') : bytes;
  return /[\x00-\x08\x0b-\x1f]/.test(lines) ? null : toText(lines);
}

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

/** Returns the `element` that shows a key, with the functions `select` and `reload`. It calls `changed` after edits. */
export function valuePanel(changed) {
  const element = h('section.panel', {id: 'value', tabindex: -1, 'aria-label': 'Selected key'});
  // `versions` begins with the current one and has no values. `pinned` is an older version that the user has chosen.
  let state = {key: ''};

  async function attempt(step) {
    const mine = state;
    try {
      await step(mine);
      mine.error = null;
    } catch (error) {
      mine.error = error;
    }
    if (mine === state) render();
  }

  const read = async (key, options) => (await range({key: btoa(key), ...options})).kvs?.[0];

  /** Returns the versions before this one. Each read at the revision before a version finds its predecessor. */
  async function versionsBefore(mine, version) {
    const older = [];
    try {
      while (version && version.version !== '1' && older.length < VERSIONS) {
        version = await read(mine.key, {revision: String(BigInt(version.mod_revision) - 1n), keys_only: true});
        if (version) older.push(version);
      }
    } catch (error) {
      if (!error.message.includes('compacted')) throw error;
      mine.compacted = true;
    }
    return older;
  }

  const reload = () => state.key && attempt(async mine => {
    const current = await read(mine.key);
    if (current && current.mod_revision === mine.current?.mod_revision) return;
    mine.compacted = false;
    const versions = current ? [current, ...await versionsBefore(mine, current)] : [];
    Object.assign(mine, {current, versions});
  });

  const pin = version => attempt(async mine => {
    mine.pinned = version === mine.versions[0] ? null : await read(mine.key, {revision: version.mod_revision});
  });

  const loadOlder = () => attempt(async mine => {
    const known = mine.versions;
    mine.versions = [...known, ...await versionsBefore(mine, known.at(-1))];
  });

  function edited() {
    state.pinned = null;
    reload();
    changed();
  }

  function render() {
    const {key, current, versions, error} = state;
    if (!key) return update(element, hint('Select a key to see its value and its versions.'));
    update(element,
      h('div.title', null, h('h2.key', null, brief(key, 1000)), h('div.tools', null, current && [
        button('Edit…', () => editKey({key, kv: current}, edited)),
        button('Delete…', () => deleteKey(key, current, edited))])),
      current ? details(state.pinned ?? current) : versions && hint('This key does not exist.'),
      error && problem(error));
  }

  function details(kv) {
    const bytes = decode(kv.value);
    const formats = Object.keys(MAX_SHOWN).filter(name => name !== 'Fields' || isProtobuf(bytes));
    const format = formats.includes(state.format) ? state.format : bestFormat(bytes);
    const text = formatted(bytes, format);
    const choose = name => {
      state.format = name;
      render();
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
        state.versions.map(version => button(count(version.version), () => pin(version), {
          'aria-pressed': String(version.mod_revision === kv.mod_revision),
          title: `Revision ${count(version.mod_revision)}`,
        })),
        state.compacted ? h('span.hint', null, 'Older ones are compacted.')
          : state.versions.at(-1).version !== '1' && button('Older', loadOlder))];
  }

  function select(key, moveFocus) {
    state = {key};
    render();
    if (key && moveFocus) element.focus();
    reload();
  }

  return {element, select, reload};
}

/** Changes a key only if it is still as the user has seen it. */
async function change(key, kv, operation) {
  const compare = [{key: btoa(key), target: 'MOD', result: 'EQUAL', mod_revision: kv?.mod_revision ?? '0'}];
  if (!(await call('txn', {compare, success: [operation]})).succeeded) {
    throw new Error(kv
      ? 'Nothing was changed, because another client has changed the key. Cancel, and look at it again.'
      : 'Nothing was changed, because this key exists. Select it to edit it.');
  }
}

/** Asks for the new value of a key. Without `kv`, it creates a key. */
export function editKey({key, kv}, done) {
  const bytes = decode(kv?.value);
  const text = editableText(bytes);
  const crlf = text !== null && hasOnlyCrlf(bytes);
  const name = h('input', {name: 'key', value: show(key), required: true, spellcheck: 'false'});
  const value = h('textarea', {name: 'value', rows: 10, spellcheck: 'false'}, text ?? toHex(bytes));
  confirm({
    title: kv ? `Change ${brief(key, 80)}?` : 'Create a key?',
    content: [
      !kv && field('Key', name), field(text === null ? 'Value, as hexadecimal bytes' : 'Value', value),
      crlf && hint('All lines are saved with the ending CRLF.'), kv?.lease && hint('The key keeps its lease.')],
    verb: 'Save',
    action: async () => {
      const target = kv ? key : parse(name.value);
      const typed = crlf ? value.value.replaceAll('\n', '\r\n') : value.value;
      const content = btoa(text === null ? fromHex(typed) : fromText(typed));
      await change(target, kv, {request_put: {key: btoa(target), value: content, ignore_lease: Boolean(kv)}});
      done(target);
      return `${brief(target, 80)} is saved.`;
    },
  });
}

function deleteKey(key, kv, done) {
  confirm({
    title: `Delete ${brief(key, 80)}?`,
    content: hint('All clients lose this key at once.'),
    verb: 'Delete',
    danger: true,
    action: async () => {
      await change(key, kv, {request_delete_range: {key: btoa(key)}});
      done();
      return `${brief(key, 80)} is deleted.`;
    },
  });
}
