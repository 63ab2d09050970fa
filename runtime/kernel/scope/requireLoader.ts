/** Finds roles that cannot run because no loader has bound their modules to the host. */
import { ambient } from "../../../decorators/ambient.ts";
import type { RoleClass } from "../../../decorators/binding.ts";
import { ancestorsOf } from "../../../decorators/metadata.ts";
import type { RoleSchema } from "../../../decorators/schema.ts";
import { clone, plainView } from "../state/plainView.ts";

/** Matches comments and literals, whose text is not code. */
const NOT_CODE = /\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`/g;
const NATIVE =
  /(?<![.\w$])(?:await |async (?!(?:in|of|instanceof)\b)(?=[\w$*#["])|new Promise\b|(?:set(?:Timeout|Interval|Immediate)|queueMicrotask)\((?![^()]*\)\s*\{))/;
/** Matches the functions that would misread the state; see runtime/kernel/state/plainView.ts. */
const READS_INTERNALS =
  /\b(?:structuredClone|(?:d|isD|notD)eep(?:Strict)?Equal|Object\.is(?:Frozen|Sealed|Extensible))\b/;
const BOUND = /\b__async\d*\(|\.scope\.(?:Promise|set[A-Z]|queueMicrotask)/;

interface Usage {
  /** A construct that a loader would have replaced. */
  readonly native: string | undefined;
  readonly continues: boolean;
}

const usages = new WeakMap<RoleClass, Usage>();

/**
 * Checks a class before it is constructed. Only its own text is visible here, so the schema names the other packages
 * that need the loader.
 *
 * @param continues What the routing table says, if the compiler has analysed the role.
 * @param schema Also covers a role that is not rewritten, and the timers that its helpers start during construction.
 * @returns whether the class may create continuations.
 * @throws Error when the class needs a loader and was loaded without one.
 */
export function requireLoader(
  role: string,
  target: RoleClass,
  continues: boolean | "unknown",
  schema?: RoleSchema,
): boolean {
  Object.assign(ambient, { plainView, clone });
  const usage = usages.get(target) ?? usageOf(target);
  usages.set(target, usage);
  const isNeeded = continues === true || schema?.needsLoader === true;
  const construct = usage.native ?? (isNeeded && ambient.isLoaded !== true ? "promises or timers" : undefined);
  if (construct !== undefined) {
    throw new Error(
      `${role} uses ${construct}, but its module was loaded without Riven's loader. Start the program with ` +
        "node --import riven/register, or load it through the riven command, riven/transformer or riven/unplugin.",
    );
  }
  const unbound = schema?.boundPackages?.find((name) => ambient.packages?.has(name) !== true);
  if (unbound !== undefined) {
    throw new Error(
      `${role} uses promises or timers of the package ${unbound}, which was loaded without Riven's loader. Let ` +
        "your bundler, riven/transformer or Jest process that package too. If it is installed in node_modules, " +
        "it must list riven among its peerDependencies.",
    );
  }
  return continues !== false || usage.continues;
}

function usageOf(target: RoleClass): Usage {
  const code = ancestorsOf(target)
    .map(({ owner }) => (typeof owner === "function" ? Function.prototype.toString.call(owner) : ""))
    .join("\n")
    .replaceAll(NOT_CODE, '""');
  // A class of a bound module may still call a local function that has the name of a timer.
  const isBound = code.includes("$riven") || BOUND.test(code);
  const native = isBound ? undefined : NATIVE.exec(code)?.[0].replace(/[ (]$/, "");
  const isImport = native !== undefined && native.startsWith("set") && ambient.isLoaded === true;
  const misreads = ambient.isLoaded === true ? undefined : READS_INTERNALS.exec(code)?.[0];
  return { native: isImport ? undefined : (native ?? misreads), continues: isImport || BOUND.test(code) };
}
