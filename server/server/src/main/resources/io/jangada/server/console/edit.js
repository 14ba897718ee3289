// The dialogs that change a key, and their drafts.
import {call, range, session, sessionEvents} from './api.js';
import {brief, decode, fromHex, fromText, parse, show, toHex, toText} from './bytes.js';
import {confirm, field, notify} from './dialog.js';
import {button, exact, h, hint, repeat, update} from './dom.js';

/**
 * The unsaved edits by their key; that of a new key has the empty one. They exist only in the memory of the page. A
 * draft has the typed `name` and `text`, the version `kv` that it replaces, and the writes with an `unknown` outcome.
 * It has a `conflict` if the key has another version; the `kv` of the conflict is that version, or none.
 */
const drafts = new Map();

/** The keys whose deletion has an unknown outcome, each with the revision of the version that it would delete. */
const deletions = new Map();

/** The user of the drafts. They outlast an expired login, but not a logout. */
let author;

/** Sends the event `change` when a draft or a deletion may have begun or ended. */
export const draftEvents = new EventTarget();

export const hasDraft = key => drafts.has(key);
export const mayBeDeleted = (key, kv) => deletions.get(key) === kv.mod_revision;

const changed = () => draftEvents.dispatchEvent(new Event('change'));
const forgetAll = () => [drafts, deletions].forEach(each => each.clear());

sessionEvents.addEventListener('logout', forgetAll);
sessionEvents.addEventListener('change', () => {
  if (author && session.user && session.user !== author) forgetAll();
  author = session.user ?? author;
});
window.addEventListener('beforeunload', event => drafts.size > 0 && event.preventDefault());

/** Reports a change with an unknown outcome when it has taken effect, even if its dialog has closed by then. */
function follow(isUnknown, hasTakenEffect, report) {
  const ended = new AbortController();
  repeat(ended.signal, 1000, async () => {
    if (await hasTakenEffect().catch(() => false) && isUnknown()) notify(report());
    if (!isUnknown()) ended.abort();
    changed();
  });
}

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
  const request = {compare, success: [operation], failure: [{request_range: {key: btoa(key)}}]};
  const {succeeded, responses} = await call('txn', request).catch(error => {
    if (error.message === 'Permission denied.') {
      error.message += ' The console needs the permissions to read and to write this key, because it checks for the'
        + ' changes of other clients. The command line needs only the permission to write.';
    }
    throw error;
  });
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
    unknown: [], conflict: null,
  };
}

function contentOf({text, hex, crlf}) {
  return btoa(hex ? fromHex(text) : fromText(crlf ? text.replaceAll('\n', '\r\n') : text));
}

/** Returns the write of a draft that has produced this version of a key, if any. */
const ownWrite = (draft, key, current) => current && current.mod_revision !== draft.kv?.mod_revision
  && draft.unknown.find(write => write.key === key && write.value === (current.value ?? ''));

/** Writes a draft. If the key has another version, the draft stays, and has a conflict. */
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
  Object.assign(draft, {unknown: [], conflict: own ? null : {kv: current}});
  if (own) {
    // The user has changed the text since the attempt that took effect.
    const replaced = draft.kv;
    draft.kv = current;
    return save(draft, key, exists).finally(() => exists || (draft.kv = replaced));
  }
  throw rejected(`This attempt changed nothing, because another client has ${current ? 'changed' : 'deleted'} the key`
    + (wasUnknown ? ', before or after your earlier attempt.' : '.') + ' Choose Overwrite to save your value anyway.');
}

function otherVersion(kv) {
  const bytes = decode(kv?.value);
  return kv ? [hint('Another client has written this value since you began:'), h('pre', {tabindex: 0},
    (editableText(bytes) ?? toHex(bytes)).slice(0, 64 << 10))] : hint('Another client has deleted this key.');
}

/** Returns the effect of a draft on the lease of its key, and its conflict. */
function consequences(draft) {
  const {kv} = draft.conflict ?? draft;
  const overwrite = ({detail, target}) => {
    // The first click of a double click may have been meant for another button, or for an earlier conflict.
    if (detail > 1) return;
    Object.assign(draft, {kv, conflict: null});
    target.form.requestSubmit();
  };
  return [
    kv?.lease ? hint('The key keeps its lease.')
      : draft.kv?.lease && hint('The key is saved without a lease, so it does not expire.'),
    draft.conflict && [otherVersion(kv), h('div', null, button('Overwrite', overwrite, {class: 'danger'}))]];
}

/** Asks for the new value of a key that `exists` in the version `kv`, or for a new key whose name begins with `key`. */
export function editKey({key, kv, exists}, done) {
  const id = exists ? key : '';
  const draft = drafts.get(id) ?? newDraft(key, kv);
  const isResumed = drafts.has(id);
  const name = h('input', {name: 'key', value: draft.name, required: true, spellcheck: 'false'});
  const value = h('textarea', {name: 'value', rows: 10, spellcheck: 'false'}, draft.text);
  const other = h('div.field', {tabindex: -1}, consequences(draft));
  const target = () => exists ? key : parse(draft.name);
  const isKept = () => drafts.get(id) === draft;
  const forget = () => isKept() && drafts.delete(id);
  const isStored = async () => {
    const written = target();
    const own = ownWrite(draft, written, await readKey(written));
    return own && written === target() && own.value === contentOf(draft);
  };
  const saved = (written = target()) => {
    forget();
    changed();
    if (dialog.open) done(written);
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
      draft.crlf && hint('All lines are saved with the ending CRLF.'),
      other, isResumed && h('div', null, button('Discard draft', discard))],
    verb: 'Save',
    action: async () => {
      const written = target();
      drafts.set(id, draft);
      await save(draft, written, exists).catch(error => {
        update(other, consequences(draft));
        // A second Enter must not overwrite a value that the user has not read.
        if (draft.conflict) other.focus();
        if (error.unknown) follow(() => isKept() && draft.unknown.length > 0, isStored, saved);
        throw error;
      });
      return saved(written);
    },
    ifUnknown: 'This dialog closes if the change takes effect. It is safe to save again.',
    outcome: async () => await isStored() && saved(),
  });
  dialog.addEventListener('input', () => drafts.set(id, Object.assign(draft, {name: name.value, text: value.value})));
  dialog.addEventListener('close', changed);
}

export function deleteKey(key, kv, done) {
  const isGone = async () => {
    const {header, kvs} = await range({key: btoa(key), keys_only: true});
    if (mayBeDeleted(key, kv) && exact(kvs?.[0].mod_revision) > exact(kv.mod_revision)) deletions.delete(key);
    // A member that lags may not have the key yet.
    return !kvs && exact(header.revision) > exact(kv.mod_revision);
  };
  const deleted = () => {
    deletions.delete(key);
    if (dialog.open) done();
    return `${brief(key, 80)} is deleted.`;
  };
  const dialog = confirm({
    title: `Delete ${brief(key, 80)}?`,
    content: hint('All clients lose this key at once.'),
    verb: 'Delete',
    danger: true,
    action: async () => {
      const {succeeded, current} = await change(key, kv, {request_delete_range: {key: btoa(key)}}).catch(error => {
        if (error.unknown) {
          deletions.set(key, kv.mod_revision);
          follow(() => mayBeDeleted(key, kv), isGone, deleted);
        }
        throw error;
      });
      if (succeeded || !current) return deleted();
      throw rejected('This attempt deleted nothing, because the key has a newer version. Cancel, and check it.');
    },
    ifUnknown: 'This dialog closes if the key is deleted. It is safe to delete it again.',
    outcome: async () => await isGone() && deleted(),
  });
}
