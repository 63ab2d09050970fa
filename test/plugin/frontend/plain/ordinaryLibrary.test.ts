/** Ordinary methods that use the breadth of the library on their own entry. Each must run plain, divided by its key. */
import { sourceOf } from "./cases.ts";
import { proveAll, summarise } from "./proveAll.ts";

const MODULE = `import * as crypto from "node:crypto";
  import { createCipheriv, createDecipheriv, createHash, createHmac, randomBytes, scrypt, timingSafeEqual } from "node:crypto";
  import { brotliCompressSync, crc32, gunzipSync, gzip, gzipSync, zstdCompressSync } from "node:zlib";
  import { setTimeout as sleep } from "node:timers/promises";
  import { isDeepStrictEqual, promisify } from "node:util";
  import assert from "node:assert/strict";
  import path from "node:path";
  interface Item { sku: string; price: number; tags: string[] }
  interface Entry {
    items: Item[]; tags: Set<string>; counts: Map<string, number>; text: string; bytes: Buffer; at: Date; notes: Record<string, string>;
    history: Item[][]; controller?: AbortController; waiters: ((text: string) => void)[]; timer?: NodeJS.Timeout;
    due?: Temporal.ZonedDateTime; url?: URL; hash?: crypto.Hash; scores: Float64Array; pending?: Promise<string>;
  }
  const create = (): Entry => ({ items: [], tags: new Set(), counts: new Map(), text: "", bytes: Buffer.alloc(0), at: new Date(0),
    notes: {}, history: [], waiters: [], scores: new Float64Array(8) });`;

/** The body of each method, and the constants that it needs. */
const METHODS: { readonly [title: string]: string | readonly [module: string, body: string] } = {
  "iterator helpers": "return e.items.values().filter((i) => i.price > 1).map((i) => i.sku).drop(1).take(3).toArray();",
  "a reduced iterator":
    "return e.counts.values().reduce((a, b) => a + b, 0) + e.counts.keys().flatMap((k) => k.split(' ')).toArray().length;",
  "`Iterator.from`": "return Iterator.from(e.tags).find((tag) => tag.startsWith(text));",
  "methods of sets": [
    "const ADMIN = new Set(['a']);",
    "e.tags = e.tags.union(new Set([text])).difference(ADMIN); return ADMIN.isSubsetOf(e.tags);",
  ],
  "a union with a constant": ["const BASE = new Set(['a']);", "e.tags = BASE.union(e.tags); e.tags.add(text);"],
  "`Object.groupBy`":
    "return Object.entries(Object.groupBy(e.items, (i) => i.sku)).map(([sku, all]) => [sku, all!.length]);",
  "`Map.groupBy`": "return [...Map.groupBy(e.items, (i) => i.price > 9).values()].map((all) => all.length);",
  "copying methods":
    "e.items = e.items.toSorted((a, b) => a.price - b.price).toReversed().toSpliced(0, 1).with(0, { sku: text, price: 1, tags: [] });",
  "`structuredClone`": "e.history.push(structuredClone(e.items)); e.items = e.history.at(-2) ?? [];",
  "a cloned default": [
    "const DEFAULT: Item = { sku: '', price: 0, tags: [] };",
    "const item = structuredClone(DEFAULT); item.tags.push(text); e.items.push(item);",
  ],
  "a sorted copy of a constant": [
    "const SIZES = ['s', 'm'];",
    "e.items.push({ sku: text, price: 1, tags: SIZES.toSorted() }); e.items[0].tags.push(text);",
  ],
  "a collator": ["const ORDER = new Intl.Collator('de');", "return [...e.tags].sort(ORDER.compare);"],
  formats: [
    "const MONEY = new Intl.NumberFormat('en', { style: 'currency', currency: 'EUR' });",
    "return new Intl.ListFormat('en').format(e.items.map((i) => MONEY.format(i.price))) + new Intl.DateTimeFormat('en', { timeZone: text }).format(e.at);",
  ],
  "a segmenter": [
    "const WORDS = new Intl.Segmenter('en', { granularity: 'word' });",
    "for (const { segment, isWordLike } of WORDS.segment(text)) if (isWordLike) e.counts.set(segment, (e.counts.get(segment) ?? 0) + 1);",
  ],
  "a zoned time": [
    "const GRACE = Temporal.Duration.from({ days: 3 });",
    "e.due = Temporal.Now.zonedDateTimeISO(text).add(GRACE).startOfDay(); return e.due.since(e.at.toTemporalInstant().toZonedDateTimeISO('UTC')).total('hours');",
  ],
  "sorted days":
    "return [...e.tags].map((tag) => Temporal.PlainDate.from(tag)).sort(Temporal.PlainDate.compare).map(String);",
  "a URL": [
    "const BASE = new URL('https://example.com/');",
    "e.url = new URL(text, BASE); e.url.searchParams.set('id', id); e.url.hash = ''; return e.url.href;",
  ],
  "a query":
    "const query = new URLSearchParams(text); query.sort(); e.notes = Object.fromEntries(query); return URL.parse(text)?.host;",
  "a pattern of URLs": [
    "const ROUTE = new URLPattern({ pathname: '/u/:name' });",
    "e.text = ROUTE.exec(text)?.pathname.groups.name ?? '';",
  ],
  "a cipher": [
    "const KEY = Buffer.alloc(32, 1);",
    "const iv = randomBytes(12); const cipher = createCipheriv('aes-256-gcm', KEY, iv); e.bytes = Buffer.concat([iv, cipher.update(text, 'utf8'), cipher.final(), cipher.getAuthTag()]);",
  ],
  "a decipher": [
    "const KEY = crypto.scryptSync('a', 'b', 32);",
    "const cipher = createDecipheriv('aes-256-gcm', KEY, e.bytes.subarray(0, 12)); cipher.setAuthTag(e.bytes.subarray(-16)); return cipher.update(e.bytes.subarray(12, -16), undefined, 'utf8') + cipher.final('utf8');",
  ],
  "an HMAC": [
    "const KEY = crypto.createSecretKey(Buffer.from('a'));",
    "return timingSafeEqual(createHmac('sha256', KEY).update(text).digest(), e.bytes);",
  ],
  "a running hash": "(e.hash ??= createHash('sha256')).update(text); return e.hash.copy().digest('hex');",
  "a promised `scrypt`": ["const derive = promisify(scrypt);", "e.bytes = (await derive(text, id, 32)) as Buffer;"],
  "`scrypt` with a callback":
    "e.bytes = await new Promise<Buffer>((resolve, reject) => scrypt(text, id, 32, (error, key) => (error ? reject(error) : resolve(key))));",
  "the web's digest":
    "e.text = Buffer.from(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text))).toString('base64url');",
  "a pair of keys":
    "const { publicKey, privateKey } = crypto.generateKeyPairSync('ed25519'); e.bytes = crypto.sign(null, Buffer.from(text), privateKey); return publicKey.export({ format: 'jwk' });",
  compression:
    "e.bytes = gzipSync(text); return [gunzipSync(e.bytes).toString(), crc32(text), brotliCompressSync(text).length, zstdCompressSync(text).length];",
  "promised compression": ["const pack = promisify(gzip);", "e.bytes = await pack(text);"],
  "`Promise.withResolvers`":
    "const { promise, resolve } = Promise.withResolvers<string>(); e.waiters.push(resolve); for (const wake of e.waiters.splice(1)) wake(text); return promise;",
  "a shared promise": "e.pending ??= sleep(5, text).finally(() => { e.pending = undefined; }); return await e.pending;",
  "a race":
    "return await Promise.race([new Promise<string>((resolve) => e.waiters.push(resolve)), sleep(50, 'late')]);",
  "an `AbortController`":
    "e.controller?.abort(); const { signal } = (e.controller = new AbortController()); try { await sleep(9, undefined, { signal }); e.text = text; } catch { return signal.aborted; }",
  "a listener of a signal":
    "e.controller = new AbortController(); AbortSignal.any([e.controller.signal, AbortSignal.timeout(9)]).addEventListener('abort', () => { e.text = ''; }, { once: true });",
  "a timer": "clearTimeout(e.timer); e.timer = setTimeout(() => this.entries.delete(id), 99).unref();",
  "a generator": [
    "function* pages<T>(all: readonly T[], size: number) { for (let at = 0; at < all.length; at += size) yield all.slice(at, at + size); }",
    "return [...pages(e.items, 2)].map((page) => page.length);",
  ],
  "an asynchronous generator": [
    "async function* slowly(all: Iterable<string>) { for (const one of all) { await sleep(1); yield one; } }",
    "for await (const tag of slowly(e.tags)) e.text += tag; return Array.fromAsync(slowly(e.tags));",
  ],
  "labelled loops":
    "outer: for (const item of e.items) { for (const tag of item.tags) { if (tag === text) continue outer; if (!tag) break outer; } item.price++; }",
  "`using`": [
    "const lock = (e: Entry) => { e.text = 'held'; return { [Symbol.dispose]() { e.text = ''; } }; };",
    "using held = lock(e); e.tags.add(text);",
  ],
  "a `DisposableStack`":
    "await using stack = new AsyncDisposableStack(); stack.defer(() => { e.tags.delete(text); }); e.tags.add(text);",
  patterns: [
    "const TAG = /#(?<name>\\w+)/g;",
    "for (const found of text.matchAll(TAG)) e.tags.add(found.groups!.name); return text.replace(new RegExp(RegExp.escape(id), 'gi'), (all) => `*${all}*`).replaceAll(TAG, '');",
  ],
  "typed arrays":
    "e.scores.copyWithin(1, 0)[0] = text.length; new DataView(e.scores.buffer).setFloat32(0, 1); return Math.hypot(...e.scores.toSorted()) + Uint8Array.fromBase64(text).toHex();",
  "JSON with callbacks":
    "e.notes = JSON.parse(text, (_key, value) => (typeof value === 'string' ? value.trim() : value)); return JSON.stringify(e.tags, (_key, value) => (value instanceof Set ? [...value] : value));",
  assertions:
    "assert.ok(text, 'empty'); if (!isDeepStrictEqual(e.notes, {})) throw new RangeError(path.posix.extname(text), { cause: id });",
  dates:
    "const next = new Date(e.at); next.setUTCDate(next.getUTCDate() + 1); e.at = next; return next.toLocaleDateString('en');",
  bigints:
    "return BigInt.asUintN(64, BigInt(text) * 31n).toString(36) + Math.max(...e.items.map(({ price }) => price)).toFixed(2);",
  "headers and blobs":
    "const headers = new Headers(e.notes); headers.append('a', text); e.text = await new Blob([text]).text(); return [...headers];",
  "a list of addresses": [
    'import { BlockList } from "node:net";',
    "const banned = new BlockList(); for (const net of e.tags) banned.addSubnet(net, 24); return banned.check(text);",
  ],
  "a borrowed method":
    "return Object.prototype.hasOwnProperty.call(e.notes, text) && Object.prototype.toString.call(e.at);",
  "a frozen copy": [
    "const NOTES = Object.freeze({ a: 'b' });",
    "e.notes = { ...NOTES, ...e.notes }; delete e.notes[text]; return Object.freeze(Object.assign({}, e.notes));",
  ],
};

it("proves ordinary uses of the library", () => {
  const methods = Object.entries(METHODS);
  const files = methods.map(([, method], n) => {
    const [constants, body] = typeof method === "string" ? ["", method] : method;
    const members = `private readonly entries = new Map<string, Entry>();
      @Ask() ${body.includes("await") ? "async" : ""} run(id: string, text: string) { const e = this.entries.getOrInsertComputed(id, create); e.text = text; ${body} }`;
    return [`case${String(n)}.ts`, sourceOf({ module: `${MODULE} ${constants}`, members })] as const;
  });
  const verdicts = proveAll(Object.fromEntries(files));
  const outcomes = methods.map(([title], n) => [title, summarise(verdicts.get(`case${String(n)}.ts`))]);
  expect(outcomes.filter(([, outcome]) => outcome !== "id")).toEqual([]);
}, 60_000);
