/** An application that reports what a toolchain's settings do to each kind of threaded code, and to its plain class. */
import type { Files } from "../../support/writeFiles.ts";

/** A function of each effect returns this where the effect has reached it, and `"as written"` elsewhere. */
export const CHANGED = "changed";

export const SUBJECTS = {
  plain: "a plain service",
  hosted: "a hosted service",
  ahead: "a service's pure function",
  inPlace: "a pure function in place",
} as const;
export type Subject = keyof typeof SUBJECTS;

/** Tests set their fake clock to this time. */
export const FAKE_NOW = 1000;

const returning = (name: string, value: string): string => `export const ${name} = (): string => "${value}";\n`;

/** A module of the application, and the one that a toolchain may put in its place. */
function replaceable(name: string): Files {
  return { [`src/${name}.ts`]: returning(name, "as written"), [`src/${name}.other.ts`]: returning(name, CHANGED) };
}

/** An installed package that exports one function. */
function installed(name: string, body: string, exports: object = {}): Files {
  const folder = `node_modules/${name}`;
  return {
    [`${folder}/package.json`]: { name, version: "1.0.0", exports: { ...exports, default: "./index.js" } },
    [`${folder}/index.js`]: `exports.${name} = () => { ${body} };`,
    [`${folder}/index.d.ts`]: `export function ${name}(): string;`,
  };
}

const unlessThrows = (statement: string, code: string): string =>
  `try { ${statement}; return "as written"; } catch (error) { return error.code === "${code}" ? "${CHANGED}" : error.message; }`;

const BY_NODE_ENV = `process.env.NODE_ENV === "production" ? "${CHANGED}" : "as written"`;

interface Probe {
  /** Declares what the expression needs. */
  readonly head: string;
  readonly expression: string;
  readonly files?: Files;
  /** The only subjects in which Riven accepts the expression. It then stands in their handlers. */
  readonly only?: readonly Subject[];
}

const calling = (name: string, specifier: string, files: Files): Probe => ({
  head: `import { ${name} } from "${specifier}";`,
  expression: `${name}()`,
  files,
});

const PROBES = {
  "a define": {
    head: "declare const EDITION: string | undefined;",
    expression: 'typeof EDITION === "string" ? EDITION : "as written"',
  },
  "a define in a package": calling("mode", "mode", installed("mode", `return ${BY_NODE_ENV};`)),
  "an alias": calling("rate", "./rate.js", replaceable("rate")),
  "an alias of a package": calling("fee", "fee", {
    ...installed("fee", 'return "as written";'),
    "node_modules/other-fee/package.json": { name: "other-fee", version: "1.0.0" },
    "node_modules/other-fee/index.js": `exports.fee = () => "${CHANGED}";`,
  }),
  "an export condition": calling("region", "region", {
    ...installed("region", 'return "as written";', { types: "./index.d.ts", europe: "./europe.js" }),
    "node_modules/region/europe.js": `exports.region = () => "${CHANGED}";`,
  }),
  "a path mapping": calling("tax", "tax", {
    ...installed("tax", 'return "as written";'),
    "src/tax.ts": returning("tax", CHANGED),
  }),
  "a path mapping of another tsconfig": calling("duty", "@app/duty", replaceable("duty")),
  "a subpath import": calling("toll", "#toll", { "src/toll.ts": returning("toll", CHANGED) }),
  "a mock": calling("limit", "./limit.js", replaceable("limit")),
  "a denied read": calling("reader", "reader", {
    ...installed(
      "reader",
      unlessThrows('require("node:fs").readdirSync(require("node:path").resolve(".."))', "ERR_ACCESS_DENIED"),
    ),
  }),
  "a disabled __proto__": calling(
    "proto",
    "proto",
    installed("proto", unlessThrows("({}).__proto__", "ERR_PROTO_ACCESS")),
  ),
  "a define in a private constant": {
    head: `const MODE: string = ${BY_NODE_ENV};`,
    expression: "MODE",
    only: ["plain"],
  },
  "a fake clock": {
    head: "",
    expression: `Date.now() === ${String(FAKE_NOW)} ? "${CHANGED}" : "as written"`,
    only: ["plain", "hosted"],
  },
  "a resolved URL": {
    head: 'const RESOLVED: string = import.meta.resolve("region");',
    expression: `RESOLVED.endsWith("europe.js") ? "${CHANGED}" : "as written"`,
    only: ["plain"],
  },
  thread: calling("thread", "thread", installed("thread", 'return String(require("node:worker_threads").threadId);')),
  "an edit": calling("edited", "./edited.js", replaceable("edited")),
} satisfies Record<string, Probe>;

export type Effect = keyof typeof PROBES;

export const EDIT: Files = { "src/edited.ts": returning("edited", CHANGED) };

export function meets(subject: Subject, effect: Effect): boolean {
  const { only }: Probe = PROBES[effect];
  return only?.includes(subject) ?? true;
}

/**
 * The first calls give the same result under every setting. They use up the audit's early samples, and all calls
 * together stay below its interval, so the audit cannot repair a worker that runs other code.
 */
const EARLY_CALLS = 16;
export const LATE_CALLS = 8;

export type Report = Record<Subject, { plain: Answers; threaded: Answers } | { error: string }>;
type Answers = Partial<Record<Effect, readonly string[]>>;

const headsOf = (effects: readonly Effect[]): string => effects.map((effect) => PROBES[effect].head).join("\n");
const branchesOf = (effects: readonly Effect[]): string =>
  effects.map((effect) => `if (effect === "${effect}") return ${PROBES[effect].expression};`).join("\n");

const probeModule = (effects: readonly Effect[]): string => `import { pure } from "riven";
${headsOf(effects)}

export const probe = pure((effect: string, call: number): string => {
  ${branchesOf(effects)}
  return "early " + call;
});
`;

const keyedService = (name: string, options: string, effects: readonly Effect[]): string => `
import { Ask, Service } from "riven";
import { probe } from "../probe.js";
${headsOf(effects)}

@Service(${options})
export class ${name} {
  private readonly calls = new Map<string, number>();

  @Ask() answer(key: string, effect: string, call: number): string {
    this.calls.set(key, call);
    ${branchesOf(effects)}
    return probe(effect, call);
  }
}
`;

/** Leaves one call of `thread` to the handler, so that a worker's answer can be told from the handler's own. */
const PREDICTOR = 'function (_key, effect, call) { if (effect !== "thread" || call > 0) probe(effect, call); }';

const AHEAD = `import { Ask, Service } from "riven";
import { probe } from "../probe.js";

@Service({ ahead: { answer: ${PREDICTOR} } })
export class Counted {
  private calls = 0;

  @Ask() answer(_key: string, effect: string, call: number): string {
    return ++this.calls > 0 ? probe(effect, call) : "";
  }
}
`;

const IN_PLACE = `import { Ahead } from "riven";
import { probe } from "./probe.js";

export class Direct {
  async answer(_key: string, effect: string, call: number): Promise<string> {
    return probe(effect, call);
  }
}

export class InPlace {
  @Ahead(${PREDICTOR})
  async answer(_key: string, effect: string, call: number): Promise<string> {
    return probe(effect, call);
  }
}
`;

const report = (effects: readonly Effect[]): string => `import { service, stop } from "riven/runtime";
import { Counted } from "./ahead/counted.js";
import { Hosted } from "./hosted/hosted.js";
import { Direct, InPlace } from "./inPlace.js";
import { Plain } from "./plain/plain.js";

type Answer = (key: string, effect: string, call: number) => string | Promise<string>;

async function answersOf(answer: Answer): Promise<object> {
  const ask = (effect: string, length: number): Promise<string[]> =>
    Promise.all(Array.from({ length }, async (_, call) => answer("key " + call, effect, call)));
  await ask("none", ${String(EARLY_CALLS)});
  const answers: Record<string, string[]> = {};
  for (const effect of ${JSON.stringify(effects)}) answers[effect] = await ask(effect, ${String(LATE_CALLS)});
  return answers;
}

async function compare(plain: Answer, threaded: Answer): Promise<object> {
  return { plain: await answersOf(plain), threaded: await answersOf(threaded) };
}

const SUBJECTS: Record<string, () => Promise<object>> = {
${[
  ["plain", "Plain"],
  ["hosted", "Hosted"],
  ["ahead", "Counted"],
]
  .map(
    ([subject = "", name = ""]) => `  async ${subject}() {
    const [plain, running] = [new ${name}(), await service(${name}, { threads: 2 })];
    const answers = await compare((...args) => plain.answer(...args), (...args) => running.answer(...args));
    await stop(running);
    return answers;
  },`,
  )
  .join("\n")}
  async inPlace() {
    const [plain, delayed] = [new Direct(), new InPlace()];
    return compare((...args) => plain.answer(...args), async (...args) => await delayed.answer(...args));
  },
};

export async function report(): Promise<void> {
  const answers: Record<string, object> = {};
  for (const [subject, run] of Object.entries(SUBJECTS))
    answers[subject] = await run().catch((error: Error) => ({ error: error.stack }));
  process.stdout.write("REPORT " + JSON.stringify(answers) + "\\n");
}
`;

const PATHS = { tax: ["./src/tax.ts"], "@app/duty": ["./src/duty.ts"] };

/** Returns the project. Its `src/main.ts` prints a line with `REPORT` and a {@link Report}. */
export function application(effects: readonly Effect[]): Files {
  const inHandlers = effects.filter((effect) => "only" in PROBES[effect]);
  const inPure = effects.filter((effect) => !inHandlers.includes(effect));
  const inHandlerOf = (subject: Subject): Effect[] => inHandlers.filter((effect) => meets(subject, effect));
  const probes = effects.map((effect): Probe => PROBES[effect]);
  const compilerOptions = {
    ...{
      module: "nodenext",
      target: "es2025",
      types: ["node"],
      strict: true,
      isolatedModules: true,
      skipLibCheck: true,
    },
    ...{ rootDir: "src", outDir: "dist", paths: PATHS },
  };
  return {
    "package.json": { name: "application", type: "module", imports: { "#toll": "./dist/toll.js" } },
    "tsconfig.json": { compilerOptions, include: ["src"] },
    "tsconfig.other.json": {
      extends: "./tsconfig.json",
      compilerOptions: { paths: { ...PATHS, "@app/duty": ["./src/duty.other.ts"] } },
    },
    ...Object.fromEntries(probes.flatMap(({ files = {} }) => Object.entries(files))),
    "src/probe.ts": probeModule(inPure),
    "src/plain/plain.ts": keyedService("Plain", "", inHandlerOf("plain")),
    "src/hosted/hosted.ts": keyedService("Hosted", "{ hosted: true }", inHandlerOf("hosted")),
    "src/ahead/counted.ts": AHEAD,
    "src/inPlace.ts": IN_PLACE,
    "src/report.ts": report(effects),
    "src/main.ts": 'import { report } from "./report.js";\nvoid report();\n',
  };
}
