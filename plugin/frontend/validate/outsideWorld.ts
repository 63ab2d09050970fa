/** Lists the JavaScript and Node APIs that a role must not use. */
import { lookUp } from "../../model/lookUp.ts";
import { isBuiltin } from "node:module";
import { canonicalName, findRow } from "../../core/library/table.ts";
import type { Code } from "../../diagnostics/catalog.ts";
import type { ExternalName } from "../syntax/externalName.ts";

/** The diagnostic code for a forbidden API, and a verb phrase that follows its name in the headline. */
export interface Restriction {
  readonly code: Extract<Code, "RVN102" | "RVN103" | "RVN128">;
  readonly because: string;
  /** Replaces the help of the code. */
  readonly help?: string;
}

const DRAWS: Restriction = {
  code: "RVN102",
  because: "draws values that Riven does not record",
  help: "use a recorded input: `randomBytes()` or `randomUUID()` for a secret, and otherwise `Math.random()`.",
};
const clock = "reads a clock that Riven does not record";
const later = "runs code after the handler has returned";
const machine = "differs between processes";
const outside = "performs I/O";
const code = "runs code that the compiler cannot analyse";
const PRINTS: Restriction = {
  code: "RVN103",
  because: outside,
  help: "write a log through `console` or a `sink`. Put any other output behind a `port`.",
};

/** Forbidden globals by property path. The longest matching path applies. */
const GLOBALS: { readonly [path: string]: Restriction } = {
  performance: { code: "RVN102", because: clock },
  "crypto.getRandomValues": DRAWS,
  "crypto.subtle": { code: "RVN102", because: later },
  process: {
    code: "RVN102",
    because: machine,
    help: "read `process.env.NAME` into a top-level constant, or read the value where the system starts and pass it to the constructor. If it configures a logger, wrap the logger in `sink`.",
  },
  "process.hrtime": { code: "RVN102", because: machine, help: "use `performance.now()`." },
  "process.stdout": PRINTS,
  "process.stderr": PRINTS,
  "process.stdin": { code: "RVN103", because: outside },
  "process.exit": { code: "RVN103", because: "stops every node in the process" },
  "process.nextTick": { code: "RVN102", because: later, help: "use `queueMicrotask`." },
  WeakRef: { code: "RVN102", because: "depends on garbage collection" },
  FinalizationRegistry: { code: "RVN102", because: "depends on garbage collection" },
  fetch: { code: "RVN103", because: outside },
  WebSocket: { code: "RVN103", because: outside },
  EventSource: { code: "RVN103", because: outside },
  XMLHttpRequest: { code: "RVN103", because: outside },
  localStorage: { code: "RVN103", because: outside },
  sessionStorage: { code: "RVN103", because: outside },
  Intl: {
    code: "RVN102",
    because: "depends on the machine's locale data",
    help: 'create the instance with `new` and the locale "en", and give a `DateTimeFormat` the option `timeZone`.',
  },
  eval: { code: "RVN128", because: code },
  Function: { code: "RVN128", because: code },
  require: { code: "RVN128", because: code },
};

/** Node's modules whose functions depend on nothing but their arguments, or that the runtime replaces. */
const HARMLESS_MODULES = new Set([
  "assert",
  "assert/strict",
  "buffer",
  "path",
  "path/posix",
  "punycode",
  "querystring",
  "string_decoder",
  "timers",
  "timers/promises",
  "url",
  "util",
]);

/**
 * Matches the members of `node:crypto` that draw random numbers. Digests, ciphers and signatures count as
 * deterministic.
 */
const RANDOM_CRYPTO =
  /^(random|getRandom|generate|createDiffieHellman|createECDH|pseudoRandom|prng|rng|webcrypto|subtle)/;

/** The members of other modules that only compute. They have no rows, so a role wraps them in `pure`. */
const HARMLESS_MEMBERS: ReadonlyMap<string, readonly string[]> = new Map([
  ["net", ["isIP", "isIPv4", "isIPv6"]],
  ["http", ["METHODS", "STATUS_CODES"]],
  [
    "zlib",
    [
      "gzip",
      "gunzip",
      "unzip",
      "deflate",
      "inflate",
      "deflateRaw",
      "inflateRaw",
      "brotliCompress",
      "brotliDecompress",
    ].map((name) => `${name}Sync`),
  ],
]);

const CLOCK_MODULES = new Set(["perf_hooks"]);

/** Returns the restriction on an external name, if there is one. */
export function restrictionOn(name: ExternalName): Restriction | undefined {
  const member =
    name.module === undefined
      ? name.path
      : [canonicalName(`${name.module}#${name.path[0] ?? ""}`), ...name.path.slice(1)];
  if (member.some((_, i) => findRow(member.slice(0, i + 1).join("."))?.class === "input")) return undefined;
  if (name.module === undefined) return ofGlobal(name.path);
  return isBuiltin(name.module) ? ofModule(name.module, name.path[0]) : undefined;
}

function ofGlobal(path: readonly string[]): Restriction | undefined {
  for (let length = path.length; length > 0; length -= 1) {
    const key = path.slice(0, length).join(".");
    if (Object.hasOwn(GLOBALS, key)) return lookUp(GLOBALS, key);
  }
  return undefined;
}

function ofModule(module: string, member: string | undefined): Restriction | undefined {
  if (HARMLESS_MODULES.has(module) || HARMLESS_MEMBERS.get(module)?.includes(member ?? "") === true) return undefined;
  if (CLOCK_MODULES.has(module)) return { code: "RVN102", because: clock };
  if (module === "crypto") {
    const isRandom = member !== undefined && RANDOM_CRYPTO.test(member);
    return isRandom ? DRAWS : undefined;
  }
  if (module === "console") {
    const help = "remove the import, and call the methods of the global `console`.";
    return { code: "RVN103", because: "is imported, but only the global `console` is a sink", help };
  }
  if (module === "events") {
    const isEmitter = member === undefined || member === "EventEmitter" || member === "default";
    const help = "use only the methods of an `EventEmitter`, such as `on` and `once`.";
    return isEmitter ? undefined : { code: "RVN102", because: "depends on Node's own promises or settings", help };
  }
  if (module === "fs" || module === "fs/promises") {
    const help = "keep data that must survive a restart in a `@Durable()` field, and put other I/O behind a `port`.";
    return { code: "RVN103", because: outside, help };
  }
  if (module === "async_hooks") {
    const help = "pass the context as a parameter, or keep this code outside the role.";
    return { code: "RVN102", because: "depends on Node's own promises and timers", help };
  }
  if (module === "process" || module === "os") return { code: "RVN102", because: machine };
  return { code: "RVN103", because: outside };
}
