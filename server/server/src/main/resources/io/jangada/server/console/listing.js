// Lists the keys with a prefix like files and folders, and searches them. The work for each page has a bound.
import {range} from './api.js';
import {decode, prefixEnd, rangeOf} from './bytes.js';
import {readableRanges} from './permissions.js';

const ROWS = 50;
const SEARCH = {keys: 50_000, bytes: 16 << 20, batch: 1000};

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

/**
 * Returns one page of the keys with a prefix that are wanted: its `rows`, the number of keys that were `searched`,
 * and the key `next` at which the search continues. If it is `limited`, the user may read only a part of the prefix.
 */
export async function searchPage(prefix, from, isWanted, signal) {
  const whole = {start: from > prefix ? from : prefix, end: prefixEnd(prefix)};
  try {
    return await search([whole], isWanted, signal);
  } catch (error) {
    const readable = error.denied ? await readableRanges() : [];
    if (readable.length === 0) throw error;
    const ranges = readable
      .map(({start, end}) => ({
        start: start > whole.start ? start : whole.start, end: isBefore(end, whole.end) ? end : whole.end,
      }))
      .sort((a, b) => a.start < b.start ? -1 : 1);
    return {...await search(ranges, isWanted, signal), limited: true};
  }
}

/** Compares a key or the end of a range with the end of a range, where `\0` stands for the end of the store. */
const isBefore = (key, end) => end === '\0' || (key !== '\0' && key < end);

/** Searches ranges that are sorted by their start, and may overlap. */
async function search(ranges, isWanted, signal) {
  const rows = [];
  let [next, searched, bytes, limit] = ['\0', 0, 0, SEARCH.batch];
  for (const {start, end} of ranges) {
    if (start > next) next = start;
    for (let more = true; more && (end === '\0' || next < end);) {
      signal.throwIfAborted();
      let answer;
      try {
        answer = await range({key: btoa(next), range_end: btoa(end), keys_only: true, limit});
      } catch (error) {
        if (!error.tooLarge || limit === 1) throw error;
        limit /= 10;
        continue;
      }
      more = Boolean(answer.more);
      for (const kv of answer.kvs ?? []) {
        const key = decode(kv.key);
        if (rows.length === ROWS || searched === SEARCH.keys || bytes > SEARCH.bytes) {
          return {rows, searched, next: key};
        }
        if (isWanted(key, kv)) rows.push({key, kv});
        searched++;
        bytes += key.length;
        next = key + '\0';
      }
    }
  }
  return {rows, searched, next: null};
}

/** Returns the keys and prefixes that the roles of the user may read, as rows. */
export const readableRows = async () =>
  (await readableRanges()).map(({start, isKey}) => isKey ? {key: start} : {folder: start});
