// The values of Kubernetes. Protobuf is decoded without a schema, so its fields have numbers and no names.
import {brief, fromText, show, toHex, toText} from './bytes.js';

const PREFIX = 'k8s\0';
const MAX_DEPTH = 32;
const MAX_FIELDS = 10_000;

/**
 * Returns the fields of a protobuf message as `[number, value]`, or null for other bytes. A value is a BigInt or bytes.
 * The objects of Kubernetes have no numbers of fixed width; accepting them would mistake more texts for messages.
 */
function fieldsOf(bytes) {
  const fields = [];
  let at = 0;
  const varint = () => {
    for (let value = 0n, shift = 0n; at < bytes.length && shift < 64n; shift += 7n) {
      const byte = bytes.charCodeAt(at++);
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    return null;
  };
  while (at < bytes.length && fields.length < MAX_FIELDS) {
    const tag = varint();
    const value = varint();
    if (value === null || tag < 8n || tag >= 1n << 32n) return null;
    const number = Number(tag >> 3n);
    if (tag % 8n === 0n) fields.push([number, BigInt.asIntN(64, value)]);
    else if (tag % 8n === 2n && value <= bytes.length - at) fields.push([number, bytes.slice(at, at += Number(value))]);
    else return null;
  }
  return fields;
}

/** Returns the bytes at a path of field numbers, or '' if there are none. */
function find(bytes, ...path) {
  return path.reduce((message, wanted) =>
    fieldsOf(message)?.find(([number, value]) => number === wanted && typeof value === 'string')?.[1] ?? '', bytes);
}

/** Returns whether a value has the envelope of Kubernetes: the type in field 1, and the object in field 2. */
export const isProtobuf = bytes => bytes.startsWith(PREFIX) && find(bytes.slice(PREFIX.length), 1, 2) !== '';

/** Returns the API version, kind, namespace and name of an object as bytes, or null for other values. */
function identityOf(bytes) {
  if (isProtobuf(bytes)) {
    // Field 1 of a stored object is its metadata.
    return [[1, 1], [1, 2], [2, 1, 3], [2, 1, 1]].map(path => find(bytes.slice(PREFIX.length), ...path));
  }
  try {
    const {apiVersion, kind, metadata} = JSON.parse(toText(bytes));
    const names = [apiVersion, kind, metadata.namespace ?? '', metadata.name];
    return names.every(name => typeof name === 'string') ? names.map(name => fromText(name.slice(0, 300))) : null;
  } catch {
    return null;
  }
}

/** Returns one line that describes a value of Kubernetes, or null for other values. */
export function describe(bytes) {
  const [, provider, key] = bytes.slice(0, 300).match(/^k8s:enc:([^:]+):v\d+:([^:]*):/) ?? [];
  if (provider) {
    return `Kubernetes has encrypted this value (${brief(provider)}, ${brief(key)}). The console cannot decrypt it.`;
  }
  const [version, kind, namespace, name] = identityOf(bytes)?.map(part => brief(part, 253)) ?? [];
  if (kind) return `Kubernetes ${kind} ${namespace && namespace + '/'}${name} (${version})`;
  return bytes.startsWith(PREFIX) ? 'This value has the prefix of Kubernetes, but cannot be decoded.' : null;
}

/** Returns the fields of the object in a value with `isProtobuf`. It stops after `maxLength` characters. */
export function fieldsAsText(bytes, maxLength) {
  let text = '';
  const write = (fields, depth) => {
    const indent = '  '.repeat(depth);
    for (const [number, value] of fields) {
      if (text.length > maxLength) return;
      const nested = typeof value === 'string' && depth < MAX_DEPTH && mayBeMessage(value) && fieldsOf(value);
      text += `${indent}${number}:${nested ? '' : ' ' + scalar(value, indent, maxLength)}\n`;
      if (nested) write(nested, depth + 1);
    }
    if (fields.length === MAX_FIELDS) text += `${indent}(further fields are not shown)\n`;
  };
  const object = find(bytes.slice(PREFIX.length), 2);
  write(fieldsOf(object) ?? [[2, object]], 0);
  return text;
}

/** Protobuf encodes texts and messages alike. Most messages begin with field 1, whose tag is a line feed. */
const mayBeMessage = bytes => /^\n|[\x00-\x08\x0b\x0c\x0e-\x1f]/.test(bytes) || toText(bytes) === null;

function scalar(value, indent, maxLength) {
  if (typeof value !== 'string') return String(value);
  const start = value.slice(0, maxLength);
  if (/[\x00-\x08]/.test(value) || toText(value) === null) return 'bytes ' + toHex(start);
  return `"${start.split('\n').map(show).join(`\n${indent}    `)}"`;
}
