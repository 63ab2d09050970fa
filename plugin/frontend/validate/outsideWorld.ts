/** Tells which built-ins a role must not use, and why. */
import { isBuiltin } from "node:module";
import { traitsOf, type Trait } from "../../../decorators/builtIns.ts";
import { canonicalName, findRow } from "../../core/library/table.ts";
import type { Code } from "../../diagnostics/catalog.ts";
import { lookUp } from "../../model/lookUp.ts";
import { tableNameOf } from "../syntax/builtInName.ts";
import type { ExternalName } from "../syntax/externalName.ts";

/** The diagnostic code for a forbidden API, and a verb phrase that follows its name in the headline. */
export interface Restriction {
  readonly code: Extract<Code, "RVN102" | "RVN103" | "RVN128">;
  readonly because: string;
  /** Replaces the help of the code. */
  readonly help?: string;
}

const CLOCK: Restriction = { code: "RVN102", because: "reads a clock that Riven does not record" };
const LATER: Restriction = { code: "RVN102", because: "runs code after the handler has returned" };
const MACHINE: Restriction = { code: "RVN102", because: "differs between processes" };
const IO: Restriction = { code: "RVN103", because: "performs I/O" };
const PRINTS = { ...IO, help: "write a log through `console` or a `sink`. Put any other output behind a `port`." };
const FILES = {
  ...IO,
  help: "keep data that must survive a restart in a `@Durable()` field, and put other I/O behind a `port`.",
};
const COLLECTS: Restriction = { code: "RVN102", because: "depends on garbage collection" };

const BY_TRAIT: { readonly [trait in Trait]?: Restriction } = {
  draws: {
    code: "RVN102",
    because: "draws values that Riven does not record",
    help: "use a recorded input: `randomBytes()` or `randomUUID()` for a secret, and otherwise `Math.random()`.",
  },
  clock: CLOCK,
  schedules: LATER,
  environment: MACHINE,
  measures: MACHINE,
  io: IO,
  evaluates: { code: "RVN128", because: "runs code that the compiler cannot analyse" },
};

/** The names with an explanation of their own, which their members share. The longest one applies. */
const BY_NAME: { readonly [name: string]: Restriction } = {
  performance: CLOCK,
  "Temporal.Now": { ...CLOCK, help: "use `Temporal.Instant.fromEpochMilliseconds(Date.now())`." },
  "crypto:.subtle": LATER,
  process: {
    ...MACHINE,
    help: "read `process.env.NAME` into a top-level constant, or read the value where the system starts and pass it to the constructor. If it configures a logger, wrap the logger in `sink`.",
  },
  "process.hrtime": { ...MACHINE, help: "use `performance.now()`." },
  "process.stdout": PRINTS,
  "process.stderr": PRINTS,
  "process.stdin": IO,
  "process.exit": { code: "RVN103", because: "stops every node in the process" },
  "process.nextTick": { ...LATER, help: "use `queueMicrotask`." },
  WeakRef: COLLECTS,
  FinalizationRegistry: COLLECTS,
  Intl: {
    code: "RVN102",
    because: "depends on the machine's locale data",
    help: 'create the instance with `new` and the locale "en", and give a `DateTimeFormat` the option `timeZone`.',
  },
  "fs:": FILES,
  "fs/promises:": FILES,
  "async_hooks:": {
    code: "RVN102",
    because: "depends on Node's own promises and timers",
    help: "pass the context as a parameter, or keep this code outside the role.",
  },
};

/** Returns the restriction on an external name, if there is one. */
export function restrictionOn(external: ExternalName): Restriction | undefined {
  if (external.module !== undefined && !isBuiltin(external.module)) return undefined;
  if (isHosted(external)) return undefined;
  if (external.module === "console") {
    const help = "remove the import, and call the methods of the global `console`.";
    return { code: "RVN103", because: "is imported, but only the global `console` is a sink", help };
  }
  const name = tableNameOf(external);
  // The host replaces only the global `crypto`.
  if (name === "crypto:" && external.path[0] === "webcrypto") return BY_TRAIT.draws;
  if (name.startsWith("events:.") && name.split(".")[1] === external.path[0]) {
    const help = "use only the methods of an `EventEmitter`, such as `on` and `once`.";
    return { code: "RVN102", because: "depends on Node's own promises or settings", help };
  }
  const owners = name.split(".").map((_, index, path) => path.slice(0, index + 1).join("."));
  const explained = owners.findLast((owner) => Object.hasOwn(BY_NAME, owner));
  if (explained !== undefined) return lookUp(BY_NAME, explained);
  const traits = traitsOf(name);
  // The check of callbacks explains those of `node:crypto`, which have synchronous forms.
  if (traits.includes("async") && name.startsWith("zlib:")) return IO;
  return traits.map((trait) => BY_TRAIT[trait]).find((restriction) => restriction !== undefined);
}

/** Tests for the inputs and the timers, which the host replaces. */
function isHosted({ module, path }: ExternalName): boolean {
  if (module?.startsWith("timers") === true) return true;
  const member = module === undefined ? path : [canonicalName(`${module}#${path[0] ?? ""}`), ...path.slice(1)];
  const rows = member.map((_, index) => findRow(member.slice(0, index + 1).join(".")));
  return rows.some((row) => row?.class === "input") || (module === undefined && rows[0]?.class === "model");
}
