// The dialogs that change a key, and their drafts.
import {call, needsLogin, range, session, sessionEvents} from './api.js';
import {brief, decode, fromHex, fromText, parse, show, toHex, toText} from './bytes.js';
import {confirm, field} from './dialog.js';
import {button, exact, h, hint, update} from './dom.js';

/**
 * The unsaved edits by their key; that of a new key has the empty one. They exist only in the memory of the page. A
 * draft has the typed `name` and `text`, the version `kv` that it replaces, and the writes with an `unknown` outcome.
 * It has a `conflict` if another client has written `kv` since the edit began.
 */
const drafts = new Map();

/** The user of the drafts. They outlast an expired login, but not a logout. */
let author;

/** Sends the event `change` when an editor closes. */
export const draftEvents = new EventTarget();

export const hasDraft = key => drafts.has(key);

sessionEvents.addEventListener('logout', () => drafts.clear());
sessionEvents.addEventListener('change', () => {
  if (author && session.user && session.user !== author) drafts.clear();
  author = session.user ?? author;
});

/** A text field converts all line endings to LF. They can be converted back only if all were the same. */
const hasOnlyCrlf = bytes => bytes.includes('\r\n') && !/\r(?!\n)|(?<!\r)\n/.test(bytes);

/** Returns the value as text, or null if it has bytes that a text field would hide or change. */
function editableText(bytes) {
  const lines = hasOnlyCrlf(bytes) ? bytes.replaceAll('\r\n', '\n') : bytes;
  return /[\x00-\x08\x0b-\x1f]/.test(lines) ? null : toText(lines);
}

/** Changes a key only if it still has this version. Returns whether it has `succeeded`, or else the `current` one. */
async function change(key, kv, operation) {
  const compare = [{key: btoa(key), target: 'MOD', result: 'EQUAL', mod_revision: kv?.mod_revision ?? '0'}];
  const {succeeded, responses} =
    await call('txn', {compare, success: [operation], failure: [{request_range: {key: btoa(key)}}]});
  return {succeeded, current: responses[0].response_range?.kvs?.[0]};
}

const readKey = async key => (await range({key: btoa(key)})).kvs?.[0];

/** Returns the error after a failed comparison. No earlier attempt with that comparison can take effect later. */
const rejected = message => Object.assign(new Error(message), {settles: true});

function newDraft(key, kv) {
  const bytes = decode(kv?.value);
  const text = editableText(bytes);
  return {
    name: show(key), text: text ?? toHex(bytes), hex: text === null, crlf: text !== null && hasOnlyCrlf(bytes), kv,
    unknown: [], conflict: false,
  };
}

function contentOf({text, hex, crlf}) {
  return btoa(hex ? fromHex(text) : fromText(crlf ? text.replaceAll('\n', '\r\n') : text));
}

/** Returns the write of a draft that has produced this version of a key, if any. */
const ownWrite = (draft, key, current) => current && current.mod_revision !== draft.kv?.mod_revision
  && draft.unknown.find(write => write.key === key && write.value === (current.value ?? ''));

/** Writes a draft. If the key has another version, the draft stays, and the next attempt replaces that version. */
async function save(draft, key, exists) {
  const write = {key, value: contentOf(draft)};
  const put = {key: btoa(key), value: write.value, ignore_lease: Boolean(draft.kv)};
  const {succeeded, current} = await change(key, draft.kv, {request_put: put}).catch(error => {
    if (error.unknown) draft.unknown.push(write);
    throw error;
  });
  const own = ownWrite(draft, key, current);
  if (succeeded || own?.value === write.value) return;
  const wasUnknown = draft.unknown.some(each => each.key === key);
  if (!exists && !own) {
    throw rejected(wasUnknown ? 'This key exists with another value. Your earlier attempt may have created it.'
      : 'Nothing was changed, because this key exists. Select it to edit it.');
  }
  const replaced = draft.kv;
  Object.assign(draft, {kv: current, unknown: [], conflict: !own});
  if (own) {
    // The user has changed the text since the attempt that took effect.
    return save(draft, key, exists).finally(() => exists || (draft.kv = replaced));
  }
  throw rejected(`This attempt changed nothing, because another client has ${current ? 'changed' : 'deleted'} the key`
    + (wasUnknown ? ', before or after your earlier attempt.' : '.') + ' Save again to overwrite that.');
}

function otherVersion({kv, conflict}) {
  if (!conflict) return null;
  const bytes = decode(kv?.value);
  return kv ? [hint('Another client has written this value since you began:'), h('pre', {tabindex: 0},
    (editableText(bytes) ?? toHex(bytes)).slice(0, 64 << 10))] : hint('Another client has deleted this key.');
}

/** Asks for the new value of a key that `exists` in the version `kv`, or for a new key whose name begins with `key`. */
export function editKey({key, kv, exists}, done) {
  const id = exists ? key : '';
  const draft = drafts.get(id) ?? newDraft(key, kv);
  const isResumed = drafts.has(id);
  const name = h('input', {name: 'key', value: draft.name, required: true, spellcheck: 'false'});
  const value = h('textarea', {name: 'value', rows: 10, spellcheck: 'false'}, draft.text);
  const other = h('div.field', null, otherVersion(draft));
  const target = () => exists ? key : parse(draft.name);
  const forget = () => drafts.get(id) === draft && drafts.delete(id);
  const saved = written => {
    forget();
    if (!needsLogin()) done(written);
    return `${brief(written, 80)} is saved.`;
  };
  const discard = () => {
    forget();
    dialog.close();
  };
  const dialog = confirm({
    title: exists ? `Change ${brief(key, 80)}?` : 'Create a key?',
    content: [
      isResumed && hint('This is your unsaved draft.',
        draft.unknown.length > 0 && ' The outcome of saving it is unknown.'),
      !exists && field('Key', name), field(draft.hex ? 'Value, as hexadecimal bytes' : 'Value', value),
      draft.crlf && hint('All lines are saved with the ending CRLF.'), kv?.lease && hint('The key keeps its lease.'),
      other, isResumed && h('div', null, button('Discard draft', discard))],
    verb: 'Save',
    action: async () => {
      const written = target();
      drafts.set(id, draft);
      await save(draft, written, exists).finally(() => update(other, otherVersion(draft)));
      return saved(written);
    },
    ifUnknown: 'This dialog closes if the change takes effect. It is safe to save again.',
    outcome: async () => {
      const written = target();
      const own = ownWrite(draft, written, await readKey(written));
      return own && written === target() && own.value === contentOf(draft) && saved(written);
    },
  });
  dialog.addEventListener('input', () => drafts.set(id, Object.assign(draft, {name: name.value, text: value.value})));
  dialog.addEventListener('close', () => draftEvents.dispatchEvent(new Event('change')));
}

export function deleteKey(key, kv, done) {
  const deleted = () => {
    if (!needsLogin()) done();
    return `${brief(key, 80)} is deleted.`;
  };
  confirm({
    title: `Delete ${brief(key, 80)}?`,
    content: hint('All clients lose this key at once.'),
    verb: 'Delete',
    danger: true,
    action: async () => {
      const {succeeded, current} = await change(key, kv, {request_delete_range: {key: btoa(key)}});
      if (succeeded || !current) return deleted();
      throw rejected('This attempt deleted nothing, because the key has a newer version. Cancel, and check it.');
    },
    ifUnknown: 'This dialog closes if the key is deleted. It is safe to delete it again.',
    outcome: async () => {
      const {header, kvs} = await range({key: btoa(key), keys_only: true});
      // A member that lags may not have the key yet.
      return !kvs && exact(header.revision) > exact(kv.mod_revision) && deleted();
    },
  });
}
