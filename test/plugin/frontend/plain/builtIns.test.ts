import type { PlainVerdict } from "../../../../plugin/frontend/plain/provePlain.ts";
import { sourceOf } from "./cases.ts";
import { proveAll, summarise } from "./proveAll.ts";

const IMPORTS = `import * as crypto from "node:crypto"; import assert from "node:assert"; import * as util from "node:util";
  import * as zlib from "node:zlib"; import * as timers from "node:timers/promises"; import * as os from "node:os";
  import { once } from "node:events"; import { env } from "node:process"; import { isIP } from "node:net";
  import { StringDecoder } from "node:string_decoder";
  function* count() { for (let n = 0; ; n++) yield n; }`;

/** The statements may use `id`, and `X`, which holds the value. */
type Use = readonly [value: string, statements: string];

const WITH_STATE: readonly Use[] = [
  ["new RegExp(/a/g)", "X.test(id);"],
  ["RegExp(/a/g)", "X.exec(id);"],
  ['new RegExp("a", /a/g.flags)', "X.test(id);"],
  ["structuredClone(/a/g)", "X.test(id);"],
  ["/a/y", "id.match(X);"],
  ["/a/y", 'id.replace(X, "");'],
  ['new RegExp("a", "y")', "(id as any).match(X);"],
  ["/a/g", "assert.match(id, X);"],
  ["/a/g", "while (X.exec(id) !== null) if (id === '') break;"],
  ["/a/g", "if (id === '') X.lastIndex = 0; X.test(id);"],
  ["/a/g", "X.lastIndex = 0; await 0; X.test(id);"],
  ["/a/g", "X.lastIndex = 0; while (X.test(id)) await 0;"],
  ["/a/g", "X.lastIndex = 0; setTimeout(() => X.test(id));"],
  ["/a/g", "const all = [...id.matchAll(X)]; X.lastIndex = 0; X.test(id);"],
  ["/a/g", "const last = X.lastIndex; X.lastIndex = id.length;"],
  ["/a/g", "X.lastIndex++;"],
  ["[/a/g, /b/g]", "let r = X[0]; r.lastIndex = 0; r = X[1]; r.test(id);"],
  ['"1 2".matchAll(/\\d/g)', "const [first] = X;"],
  ['"1 2".matchAll(/\\d/g)', "const [,] = X;"],
  ["[1, 2][Symbol.iterator]()", "X.next();"],
  ["new Set([1]).values()", "X.find((n) => n > 0);"],
  ["Iterator.from([1, 2]).map((n) => n)", "new Set(X);"],
  ['new URLSearchParams("a=1").keys()', "new Intl.ListFormat('en').format(X);"],
  ["count().take(9)", "Uint8Array.from(X);"],
  ["count()", "Iterator.from(X).take(1).toArray();"],
  ["count()", "(X as any).some(() => true);"],
  ["new TextDecoder()", "X.decode(new Uint8Array(1), { stream: true });"],
  ["new StringDecoder()", "X.write(Buffer.from(id));"],
  ['crypto.createHash("sha256")', "X.update(id);"],
  ['crypto.createHmac("sha256", "k")', "X.digest();"],
  ["zlib.createGzip()", "for await (const chunk of X) break;"],
  ["zlib.createGzip()", "X.read();"],
  ["zlib.createGzip()", "zlib.createGzip().pipe(X);"],
  ["new URLSearchParams()", 'X.append("a", id);'],
  ['new URL("https://a.example")', 'X.searchParams.set("a", id);'],
  ['new URL("https://a.example")', "X.pathname = id;"],
  ["new Headers()", 'X.set("a", id);'],
  ["new Date(0)", "X.setUTCDate(X.getUTCDate() + 1);"],
  ["new DisposableStack()", "X.defer(() => id);"],
  ["{ list: [1] }", "Reflect.get(X, 'list').push(1);"],
  ["[1]", "X.push.apply(X, [2]);"],
  ["[1]", "(X as any).push.call(X, 2);"],
  ['new Set(["a"])', "[id].forEach(X.add, X);"],
  ["/a/g", "[id].filter(X.test.bind(X));"],
  ["((all) => all.next.bind(all))(count())", "X();"],
  ['crypto.createHash("sha256")', "X.update.call(X, id);"],
  ["new Uint8Array(4).map(() => 1)", "new DataView(X.buffer).setUint8(0, X[0] + 1);"],
  ["new AbortController()", "X.abort();"],
  ["new Uint8Array(4)", "crypto.randomFillSync(X); return X[0];"],
  ["new Uint8Array(4)", "X.setFromHex(id); return X[0];"],
  ["new Uint8Array(4)", "new TextEncoder().encodeInto(id, X); return X[0];"],
  ["Buffer.alloc(4)", "Buffer.from(id).copy(X); return X[0];"],
  ["Buffer.alloc(4)", "X.swap16(); return X[0];"],
  ["new ArrayBuffer(4)", "structuredClone(X, { transfer: [X] });"],
  ["new ArrayBuffer(4)", "X.transfer();"],
  ["new Uint8Array(4)", "const view = new DataView(X.buffer); view.setUint8(0, view.getUint8(0) + 1);"],
];

const WITHOUT_STATE: readonly Use[] = [
  ["/a/i", "X.test(id); X.exec(id);"],
  ['new RegExp(["a", "b"].join("|"))', "X.test(id);"],
  ["new RegExp(/a/)", "X.test(id);"],
  ['new RegExp(/a/g, "i")', "X.test(id);"],
  [
    "/a/g",
    'id.replace(X, ""); id.replaceAll(X, (a) => a); id.match(X); id.split(X); id.search(X); [...id.matchAll(X)];',
  ],
  ["/a/gy", "id.match(X);"],
  ["/a/g", "X.lastIndex = 0; X.test(id);"],
  ["/a/g", "X.lastIndex = 0; for (let m; (m = X.exec(id)) !== null; ) if (X.lastIndex > 3) break; id.match(X);"],
  ["/a/y", "for (let at = 0; at < id.length; at++) { X.lastIndex = at; if (X.test(id)) at = X.lastIndex; }"],
  ["[/a/g, /b/g]", "for (const r of X) { r.lastIndex = 0; r.test(id); }"],
  ["/a/g", "new RegExp(X).test(id);"],
  ['new URL("https://a.example")', "const url = new URL(id, X); url.searchParams.set('a', X.host); X.toString();"],
  ['new URLSearchParams("a=1")', 'X.get("a"); [...X]; [...X.keys()];'],
  ['new URLPattern({ pathname: "/:a" })', "X.test(id); X.exec(id);"],
  ['new Intl.NumberFormat("en")', "X.format(1); X.formatRange(1, 2); [1].map(X.format);"],
  ['new Intl.DateTimeFormat("en")', "X.format(new Date()); X.resolvedOptions();"],
  ['new Intl.DisplayNames("en", { type: "region" })', "X.of(id);"],
  ['new Intl.Collator("en")', "[id].sort(X.compare);"],
  ['new Intl.Segmenter("en")', "[...X.segment(id)];"],
  ["new TextEncoder()", "X.encode(id); X.encodeInto(id, new Uint8Array(9));"],
  ["new TextDecoder()", "X.decode(new Uint8Array(1));"],
  ['crypto.createSecretKey("k", "utf8")', 'crypto.createHmac("sha256", X).update(id).digest("hex"); X.export();'],
  [
    'Temporal.PlainDate.from("2030-01-01")',
    "X.add({ days: 1 }).with({ day: 1 }).until(X).total('days'); X.equals(id);",
  ],
  ["Temporal.Duration.from({ days: 1 })", "Temporal.Now.zonedDateTimeISO().add(X).round('hour'); X.negated();"],
  ["new Date(0)", "X.getTime(); X.toISOString(); X.getHours(); X.toTemporalInstant();"],
  ['Buffer.from("abcd")', "X.readUInt8(0); X.toString('hex'); X.equals(X); X.copy(Buffer.alloc(4)); X.toHex();"],
  ["[1, 2]", "Iterator.from(X).drop(1).toArray(); X.values().map((n) => n).toArray(); await Array.fromAsync(X);"],
  ["new Set(['a'])", "[id].filter(X.has, X); [id].filter(X.has.bind(X));"],
  ["[1]", "const all: number[] = []; all.push.apply(all, X); X.slice.call(X).push(2);"],
  ["new Set([1])", "X.union(new Set([2])).add(3); X.isSubsetOf(X);"],
];

const ACCEPTED = [
  "Iterator.from([id]).take(10).toArray();",
  "Temporal.PlainDate.from(id).add({ days: 30 }).toString();",
  "[id].map((day) => Temporal.PlainDate.from(day)).sort(Temporal.PlainDate.compare);",
  "using stack = new DisposableStack(); stack.defer(() => id); stack.use(setTimeout(() => id)).unref();",
  "await new Blob([id]).text(); Reflect.get({ id }, id);",
  "for await (const [next] of EventEmitter.on(new EventEmitter(), 'a')) break; id in process.env;",
  "await Promise.try(() => id);",
  "await timers.scheduler.wait(1); await timers.scheduler.yield();",
  "await timers.setTimeout(1, id, { signal: AbortSignal.any([AbortSignal.timeout(9)]) });",
  "for await (const tick of timers.setInterval(1)) break;",
  "const bus = new EventEmitter(); const next = once(bus, 'a'); bus.emit('a', id); await next;",
  "await crypto.subtle.digest('SHA-256', Buffer.from(id)); await globalThis.crypto.subtle.digest('SHA-256', Buffer.from(id));",
  "await util.promisify(crypto.scrypt)(id, id, 8); await util.promisify(zlib.gzip)(id);",
  "util.stripVTControlCharacters(id); util.types.isDate(id); new util.MIMEType(id).params.get('a'); isIP(id);",
  "os.hostname(); process.pid; process.uptime(); process.hrtime.bigint(); process.versions.node; process.cwd();",
  "process.env.NODE_ENV === id; process.env[id]; env.HOME; const { PORT } = process.env;",
];

const UNKNOWN = [
  "process.env.LAST = id;",
  "delete process.env[id];",
  "const all = process.env; all.LAST = id;",
  "Object.assign(process.env, { id });",
  "performance.measure(id, id);",
  "process.memoryUsage();",
  "os.freemem();",
  "RegExp.$1;",
  "util.styleText('red', id);",
  "(Math as any).later(id);",
  "(crypto as any).later(id);",
];

const IMPURE = [
  "Temporal.Now.plainDateISO().day",
  "new Intl.DateTimeFormat('en').format().length",
  "crypto.randomUUIDv7().length",
  "crypto.getRandomValues(new Uint8Array(1))[0]",
  "process.hrtime()[0]",
  "Date().length",
];
const inPure = (value: string): string =>
  sourceOf({ module: `${IMPORTS} const read = pure((id: string) => ${value} + id);`, members: method("read(id);") });

const method = (statements: string): string => `private readonly seen = new Set<string>();
  @Ask() async use(id: string) { this.seen.add(id); ${statements} }`;
const inModule = ([value, statements]: Use): string =>
  sourceOf({ module: `${IMPORTS} const X = ${value};`, members: method(statements) });
const inField = ([value, statements]: Use): string =>
  sourceOf({
    module: IMPORTS,
    members: `private readonly x = ${value}; ${method(statements.replaceAll(/\bX\b/g, "this.x"))}`,
  });
const alone = (statements: string): string => sourceOf({ module: IMPORTS, members: method(statements) });

const HMAC = '{ name: "HMAC", hash: "SHA-256" }, false, ["sign"]';
const withKey = (secret: string): string =>
  sourceOf({
    module: `${IMPORTS} const secret = () => ${secret}; const KEY = await crypto.subtle.importKey("raw", secret(), ${HMAC});`,
    members: method('await crypto.subtle.sign("HMAC", KEY, Buffer.from(id));'),
  });
const KEYS = ['Buffer.from("k")', "crypto.randomBytes(32)"].map(withKey);

const USES = [...WITH_STATE, ...WITHOUT_STATE];
const SOURCES = [
  ...USES.map(inModule),
  ...USES.map(inField),
  ...[...ACCEPTED, ...UNKNOWN].map(alone),
  ...IMPURE.map(inPure),
  ...KEYS,
];
let verdicts: ReadonlyMap<string, PlainVerdict>;
const verdictOn = (source: string): string => summarise(verdicts.get(`case${String(SOURCES.indexOf(source))}.ts`));

beforeAll(() => {
  verdicts = proveAll(Object.fromEntries(SOURCES.map((source, index) => [`case${String(index)}.ts`, source])));
}, 120_000);

describe("an object of the library", () => {
  it.each(WITH_STATE)("has state: %s in `%s`", (...use) => {
    expect(verdictOn(inField(use))).toMatch(/^RVN301\b/);
    expect(verdictOn(inModule(use))).toMatch(/^RVN(?:108|315)\b/);
  });

  it.each(WITHOUT_STATE)("has none: %s in `%s`", (...use) => {
    expect([verdictOn(inField(use)), verdictOn(inModule(use))]).toEqual(["id", "id"]);
  });
});

it("explains the state of a pattern, in a field and in a module", () => {
  const labels = [inField, inModule].map((place) => {
    const verdict = verdicts.get(`case${String(SOURCES.indexOf(place(["new RegExp(/a/g)", "X.test(id);"])))}.ts`);
    return verdict?.kind === "refused" ? verdict.diagnostics[0]?.help : undefined;
  });
  expect(labels).toEqual([expect.stringContaining("lastIndex"), expect.stringContaining("lastIndex")]);
});

describe("a method", () => {
  it.each(ACCEPTED)("may run `%s`", (statements) => {
    expect(verdictOn(alone(statements))).toBe("id");
  });

  it.each(UNKNOWN)("may not run `%s`", (statements) => {
    expect(verdictOn(alone(statements))).toMatch(/RVN315/);
  });
});

it.each(IMPURE)("a pure function may not compute `%s`", (value) => {
  expect(verdictOn(inPure(value))).toContain("RVN274");
});

it("refuses a module's `CryptoKey` if its secret may be drawn", () => {
  expect(KEYS.map(verdictOn)).toEqual(["id", "RVN315"]);
});
