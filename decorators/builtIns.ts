/**
 * The table of built-ins, from which the analyses and the simulator take their verdicts. No program of a user links it.
 *
 *     traitsOf("Temporal.Now.instant"); // clock
 *     traitsOf("crypto:.randomFillSync"); // draws, changesArgument
 *
 * A name is a path from a global, or from a module, which ends in a colon. It is an allow-list: a name without a row has
 * no traits, and counts as unknown code. An object has state unless its class is `stateless`. The few lists that the
 * runtime needs too are imported.
 */
import { METHODS, SET_OPERATIONS } from "./collections.ts";
import { MUTATORS, TYPED_ARRAYS } from "./constants.ts";

/** Unless it `holds` them, a built-in may call the functions and consume the iterators among its arguments. */
export type Trait =
  /** A constant, or a function of its receiver and its arguments. Unless it is a method, its result is new. */
  | "pure"
  /** Classes with a pure constructor. Threads can compare the content of `data`. A `stateless` instance never changes. */
  | ("data" | "stateless")
  /** Pure, but the result may be or hold an argument, is an iterator, or depends on the locale or the time zone. */
  | ("keeps" | "iterator" | "local")
  | ("changes" | "changesArgument")
  /** A method calls its first argument for each element, looks for it by identity, or only stores or compares it. */
  | ("visits" | "searches" | "holds")
  /** It reads the clock: always, or if it gets no argument. */
  | ("clock" | "clockByDefault")
  /** It draws random values: always, or for some kinds of key. */
  | ("draws" | "mayDraw")
  /** It computes in the background, or it runs code at a later time. */
  | ("async" | "schedules")
  /** It reads a setting that all threads of a process share, or it measures the machine or the garbage collector. */
  | ("environment" | "measures")
  | ("logs" | "io" | "evaluates")
  /** It uses reflection or a hidden state of the thread, or no analysis follows it. */
  | "opaque";

type Members = { readonly [trait in Trait]?: string };

const TYPED = [...TYPED_ARRAYS, "Float16Array"].join(" ");
const ERRORS =
  "Error AggregateError EvalError RangeError ReferenceError SuppressedError SyntaxError TypeError URIError";
const VISITORS = "every filter find forEach map reduce some";
const LIST_VISITORS = `${VISITORS} findIndex findLast findLastIndex reduceRight`;
const SEARCHES = "includes indexOf lastIndexOf";
const OF_LISTS = `${LIST_VISITORS} ${SEARCHES} at join slice toReversed toSorted toString with`;
const LISTS = { iterator: "entries keys values", local: "toLocaleString", visits: LIST_VISITORS };
const DATE_FIELDS = "FullYear Year Month Date Day Hours Minutes Seconds Milliseconds TimezoneOffset";
const INTL = `Collator DateTimeFormat DisplayNames DurationFormat ListFormat Locale NumberFormat PluralRules
  RelativeTimeFormat Segmenter Segments`;
const TEMPORAL = "Duration Instant PlainDate PlainDateTime PlainMonthDay PlainTime PlainYearMonth ZonedDateTime";
const KEY_AGREEMENTS = "DiffieHellman DiffieHellmanGroup ECDH";

const words = (text: string): readonly string[] => text.trim().split(/\s+/);
const mutators = (owner: string): string => MUTATORS.get(owner)?.join(" ") ?? "";
const each = (pattern: string, names: string): string =>
  words(names)
    .map((name) => pattern.replace("%", name))
    .join(" ");

/**
 * For each owner, the members that have each trait. A whole name takes precedence over a glob, and that over a
 * lone `*`. The members of any other name have the traits of that name.
 */
const TABLE: { readonly [owners: string]: Members } = {
  globalThis: {
    pure: `undefined NaN Infinity isNaN isFinite parseInt parseFloat atob btoa escape unescape encodeURI decodeURI
      encodeURIComponent decodeURIComponent structuredClone Math JSON Number String Boolean BigInt Temporal
      AbortController AbortSignal Blob Headers *DisposableStack`,
    data: `Array Map Set Date RegExp Buffer ArrayBuffer DataView TextDecoder URL URLSearchParams DOMException
      QuotaExceededError ${TYPED} ${ERRORS}`,
    stateless: "Symbol TextEncoder URLPattern CryptoKey",
    keeps: "Object Array Map Set WeakMap WeakSet Iterator Promise",
    local: "Intl",
    changesArgument: "clearTimeout clearInterval clearImmediate",
    clock: "performance",
    clockByDefault: "Date",
    async: "Promise",
    schedules: "setTimeout setInterval setImmediate queueMicrotask",
    measures: "WeakRef FinalizationRegistry gc",
    logs: "console",
    io: "fetch WebSocket EventSource XMLHttpRequest localStorage sessionStorage MessageChannel BroadcastChannel",
    evaluates: "eval Function require",
    opaque: `globalThis process Reflect Proxy Atomics SharedArrayBuffer WebAssembly Crypto SubtleCrypto Event *Event
      EventTarget MessagePort *Stream *Stream*er *Stream*Request *QueuingStrategy File FormData
      Request Response Navigator navigator Performance* Storage`,
  },
  // The modules.
  "": {
    pure: "assert: buffer: crypto: path: path/posix: punycode: querystring: string_decoder: url: util/types: zlib:",
    keeps: "events:",
    clock: "perf_hooks:",
    measures: "os:",
    opaque: "async_hooks: timers: timers/promises: util:",
    io: "*",
  },

  Object: {
    pure: "getOwnPropertyNames getOwnPropertySymbols hasOwn is isExtensible isFrozen isSealed keys",
    keeps: `assign create entries freeze fromEntries getOwnPropertyDescriptor* getPrototypeOf groupBy preventExtensions seal
      setPrototypeOf values`,
    changesArgument: "assign freeze preventExtensions seal setPrototypeOf",
    opaque: "defineProperty defineProperties",
  },
  "Object.prototype": {
    pure: "hasOwnProperty isPrototypeOf propertyIsEnumerable toLocaleString toString",
    keeps: "valueOf",
    opaque: "__*__",
  },
  "Function.prototype": { keeps: "apply bind call", pure: "toString" },
  Reflect: { pure: "has ownKeys", keeps: "get", opaque: "*" },
  Atomics: { schedules: "wait waitAsync", opaque: "*" },
  Symbol: {
    pure: `for keyFor asyncDispose asyncIterator dispose hasInstance isConcatSpreadable iterator match matchAll replace
      search species split toPrimitive toStringTag unscopables`,
  },
  [ERRORS]: { pure: "isError", changesArgument: "captureStackTrace", opaque: "prepareStackTrace stackTraceLimit" },
  "DOMException QuotaExceededError": { pure: "*_ERR" },
  [each("%.prototype", `${ERRORS} Boolean Symbol`)]: { pure: "toString valueOf" },
  JSON: { pure: "isRawJSON parse rawJSON stringify" },
  Math: {
    pure: `E LN* LOG* PI SQRT* abs acos* asin* atan* cbrt ceil clz32 cos* exp expm1 f16round floor fround hypot imul log* max
      min pow round sign sin* sqrt tan* trunc`,
    draws: "random",
  },
  "Number BigInt": { pure: "EPSILON MAX_* MIN_* NaN *_INFINITY asIntN asUintN is* parseFloat parseInt" },
  "Number.prototype BigInt.prototype": {
    pure: "toExponential toFixed toPrecision toString valueOf",
    local: "toLocaleString",
  },
  String: { pure: "fromCharCode fromCodePoint raw" },
  "String.prototype": {
    pure: `anchor at big blink bold charAt charCodeAt codePointAt concat endsWith fixed font* includes indexOf isWellFormed
      italics lastIndexOf link normalize pad* repeat search slice small split startsWith strike sub* sup toLowerCase
      toString toUpperCase toWellFormed trim* valueOf`,
    iterator: "matchAll",
    local: "localeCompare toLocale*",
    // They move a sticky pattern.
    changesArgument: "match replace replaceAll",
  },
  RegExp: { pure: "escape", opaque: "*" },
  "RegExp.prototype": { pure: "toString", changes: "compile exec test" },

  "Array Map Iterator": { pure: "isArray", keeps: "concat from fromAsync groupBy of", async: "fromAsync" },
  "Array.prototype": {
    ...LISTS,
    pure: `${OF_LISTS} concat flat flatMap toSpliced`,
    changes: mutators("Array"),
    visits: `${LIST_VISITORS} flatMap`,
    searches: SEARCHES,
    holds: `${SEARCHES} concat fill push splice toSpliced unshift with`,
  },
  "Map.prototype Set.prototype WeakMap.prototype WeakSet.prototype": {
    pure: `forEach get has ${SET_OPERATIONS.join(" ")}`,
    iterator: LISTS.iterator,
    changes: [...METHODS.Map.mutators, ...METHODS.Set.mutators].join(" "),
    visits: "forEach",
    searches: "add delete get getOrInsert getOrInsertComputed has set",
    holds: "add delete get getOrInsert has set",
  },
  "Iterator.prototype": {
    changes: `${VISITORS} drop flatMap next return take throw toArray`,
    visits: `${VISITORS} flatMap`,
  },
  "Promise Promise.prototype": { keeps: "all allSettled any catch finally race reject resolve then try withResolvers" },

  [`${TYPED} Buffer`]: {
    pure: `BYTES_PER_ELEMENT alloc* byteLength compare concat copyBytesFrom from fromBase64 fromHex isBuffer isEncoding of
      poolSize stringLength`,
  },
  [each("%.prototype", `${TYPED} Buffer`)]: {
    ...LISTS,
    pure: `${OF_LISTS} *Slice compare equals inspect read*8 read*E subarray toBase64 toHex toJSON`,
    changes: `${mutators("Buffer")} *Write setFrom* swap* write*`,
    changesArgument: "copy",
    keeps: "valueOf",
  },
  "ArrayBuffer ArrayBuffer.prototype": { pure: "isView slice", changes: "resize transfer*" },
  // The type of a typed array's `buffer` includes this class.
  "SharedArrayBuffer.prototype": { pure: "slice", changes: "grow" },
  "DataView.prototype": { pure: "get*8 get*16 get*32 get*64", changes: "set*" },
  "TextEncoder.prototype TextDecoder.prototype": { pure: "encode", changes: "decode", changesArgument: "encodeInto" },

  Date: { pure: "UTC", local: "parse", clock: "now" },
  "Date.prototype": {
    pure: "getTime getUTC* toGMTString toISOString toJSON toTemporalInstant toUTCString valueOf",
    local: `${each("get%", DATE_FIELDS)} ${each("set%", DATE_FIELDS)} toDateString toLocale* toString toTimeString`,
    changes: mutators("Date"),
  },
  Temporal: { stateless: TEMPORAL, clock: "Now" },
  "Temporal.Now": { environment: "timeZoneId", clock: "instant *ISO" },
  [each("Temporal.%", TEMPORAL)]: { pure: "compare from fromEpoch*" },
  [each("Temporal.%.prototype", TEMPORAL)]: {
    pure: `abs add equals getTimeZoneTransition negated round since startOfDay subtract toInstant toJSON toPlain* toString
      toZoned* total until valueOf with*`,
    local: "toLocaleString",
  },
  Intl: { stateless: INTL, local: `${INTL} getCanonicalLocales supportedValuesOf` },
  [each("Intl.%", INTL)]: { local: "supportedLocalesOf" },
  [each("Intl.%.prototype", INTL.replace("DateTimeFormat", ""))]: {
    pure: `compare containing format* getCalendars getCollations getHourCycles getNumberingSystems get*Info getTimeZones
      maximize minimize of resolvedOptions segment select* toString`,
  },
  "Intl.DateTimeFormat.prototype": { pure: "formatRange* resolvedOptions", clockByDefault: "format formatToParts" },

  URL: { pure: "canParse parse", opaque: "*ObjectURL" },
  "URL.prototype URLPattern.prototype": { pure: "exec test toJSON toString" },
  "URLSearchParams.prototype Headers.prototype": {
    pure: "forEach get getAll getSetCookie has toString",
    iterator: LISTS.iterator,
    changes: "append delete set sort",
    visits: "forEach",
  },
  "Blob.prototype": { pure: "slice stream textStream", async: "arrayBuffer bytes text" },
  "DisposableStack.prototype AsyncDisposableStack.prototype": {
    changes: "adopt defer dispose disposeAsync move use",
    changesArgument: "use",
  },
  AbortSignal: { keeps: "abort any", schedules: "timeout" },
  "AbortController.prototype AbortSignal.prototype": {
    pure: "throwIfAborted",
    changes: "abort addEventListener dispatchEvent removeEventListener",
  },
  "events:": { keeps: "on once", async: "on once", opaque: "*" },
  "events:.prototype Timeout.prototype": {
    pure: "eventNames getMaxListeners hasRef listenerCount",
    changes: "addListener emit off on once prepend* ref refresh removeAllListeners removeListener unref *",
    holds: "off removeAllListeners removeListener",
  },
  "timers: timers/promises:": { schedules: "set* scheduler", changesArgument: "clear*" },
  console: { logs: "assert debug dir dirxml error info log table trace warn", opaque: "*" },
  performance: { clock: "now timeOrigin", measures: "eventLoopUtilization mark measure toJSON", opaque: "*" },
  process: {
    clock: "hrtime uptime",
    schedules: "nextTick",
    environment: "arch cwd env pid platform version versions",
    measures: "cpuUsage memoryUsage resourceUsage",
    io: `abort chdir disconnect dlopen execve exit initgroups kill reallyExit send set*id setgroups stderr stdin stdout umask`,
    opaque: "*",
  },
  "process.hrtime process.memoryUsage": { clock: "bigint", measures: "rss" },

  "crypto:": {
    pure: `argon2Sync checkPrimeSync constants createCipheriv createDecipheriv createHash createHmac createMac createSign
      createPrivateKey createPublicKey createSecretKey createVerify decapsulate diffieHellman getCipherInfo getCiphers
      getCurves getFips getHashes getMacs hash hkdfSync parsePKCS12 pbkdf2Sync privateDecrypt publicDecrypt scryptSync
      timingSafeEqual verify Cipheriv Decipheriv Hash Hmac Sign Verify X509Certificate`,
    stateless: "KeyObject",
    async: "argon2 checkPrime hkdf pbkdf2 scrypt subtle",
    draws: `createDiffieHellman* createECDH generate* getRandomValues prng pseudoRandomBytes random* randomFill
      randomFillSync rng`,
    mayDraw: `encapsulate getDiffieHellman privateEncrypt publicEncrypt sign ${KEY_AGREEMENTS}`,
    changesArgument: "getRandomValues randomFill randomFillSync",
    opaque: "Certificate fips secureHeapUsed setEngine setFips",
  },
  "crypto:.subtle": {
    async: `decapsulate* decrypt derive* digest encapsulateBits encapsulateKey encrypt exportKey generateKey getPublicKey
      importKey sign unwrapKey verify wrapKey`,
    draws: "generateKey",
    mayDraw: "encapsulateBits encapsulateKey encrypt sign wrapKey",
  },
  "crypto:.KeyObject crypto:.ECDH": { pure: "convertKey from" },
  "crypto:.KeyObject.prototype crypto:.X509Certificate.prototype": {
    pure: "check* equals export toCryptoKey toJSON toLegacyObject toString verify",
  },
  [each("crypto:.%.prototype", `Cipheriv Decipheriv Hash Hmac Sign Verify ${KEY_AGREEMENTS}`)]: {
    pure: "copy getAuthTag getGenerator getPrime getPrivateKey getPublicKey",
    draws: "generateKeys",
    mayDraw: "sign",
    changes: "digest final generateKeys sign update verify *",
  },
  "util:": {
    pure: `MIMEType diff format formatWithOptions inspect isDeepStrictEqual isPartialDeepStrictEqual parseEnv
      stripVTControlCharacters toUSVString types`,
    keeps: "promisify",
    opaque: "*",
  },
  "zlib:": {
    pure: "*flateSync *flateRawSync *zipSync *ompressSync codes constants crc32*",
    async: `*flate *flateRaw *zip *ompress`,
    io: "*",
  },
  "buffer:": { pure: "constants is* k*Length transcode", opaque: "*" },
  "os:": {
    environment: "EOL arch availableParallelism endianness homedir hostname platform tmpdir type",
    measures: "[a-z]*",
  },
  "net:": { pure: "isIP isIPv4 isIPv6 BlockList", io: "connect createConnection createServer" },
  "net:.BlockList.prototype": { pure: "check toJSON", changes: "add* fromJSON" },
  "net:.Socket.prototype net:.Server.prototype": { io: "connect listen" },
  "http: https: http2: tls: dgram:": {
    pure: "METHODS STATUS_CODES",
    io: "connect create*Server createSocket get request",
  },
  "fs: fs/promises: dns: dns/promises: child_process:": { io: "[a-z]* ReadStream WriteStream" },
  "worker_threads: cluster:": { io: "BroadcastChannel MessageChannel Worker fork" },
};

/** The other names of the same things. */
const SYNONYMS: readonly (readonly [RegExp, string])[] = [
  [
    /^(?:globalThis|global)\.(?=.)|^(?:timers|perf_hooks):\.(?=set|clear|performance)|^buffer:\.(?=Buffer|Blob|atob|btoa)/,
    "",
  ],
  [/^url:\.(?=URL)|^util:\.(?=Text..coder)/, ""],
  [/^(process|console):/, "$1"],
  [/^crypto(?![:\w])|^crypto:\.webcrypto/, "crypto:"],
  [/^events:\.(?:EventEmitter|default)\b/, "events:"],
  [/^assert\/strict:|^assert:\.strict\b/, "assert:"],
  [/^timers:\.promises/, "timers/promises:"],
  [/^global$/, "globalThis"],
];

/** Returns the one name under which the table knows a built-in. */
export function tableName(name: string): string {
  return SYNONYMS.reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), name);
}

const OWNERS: ReadonlyMap<string, Members> = new Map(
  Object.entries(TABLE).flatMap(([owners, members]) => words(owners).map((owner) => [owner, members] as const)),
);

/** Lists the names whose members have rows of their own. */
export function listOwners(): readonly string[] {
  return [...OWNERS.keys()].filter((owner) => owner !== "");
}

/** Lists the traits that the rows of an owner give a member, without those of a lone `*`. */
export function listedTraits(owner: string, member: string): readonly Trait[] {
  const whole = traitsWhere(owner, (word) => word === member);
  const matches = (word: string): boolean =>
    word !== "*" && word.includes("*") && new RegExp(`^${word.replaceAll("*", ".*")}$`).test(member);
  return whole.length > 0 ? whole : traitsWhere(owner, matches);
}

function traitsWhere(owner: string, test: (word: string) => boolean): readonly Trait[] {
  const rows = Object.entries(OWNERS.get(owner) ?? {}) as [Trait, string][];
  return rows.filter(([, names]) => words(names).some(test)).map(([trait]) => trait);
}

const known = new Map<string, readonly Trait[]>();

/** Returns no traits for a name without a row. */
export function traitsOf(name: string): readonly Trait[] {
  let traits = known.get(name);
  if (traits === undefined) known.set(name, (traits = lookUp(tableName(name))));
  return traits;
}

function lookUp(name: string): readonly Trait[] {
  const dot = name.lastIndexOf(".");
  const root = name.endsWith(":") ? "" : "globalThis";
  const [owner, member] = dot < 0 ? [root, name] : [name.slice(0, dot), name.slice(dot + 1)];
  const listed = listedTraits(owner, member);
  const traits = listed.length > 0 ? listed : traitsWhere(owner, (word) => word === "*");
  if (traits.length > 0 || dot < 0) return traits;
  const inherited = traitsOf(owner);
  const isClosed = OWNERS.has(owner) || owner.endsWith(".prototype");
  const isOfFunction = ["length", "name", "prototype"].includes(member);
  // A member that a later Node adds to an admitted owner is not admitted with it.
  return isClosed && !isOfFunction && !inherited.includes("io") ? [] : inherited;
}

export function hasTrait(name: string, ...traits: readonly Trait[]): boolean {
  return traitsOf(name).some((trait) => traits.includes(trait));
}

/** Tests for a built-in that has a row, and that only computes, apart from the traits that are `permitted`. */
export function onlyComputes(name: string, ...permitted: readonly Trait[]): boolean {
  const traits = traitsOf(name);
  const harmless: readonly Trait[] = ["pure", "data", "stateless", "visits", "searches", "holds", ...permitted];
  return traits.length > 0 && traits.every((trait) => harmless.includes(trait));
}
