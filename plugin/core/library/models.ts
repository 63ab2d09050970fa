/**
 * The models: TypeScript source for the members that call back or move references. It is desugared like a user's code,
 * and its free identifiers are names of rows.
 *
 * Here, the interpreter runs the model of `filter` as a loop, and so finds the guard of each deletion:
 *
 *     @On() drop(m: { ids: string[] }) { m.ids.filter((id) => id !== "").forEach((id) => this.totals.delete(id)); }
 *
 * The analysis derives exact comprehensions from a loop that pushes onto a fresh array or leaves by a single `return`,
 * so the models avoid counters. They leave the check that a callback is a function to their rows.
 */
import { COLLECTION_HELPERS, COLLECTION_MODELS } from "./collectionModels.ts";
import { EMITTER_HELPERS, EMITTER_MODELS } from "./emitterModel.ts";
import { INTL_HELPERS, INTL_MODELS } from "./intlLibrary.ts";

/** Returns the members that visit the elements of an array or of bytes. */
function visitors(prototype: string): string {
  const searching = (name: string, iterator: string, found: string, otherwise: string): string => `
  "${prototype}.${name}"(this: unknown[], f: Function, thisArg: unknown) {
    const it = ${iterator};
    for (const x of it) if (f.call(thisArg, x, $position(it), this)) return ${found};
    return ${otherwise};
  },`;
  const reducing = (name: string, iterator: string): string => `
  "${prototype}.${name}"(this: unknown[], f: Function, ...initial: unknown[]) {
    const it = ${iterator};
    let sum = initial[0];
    if (initial.length > 0) {
      for (const x of it) sum = f(sum, x, $position(it), this);
      return sum;
    }
    let started = false;
    for (const x of it) {
      sum = started ? f(sum, x, $position(it), this) : x;
      started = true;
    }
    if (!started) throw new TypeError("Reduce of empty array with no initial value");
    return sum;
  },`;
  return `
  "${prototype}.forEach"(this: unknown[], f: Function, thisArg: unknown) {
    const it = $elements(this);
    for (const x of it) f.call(thisArg, x, $position(it), this);
  },
  "${prototype}.every"(this: unknown[], f: Function, thisArg: unknown) {
    const it = $elements(this);
    for (const x of it) if (!f.call(thisArg, x, $position(it), this)) return false;
    return true;
  },${[
    searching("some", "$elements(this)", "true", "false"),
    searching("find", "$slots(this)", "x", "undefined"),
    searching("findIndex", "$slots(this)", "$position(it)", "-1"),
    searching("findLast", "$backwards($slots(this))", "x", "undefined"),
    searching("findLastIndex", "$backwards($slots(this))", "$position(it)", "-1"),
    reducing("reduce", "$elements(this)"),
    reducing("reduceRight", "$backwards($elements(this))"),
  ].join("")}`;
}

/** One object literal, `models`, whose methods are named by their rows. */
export const MODELS: string = `
declare function $elements<T>(array: ArrayLike<T>): Iterable<T>;
declare function $slots<T>(array: ArrayLike<T>): Iterable<T>;
declare function $backwards<T>(iterator: Iterable<T>): Iterable<T>;
declare function $position(iterator: Iterable<unknown>): number;
declare function $align(out: unknown[], iterator: Iterable<unknown>): void;
declare function $holes(length: number): unknown[];
declare function $sort(array: unknown[], compare: unknown): unknown[];
declare function $assignAll(target: object, source: unknown): boolean;
declare function $assign(target: object, source: unknown, key: string, value: unknown): void;
declare function $define(object: object, key: unknown, value: unknown): void;
declare function $ownKeys(object: unknown): Iterable<string>;
declare function $ownValues(object: unknown): Iterable<unknown>;
declare function $ownEntries(object: unknown): Iterable<[string, unknown]>;
declare function $allKeys(object: unknown): Iterable<string>;
declare function $map(): Map<unknown, unknown>;
declare function $set(): Set<unknown>;
declare function $mayHaveHoles(x: unknown[]): boolean;
declare function $isIterable(value: unknown): value is Iterable<unknown>;
declare function $requireObject(value: unknown): void;
declare function $requireEntry(value: unknown): void;
declare function $index(relative: unknown, length: number): number;
declare function $flatten(out: unknown[], array: unknown[], depth: number): void;
declare function $likeBytes(source: Uint8Array, items: number[]): Uint8Array;
declare function $likeTyped(source: unknown, items: unknown[]): unknown;
declare function $arrayLike(source: ArrayLike<unknown>, f?: Function, thisArg?: unknown): unknown[];
declare function $replaceMatches(text: string, pattern: RegExp, f: Function): string;
declare function $onceAdd(key: unknown): void;
declare function $refuse(what: string, fix: string, value: unknown): void;
declare function $weakSet(): WeakSet<object>;
declare function $weakUse(set: unknown, member: unknown): boolean;
${COLLECTION_HELPERS}${INTL_HELPERS}${EMITTER_HELPERS}
const models = {${visitors("Array.prototype")}${visitors("Uint8Array.prototype")}${COLLECTION_MODELS}${INTL_MODELS}${EMITTER_MODELS}
  "Array.prototype.map"(this: unknown[], f: Function, thisArg: unknown) {
    const out: unknown[] = [];
    const it = $elements(this);
    for (const x of it) out.push(f.call(thisArg, x, $position(it), this));
    $align(out, it);
    return out;
  },
  "Array.prototype.filter"(this: unknown[], f: Function, thisArg: unknown) {
    const out: unknown[] = [];
    const it = $elements(this);
    for (const x of it) if (f.call(thisArg, x, $position(it), this)) out.push(x);
    return out;
  },
  "Array.prototype.flatMap"(this: unknown[], f: Function, thisArg: unknown) {
    const out: unknown[] = [];
    const it = $elements(this);
    for (const x of it) {
      const part: unknown = f.call(thisArg, x, $position(it), this);
      if (Array.isArray(part)) for (const y of $elements(part)) out.push(y);
      else out.push(part);
    }
    return out;
  },
  "Array.prototype.flat"(this: unknown[], depth: number | undefined) {
    const out: unknown[] = [];
    if (depth !== undefined) $flatten(out, this, Math.trunc(depth));
    else
      for (const part of $elements(this)) {
        if (Array.isArray(part)) for (const y of $elements(part)) out.push(y);
        else out.push(part);
      }
    return out;
  },
  "$flatten"(out: unknown[], array: unknown[], depth: number) {
    for (const part of $elements(array)) {
      if (depth > 0 && Array.isArray(part)) $flatten(out, part, depth - 1);
      else out.push(part);
    }
  },
  "Array.prototype.at"(this: unknown[], index: number) {
    const i = Math.trunc(index) || 0;
    if (i >= 0) return this[i];
    return this.length + i < 0 ? undefined : this[this.length + i];
  },
  "$index"(relative: number, length: number) {
    const i = Math.trunc(relative) || 0;
    return i < 0 ? Math.max(length + i, 0) : Math.min(i, length);
  },
  "Array.prototype.slice"(this: unknown[], start: unknown, end: unknown) {
    const out: unknown[] = [];
    const it = $elements(this);
    for (const x of it) out.push(x);
    $align(out, it);
    if (start === undefined && end === undefined) return out;
    const from = $index(start, this.length);
    return out.splice(from, (end === undefined ? this.length : $index(end, this.length)) - from);
  },
  "Array.prototype.concat"(this: unknown[], ...parts: unknown[]) {
    const out: unknown[] = [];
    const own = $elements(this);
    for (const x of own) out.push(x);
    $align(out, own);
    for (const part of parts) {
      if (Array.isArray(part)) {
        const it = $elements(part);
        for (const x of it) out.push(x);
        $align(out, it);
      } else out.push(part);
    }
    return out;
  },
  "Array.prototype.sort"(this: unknown[], compare: unknown) {
    return $sort(this, compare);
  },
  "Array.prototype.toSorted"(this: unknown[], compare: unknown) {
    return $sort([...this], compare);
  },
  "Array.prototype.toReversed"(this: unknown[]) {
    return [...this].reverse();
  },
  "Array.prototype.toSpliced"(this: unknown[], ...args: [number, number]) {
    const out = [...this];
    out.splice(...args);
    return out;
  },
  "Array.prototype.with"(this: unknown[], index: number, value: unknown) {
    const i = Math.trunc(index) || 0;
    if (i < -this.length || i >= this.length) throw new RangeError("Invalid index");
    const out = [...this];
    out[i < 0 ? this.length + i : i] = value;
    return out;
  },
  "Uint8Array.prototype.map"(this: Uint8Array, f: Function, thisArg: unknown) {
    const out: number[] = [];
    const it = $elements(this);
    for (const x of it) out.push(+f.call(thisArg, x, $position(it), this));
    return $likeBytes(this, out);
  },
  "Uint8Array.prototype.filter"(this: Uint8Array, f: Function, thisArg: unknown) {
    const out: number[] = [];
    const it = $elements(this);
    for (const x of it) if (f.call(thisArg, x, $position(it), this)) out.push(x);
    return $likeBytes(this, out);
  },
  "TypedArray.prototype.map"(this: unknown[], f: Function, thisArg: unknown) {
    const out: unknown[] = [];
    const it = $elements(this);
    for (const x of it) out.push(-(-f.call(thisArg, x, $position(it), this)));
    return $likeTyped(this, out);
  },
  "TypedArray.prototype.filter"(this: unknown[], f: Function, thisArg: unknown) {
    const out: unknown[] = [];
    const it = $elements(this);
    for (const x of it) if (f.call(thisArg, x, $position(it), this)) out.push(x);
    return $likeTyped(this, out);
  },
  "Uint8Array.prototype.sort"(this: unknown[], compare: unknown) {
    return $sort(this, compare);
  },
  "$fromMapped"(this: { from(items: unknown[]): unknown }, source: ArrayLike<unknown>, f: Function, thisArg: unknown) {
    return this.from(Array.from($isIterable(source) ? [...source] : source, f as () => unknown, thisArg));
  },
  "$likeBytes"(source: Uint8Array, items: number[]) {
    return Buffer.isBuffer(source) ? Buffer.from(items) : new Uint8Array(items);
  },
  "Array"(...items: unknown[]) {
    return items.length === 1 && typeof items[0] === "number" ? $holes(items[0]) : items;
  },
  "new Array"(...items: unknown[]) {
    return items.length === 1 && typeof items[0] === "number" ? $holes(items[0]) : items;
  },
  "Array.of"(...items: unknown[]) {
    return items;
  },
  "Array.from"(source: ArrayLike<unknown>, f: Function | undefined, thisArg: unknown) {
    if (!$isIterable(source)) return $arrayLike(source, f, thisArg);
    if (f === undefined) return [...source];
    const out: unknown[] = [];
    for (const x of source) out.push(f.call(thisArg, x, out.length));
    return out;
  },
  "$arrayLike"(source: ArrayLike<unknown>, f: Function | undefined, thisArg: unknown) {
    const out: unknown[] = [];
    for (const i of $holes(Math.max(Math.trunc(source.length) || 0, 0)).keys())
      out.push(f === undefined ? source[i] : f.call(thisArg, source[i], i));
    return out;
  },

  "new Map"(entries: Iterable<unknown[]> | null | undefined) {
    const out = $map();
    if (entries !== undefined && entries !== null)
      for (const entry of entries) {
        $requireEntry(entry);
        out.set(entry[0], entry[1]);
      }
    return out;
  },
  "new Set"(members: Iterable<unknown> | null | undefined) {
    const out = $set();
    if (members !== undefined && members !== null) for (const member of members) out.add(member);
    return out;
  },
  "Map.prototype.forEach"(this: Map<unknown, unknown>, f: Function, thisArg: unknown) {
    for (const entry of this) f.call(thisArg, entry[1], entry[0], this);
  },
  "Set.prototype.forEach"(this: Set<unknown>, f: Function, thisArg: unknown) {
    for (const member of this) f.call(thisArg, member, member, this);
  },
  "URLSearchParams.prototype.forEach"(this: Map<string, string>, f: Function, thisArg: unknown) {
    for (const entry of this.entries()) f.call(thisArg, entry[1], entry[0], this);
  },
  "new WeakSet"(members: Iterable<object> | null | undefined) {
    const out = $weakSet();
    if (members !== undefined && members !== null) for (const member of members) out.add(member);
    return out;
  },
  "WeakSet.prototype.add"(this: unknown, member: unknown) {
    $requireEntry(member ?? 0);
    $weakUse(this, member);
    return this;
  },
  "WeakSet.prototype.has"(this: unknown, member: unknown) {
    return $weakUse(this, member);
  },
  "WeakSet.prototype.delete"(this: unknown, member: unknown) {
    return $weakUse(this, member);
  },

  "Object.keys"(object: unknown) {
    return [...$ownKeys(object)];
  },
  "Object.values"(object: unknown) {
    return [...$ownValues(object)];
  },
  "Object.entries"(object: unknown) {
    return [...$ownEntries(object)];
  },
  "Object.assign"(target: Record<string, unknown>, ...sources: unknown[]) {
    $requireObject(target);
    if (typeof target !== "object" && typeof target !== "function") target = Object(target);
    for (const source of sources)
      if (source !== undefined && source !== null && !$assignAll(target, source))
        for (const entry of $ownEntries(source)) $assign(target, source, entry[0], entry[1]);
    return target;
  },
  "Object.fromEntries"(entries: Iterable<unknown[]>) {
    const out = {};
    for (const entry of entries) {
      $requireEntry(entry);
      $define(out, entry[0], entry[1]);
    }
    return out;
  },
  "Object.prototype.hasOwnProperty"(this: object, key: string) {
    return Object.hasOwn(this, key);
  },

  "Function.prototype.apply"(this: Function, thisArg: unknown, args: ArrayLike<unknown> | null | undefined) {
    if (args === undefined || args === null) return this.call(thisArg);
    $requireEntry(args);
    return this.call(thisArg, ...(Array.isArray(args) ? args : $arrayLike(args)));
  },
  "Function.prototype.bind"(this: Function, thisArg: unknown, ...bound: unknown[]) {
    return (...rest: unknown[]) => this.call(thisArg, ...bound, ...rest);
  },

  "$replace"(this: string, pattern: string | RegExp, f: Function) {
    if (typeof pattern === "object" && pattern !== null) return $replaceMatches(this, pattern, f);
    const sought = String(pattern);
    const at = this.indexOf(sought);
    return at < 0 ? this : this.slice(0, at) + String(f(sought, at, this)) + this.slice(at + sought.length);
  },
  "$replaceAll"(this: string, pattern: string | RegExp, f: Function) {
    if (typeof pattern === "object" && pattern !== null) {
      if (!pattern.global) throw new TypeError("replaceAll must be called with a global RegExp");
      return $replaceMatches(this, pattern, f);
    }
    const sought = String(pattern);
    let out = "";
    let end = 0;
    for (const at of $holes(this.length + 1).keys())
      if (at >= end && this.startsWith(sought, at)) {
        out += this.slice(end, at) + String(f(sought, at, this));
        end = at + sought.length;
      }
    return out + this.slice(end);
  },
  "$replaceMatches"(text: string, pattern: RegExp, f: Function) {
    // For a global expression, this call resets lastIndex as replace does.
    const first = text.match(pattern);
    if (first === null) return text;
    let out = "";
    let end = 0;
    for (const match of pattern.global ? text.matchAll(pattern) : [first]) {
      const groups = match.groups === undefined ? [] : [match.groups];
      out += text.slice(end, match.index) + String(f(...match, match.index, text, ...groups));
      end = Number(match.index) + String(match[0]).length;
    }
    return out + text.slice(end);
  },

  "$list"(x: Iterable<unknown>) {
    return Array.isArray(x) ? x : [...x];
  },
  "$dense"(x: unknown[]) {
    return $mayHaveHoles(x) ? [...x] : x;
  },
  "$forIn"(x: unknown) {
    return x === undefined || x === null ? [] : $allKeys(x);
  },
  "$requireObject"(x: unknown) {
    if (x === undefined || x === null) throw new TypeError("Cannot convert undefined or null to object");
    return x;
  },
  "$requireEntry"(x: unknown) {
    if (typeof x !== "object" && typeof x !== "function") throw new TypeError("The value is not an object");
  },

  "GrowSet.prototype.merge"(this: Set<unknown>, members: Iterable<unknown>) {
    for (const m of members) this.add(m);
  },
  "Once.prototype.do"(this: Set<unknown>, key: unknown, act: Function) {
    if (!this.has(key)) {
      $onceAdd.call(this, key);
      act();
    }
  },
  "Tally.prototype.reached"(this: { count(key: unknown): number }, key: unknown, n: number) {
    return this.count(key) >= n;
  },
};
`;
