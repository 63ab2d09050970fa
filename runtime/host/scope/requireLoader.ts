/**
 * Decides whether a role can run although Riven's loader has not processed its module. The loader replaces promises and
 * timers by those of the host.
 *
 * Runs without the loader:
 *
 *     @Ask() get(m: { key: string }) { return this.values.get(m.key); }
 *
 * Refused without it, because the code after a native `await` would run outside any activation:
 *
 *     @Ask() async get(m: { key: string }) { return await this.store.get(m); }
 */
import { ambient, type BoundDeclaration, type BoundModuleRecord } from "../../../decorators/ambient.ts";
import type { RoleClass } from "../../../decorators/binding.ts";
import { ancestorsOf } from "../../../decorators/metadata.ts";
import type { RoleSchema } from "../../../decorators/schema.ts";
import { clone, plainView } from "../../state/plainView.ts";

/** Matches comments and literals, whose text is not code. */
const NOT_CODE = /\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`/g;
const NATIVE =
  /(?<![.\w$])(?:await |async (?!(?:in|of|instanceof)\b)(?=[\w$*#["])|new Promise\b|(?:set(?:Timeout|Interval|Immediate)|queueMicrotask)\((?![^()]*\)\s*\{))/;
/** Matches the functions that would misread the state; see runtime/state/plainView.ts. */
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
 * Checks a class before it is constructed. Only its own text is visible here, so the schema names the declarations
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
  requireBound(role, target, schema?.boundDeclarations ?? []);
  return continues !== false || usage.continues;
}

function requireBound(role: string, target: RoleClass, declarations: readonly BoundDeclaration[]): void {
  if (declarations.length === 0) return;
  const modules = ambient.boundModules ?? [];
  const missed = declarations.find((declaration) => !modules.some((module) => declares(module, declaration)));
  if (missed !== undefined) throw missedByLoader(role, describeDeclaration(missed));
  // The module of a component holds copies of the helpers that the author's module does not export.
  if (ambient.boundClasses?.has(target) !== true) throw missedByLoader(role, `the class ${target.name}`);
}

function declares(record: BoundModuleRecord, declaration: BoundDeclaration): boolean {
  if (declaration.package !== undefined && declaration.package !== record.package) return false;
  const isSameModule = record.module === declaration.module;
  if (declaration.name === undefined) return isSameModule;
  if (isSameModule && record.names.includes(declaration.name)) return true;
  // A bundler renames the second `save` of a bundle to `save2` or `save$1`.
  const isNamed = (name: string): boolean => [name, name.replace(/\$?\d+$/, "")].includes(declaration.name ?? "");
  return record.isCompiled && record.names.some(isNamed);
}

function describeDeclaration({ module, name = "code", package: itsPackage }: BoundDeclaration): string {
  return `${name} of the module ${module}${itsPackage === undefined ? "" : ` in the package ${itsPackage}`}`;
}

function missedByLoader(role: string, declaration: string): Error {
  return new Error(
    `${role} uses promises or timers in ${declaration}, which was loaded without Riven's loader. Let your bundler, ` +
      "riven/transformer or Jest process that module too, before it is minified. In esbuild, no other plugin may " +
      "load it. A package in node_modules must list riven among its peerDependencies.",
  );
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
