/**
 * Finds, at run time, the value of a top-level constant on which a rewrite relies, even if its module does not export
 * it. plugin/core/initialisation/constants.ts selects those constants.
 *
 *     const LIMITS = { perUser: 3 };
 *     @Role() export class Server { @Ask() may(m: { n: number }) { return m.n < LIMITS.perUser; } }
 *
 * The build lists `{ name: "LIMITS", file: "protocol.ts", beside: Server }`, and the loader has recorded the variables
 * of the module that exports `Server`. Without the loader, the search fails with an error that says how to add it.
 */
import { ambient } from "../../../decorators/ambient.ts";
import { ANY_KEY, type LoadedModules } from "../../../decorators/constants.ts";

/** An entry of the generated `constants.ts`: a top-level constant or class. */
export interface ModuleConstant {
  /** For a member of a namespace, the names are joined by dots. */
  readonly name: string;
  readonly file: string;
  /** The value of the top-level name, if its module exports it. */
  readonly value?: unknown;
  /** Otherwise any exported object of that module, by which the loader finds the module's variables. */
  readonly beside?: unknown;
  /** The paths of the parts that may change, such as an object of a package. */
  readonly except?: readonly (readonly string[])[];
  /** The static fields of this class may change. */
  readonly onlyMethods?: boolean;
  /** Not even its own module may change the methods of this class. */
  readonly isAsWritten?: boolean;
  /** Any module may fill this data while the modules load, because no analysis has read its content. */
  readonly isFinalAfterLoad?: boolean;
}

/** @throws Error when its module does not export it, and the loader has not seen it. */
export function findConstant(constant: ModuleConstant): { readonly value: unknown } {
  const { name, file, beside } = constant;
  const [variable = "", ...members] = name.split(".");
  const scopes = beside === undefined ? undefined : recordsOf(constant).scopes.get(beside as object);
  const scope = scopes?.find((candidate) => candidate.has(variable));
  if (beside !== undefined && scope === undefined) {
    throw new Error(`The rewrite relies on ${name}, which ${file} no longer declares. Build it again: riven build.`);
  }
  const root = beside === undefined ? constant.value : scope?.get(variable);
  if (beside === undefined && !hasIdentity(root)) return { value: root };
  return { value: members.reduce((owner, member): unknown => Reflect.get(owner as object, member), root) };
}

/** @throws Error when the loader has not seen the constant. */
export function recordsOf(constant: ModuleConstant): LoadedModules {
  const { modules } = ambient;
  const anchor = constant.beside ?? constant.value;
  // The compiler also lists a constant that only may be an object.
  if (modules === undefined || (hasIdentity(anchor) && !modules.scopes.has(anchor))) throw withoutLoader(constant);
  return modules;
}

/**
 * Returns a top-level declaration that its module does not export. Only generated code calls this.
 *
 * @example
 * const signed = unexported({ name: "signed", file: "protocol.ts", beside: Leader });
 */
export function unexported(declaration: {
  readonly name: string;
  readonly file: string;
  readonly beside: unknown;
}): unknown {
  return findConstant(declaration).value;
}

/**
 * A bundle that was built without Riven's plugin is one module to the loader, which then records the constants only
 * after the application's own top-level code has run. The generated list and a constant share that module.
 */
export function requireSeparateModules(constants: readonly ModuleConstant[]): void {
  const moduleOf = (value: unknown): unknown => ambient.modules?.scopes.get(value as object)?.[0];
  const generated = moduleOf(constants);
  const bundled = constants.find(({ value, beside }) => moduleOf(beside ?? value) === generated);
  if (generated !== undefined && bundled !== undefined) throw withoutLoader(bundled);
}

function withoutLoader({ name, file }: ModuleConstant): Error {
  return new Error(
    `The rewrite relies on ${name}, but ${file} was loaded without Riven's loader. Start the program with ` +
      "node --import riven/register, or load it through the riven command or riven/transformer. A bundler needs " +
      "riven/unplugin, and an installed package must list riven among its peerDependencies.",
  );
}

/** Tests whether the rewrite assumes nothing about the part of a constant at a path. */
export function mayChange({ except = [], onlyMethods }: ModuleConstant, path: readonly string[]): boolean {
  if (onlyMethods === true && path.length > 0 && path[0] !== "prototype") return true;
  const matches = (step: string, index: number): boolean => step === ANY_KEY || step === path[index];
  return except.some((steps) => steps.length === path.length && steps.every(matches));
}

/** For example `LIMITS.perUser of quota/protocol.ts`. */
export function nameIn({ name, file }: ModuleConstant, path: readonly string[]): string {
  return `${[name, ...path].join(".")} of ${file}`;
}

export function hasIdentity(value: unknown): value is object {
  return typeof value === "function" || (typeof value === "object" && value !== null);
}
