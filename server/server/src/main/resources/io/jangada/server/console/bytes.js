// Keys and values are strings with one character for each byte, as atob returns them. They sort as in the store.

const UTF8 = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true});
const MAX_INDENT = 32;

export const decode = base64 => atob(base64 ?? '');
export const toArray = bytes => Uint8Array.from(bytes, c => c.charCodeAt(0));
export const fromText = text => Array.from(new TextEncoder().encode(text), b => String.fromCharCode(b)).join('');
const hex = c => c.charCodeAt(0).toString(16).padStart(2, '0');
const escaped = bytes => Array.from(bytes, c => '\\x' + hex(c)).join('');

/** Returns the bytes as text, or null if they are not UTF-8. */
export function toText(bytes) {
  try {
    return UTF8.decode(toArray(bytes));
  } catch {
    return null;
  }
}

/** Returns a key as one line. Backslashes, invisible characters and bytes that are not UTF-8 become `\xNN`. */
export function show(bytes) {
  const text = toText(bytes);
  return text === null
    ? bytes.replace(/[^ -~]|\\/g, escaped)
    : text.replace(/[\p{C}\p{Zl}\p{Zp}\\]/gu, c => escaped(fromText(c)));
}

/** Returns the key that `show` has converted to this text. */
export const parse = text => fromText(text).replace(/\\x([0-9a-f]{2})/gi, (all, digits) => fromHex(digits));

/** Like `show`, but only the beginning of a long key. */
export function brief(bytes, max = 200) {
  const text = show(bytes.length > 4096 ? bytes.slice(0, 4096) : bytes);
  return text.length > max ? text.slice(0, max) + '…' : text;
}

/** Returns the first key after all keys with this prefix. In a range, `\0` stands for the end of the store. */
export function prefixEnd(prefix) {
  let last = prefix.length - 1;
  while (last >= 0 && prefix[last] === '\xff') last--;
  return last < 0 ? '\0' : prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
}

/** Returns the fields of a request for the keys with a prefix, from the key `from` on. */
export const rangeOf = (prefix, from = prefix) => ({key: btoa(from || '\0'), range_end: btoa(prefixEnd(prefix))});

export const toHex = bytes => Array.from(bytes, hex).join(' ');

export function fromHex(text) {
  const digits = text.replace(/\s/g, '');
  if (digits.length % 2 !== 0 || /[^0-9a-f]/i.test(digits)) {
    throw new Error('The value is not hexadecimal. Write two digits for each byte, such as 0a ff.');
  }
  return digits.replace(/../g, pair => String.fromCharCode(parseInt(pair, 16)));
}

/** Returns lines with the offset, 16 bytes, and the same bytes as ASCII. */
export function hexDump(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const part = bytes.slice(at, at + 16);
    lines.push(`${at.toString(16).padStart(6, '0')}  ${toHex(part).padEnd(47)}  ${part.replace(/[^ -~]/g, '.')}`);
  }
  return lines.join('\n');
}

/** Returns indented JSON, or null for other text. It copies the tokens, because parsing would round large numbers. */
export function indentJson(text) {
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  let depth = 0;
  const line = () => '\n' + '  '.repeat(Math.min(depth, MAX_INDENT));
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*}|\[\s*]|[{}[\],:]|\s+/g, token => {
    if (token === '{' || token === '[') {
      depth++;
      return token + line();
    }
    if (token === '}' || token === ']') {
      depth--;
      return line() + token;
    }
    return token === ',' ? ',' + line() : token === ':' ? ': ' : token.trim();
  });
}

/** Returns the id of a member or lease in hexadecimal, as the command line shows it. */
export const hexId = id => BigInt(id).toString(16);
