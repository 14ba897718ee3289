// The permissions of the user. They select what the page offers; the server checks each call.
import {call, session} from './api.js';
import {decode} from './bytes.js';

export const isRoot = () => !session.authentication || Boolean(session.roles?.includes('root'));

/** Returns the ranges of the user's roles, except those of one type. A range with `isKey` is a single key. */
async function rangesWithout(type) {
  const roles = await Promise.all((session.roles ?? []).map(role => call('role', {role})));
  return roles.flatMap(role => role.perm ?? []).filter(({permType = 'READ'}) => permType !== type)
    .map(({key, range_end}) => ({start: decode(key), end: decode(range_end) || decode(key) + '\0', isKey: !range_end}));
}

export const readableRanges = () => rangesWithout('WRITE').catch(() => []);

/** Returns false only if the user is known to lack the permission for this key. Without a key, any key counts. */
export const mayWrite = async key => isRoot() || rangesWithout('READ').then(
  ranges => ranges.some(({start, end}) => key === undefined || (start <= key && (end === '\0' || key < end))),
  () => true);
