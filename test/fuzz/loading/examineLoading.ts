/** Compares what the compiler concludes about initialisation with processes that V8 runs. */
import type { ChangeWatch } from "../../../runtime/state/constants/changeWatch.ts";
import { guardCode } from "../../../runtime/state/constants/guardCode.ts";
import type { ModuleConstant } from "../../../runtime/state/constants/moduleConstant.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { compileInAnyOrder } from "../../support/compileInAnyOrder.ts";
import { Random } from "../generate/random.ts";
import { ModulesInMemory } from "../inMemory.ts";
import { generateModules } from "./generateModules.ts";

type Files = { readonly [path: string]: string };

/** The ways in which the processes of one system may differ. */
interface Process {
  /** Seeds the clock and the draws. */
  readonly seed: number;
  /** The modules that the application loads before the role's, and those that it loads afterwards. */
  readonly before?: readonly string[];
  readonly after?: readonly string[];
  /** The application calls the exported functions of each of these modules as soon as it has loaded. */
  readonly acts?: true;
}

const PROCESSES: readonly Process[] = [
  ...[1, 2, 3, 4, 5].map((seed) => ({ seed })),
  { seed: 1, after: ["protocol.ts"] },
  { seed: 1, after: ["script.ts"] },
  { seed: 1, before: ["script.ts"] },
  { seed: 1, before: ["shared.ts"], acts: true },
  { seed: 1, after: ["shared.ts", "protocol.ts"], acts: true },
];

/** An application may import the modules in another order. All of its processes then do. */
const REORDERED: Process = { seed: 1, before: ["second.ts"] };

interface Server {
  hit(m: { user: string; other: string }, from: { reply(m: { v: string }): void }): void;
}

const CONSTANTS = "rewritten/constants.ts";

/** Stands for the reply of a process that the runtime does not start. */
const NOT_STARTED = "(not started)";

/**
 * Freezes the listed constants, as a rewritten system does, and returns false if they had changed. The compiler leaves a
 * write such as `for (const row of ROWS) row.n += 1` in an exported function to this check.
 */
function start(modules: ModulesInMemory): ChangeWatch | undefined | false {
  const { constants } = modules.load(CONSTANTS) as { readonly constants: readonly ModuleConstant[] };
  try {
    return guardCode({ constants, frozenRoles: [] }, "process");
  } catch (error) {
    if (String(error).includes("has changed since its module was loaded")) return false;
    throw error;
  }
}

/** Returns undefined if the runtime refuses an assignment to a constant, as it does even if a setter would ignore it. */
function construct(Class: new () => Server): Server | undefined {
  try {
    return new Class();
  } catch (error) {
    if (String(error).includes("is frozen, because a rewritten system relies on it")) return undefined;
    throw error;
  }
}

/** Returns the reply of a fresh process, or undefined if it throws. */
function replyOf(files: Files, path: string, { seed, before = [], after = [], acts }: Process): string | undefined {
  const [random, now] = [Math.random, Date.now];
  let draws = new Random(seed);
  [Math.random, Date.now] = [() => draws.below(1000) / 1000, () => draws.below(1000)];
  try {
    const modules = new ModulesInMemory(Object.entries(files));
    const loadForApplication = (other: string): void => {
      const exported = Object.entries(modules.load(other));
      for (const [name, act] of acts ? exported : []) if (name.startsWith("act")) (act as () => void)();
    };
    for (const other of before) loadForApplication(other);
    modules.load(path);
    for (const other of after) loadForApplication(other);
    const watch = acts && CONSTANTS in files ? start(modules) : undefined;
    if (watch === false) return NOT_STARTED;
    const [, Class] = Object.entries(modules.load(path)).find(([name]) => name.startsWith("Server")) ?? [];
    let reply: string | undefined;
    const server = construct(Class as new () => Server);
    if (server === undefined || watch?.look() !== undefined) return NOT_STARTED;
    // A handler may draw, as in `const next = () => Math.random()`. The host supplies those values, not the process.
    draws = new Random(0);
    server.hit({ user: "a", other: "b" }, { reply: ({ v }) => (reply = v) });
    return reply;
  } catch {
    return undefined;
  } finally {
    [Math.random, Date.now] = [random, now];
  }
}

function compile(files: Files): ReturnType<typeof compileInAnyOrder> {
  return compileInAnyOrder(openInMemory(files), { typeCheckOutput: false });
}

export type Examined =
  | { readonly kind: "invalid" | "refused" | "not emitted" | "equal" | "live" }
  | { readonly kind: "failed"; readonly why: string; readonly files: Files };

/**
 * A partition that the compiler accepts must reply as the original does, in every process that starts. A branch that some process takes must
 * not count as dead.
 */
export function examineLoading(seed: number): Examined {
  const random = new Random(seed);
  const { files: filesWith, value } = generateModules(random);
  const files = filesWith("");
  const replies = PROCESSES.map((one) => replyOf(files, "protocol.ts", one));
  if (replies.includes(undefined)) return { kind: "invalid" };
  const result = compile(files);
  const errors = result.diagnostics.filter(({ severity }) => severity === "error");
  if (errors.some(({ code }) => code === "RVN100")) return { kind: "invalid" };
  const broken = errors.find(({ code }) => code.startsWith("RVN43") && code !== "RVN431");
  if (broken !== undefined) return { kind: "failed", why: broken.message, files };
  if (errors.length > 0) return { kind: errors[0]?.code === "RVN431" ? "not emitted" : "refused" };

  const output = { ...files, ...Object.fromEntries(result.files.map(({ path, text }) => [path, text])) };
  const emitted = PROCESSES.map((one) => replyOf(output, "rewritten/server.main.ts", one));
  const isStarted = (_: unknown, position: number): boolean => emitted[position] !== NOT_STARTED;
  if (new Set([...replies.filter(isStarted), ...emitted.filter(isStarted)]).size > 1)
    return {
      kind: "failed",
      why: `the role replies ${replies.join(" ")}, and its partition ${emitted.join(" ")}`,
      files,
    };

  const reply = replyOf(files, "protocol.ts", REORDERED);
  if (reply === undefined || !/^(\d+|true|false|undefined)$/.test(reply)) return { kind: "equal" };
  const test = `if (((${value}) as unknown) === ${reply})`;
  if (replyOf(filesWith(`${test} return;`), "protocol.ts", REORDERED) !== undefined) return { kind: "equal" };
  const probed = filesWith(`${test} this.counts.delete(m.other);`);
  return compile(probed).diagnostics.some(({ severity }) => severity === "error")
    ? { kind: "live" }
    : { kind: "failed", why: "a branch that runs counts as dead", files: probed };
}
