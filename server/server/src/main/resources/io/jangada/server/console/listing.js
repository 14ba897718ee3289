// Lists the keys with a prefix like files and folders. The work depends on the size of a page, not of the store.
import {call, range, session} from './api.js';
import {decode, prefixEnd, rangeOf} from './bytes.js';

const ROWS = 50;

/**
 * Returns one page: its `rows`, the `total` of keys with the prefix, and the key `next` at which the next page begins.
 * A row has a `key` and its `kv`, or the prefix `folder` and its `count`.
 */
export async function listPage(prefix, from, signal) {
  const countOf = async keys => Number((await range({...rangeOf(keys), count_only: true})).count ?? 0);
  const rows = [];
  // The folders that continue after the keys that were read.
  const incomplete = [];
  let next = from > prefix ? from : prefix;
  while (next !== null && rows.length < ROWS && !signal.aborted) {
    const {kvs = [], more} = await range({...rangeOf(prefix, next), keys_only: true, limit: ROWS - rows.length});
    for (const kv of kvs) {
      const key = decode(kv.key);
      // A slash at the beginning, as in /registry/, belongs to the first name.
      const slash = key.indexOf('/', Math.max(1, prefix.length));
      const folder = slash < 0 ? null : key.slice(0, slash + 1);
      if (folder === null) rows.push({key, kv});
      else if (rows.at(-1)?.folder === folder) rows.at(-1).count++;
      else rows.push({folder, count: 1});
    }
    const last = rows.at(-1);
    if (!more) {
      next = null;
    } else if (last.folder) {
      incomplete.push(last);
      next = prefixEnd(last.folder);
    } else {
      next = last.key + '\0';
    }
    // The folder may have been the last one.
    if (next !== null && !next.startsWith(prefix)) next = null;
  }
  signal.throwIfAborted();
  const [total] = await Promise.all(
    [countOf(prefix), ...incomplete.map(async row => row.count = await countOf(row.folder))]);
  return {rows, total, next};
}

/** Returns the keys and prefixes that the roles of the user may read, as rows. */
export async function readableRows() {
  const roles = await Promise.all((session.roles ?? []).map(role => call('role', {role}).catch(() => ({}))));
  return roles.flatMap(role => role.perm ?? []).filter(permission => permission.permType !== 'WRITE')
    .map(({key, range_end}) => range_end ? {folder: decode(key)} : {key: decode(key)});
}
