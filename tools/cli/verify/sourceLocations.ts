/** Locates the handlers of a counterexample in the author's source and in the generated components. */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { eachMapping, TraceMap } from "@jridgewell/trace-mapping";
import { coordinationKind, messageOf, resumptionOf, type NodeClass } from "../../../runtime/index.ts";
import type { Activation, SimulatedRun } from "../../simulator/index.ts";
import { OUTPUT_FOLDER } from "../../../plugin/internal.ts";
import { findMethod } from "../../viz/findMethod.ts";

/** The location of a method. */
export interface SourceLocation {
  /** For example `LeaderCollector.voted`. */
  readonly name: string;
  /** An absolute path. */
  readonly file: string;
  readonly line: number;
  readonly endLine: number;
}

export interface InvolvedHandler {
  /** The diagram numbers of the handler's activations. */
  readonly numbers: readonly number[];
  /** Undefined when the handler is declared outside the protocol's folder. */
  readonly original: SourceLocation | undefined;
  readonly fragments: readonly InvolvedFragment[];
}

export interface InvolvedFragment {
  readonly place: SourceLocation;
  /** The lines of the original handler's file from which the fragment was generated. */
  readonly from: readonly [first: number, last: number] | undefined;
}

/** Groups activations by handler and locates their code. `folder` is the absolute path of the protocol. */
export function involvedHandlers(
  folder: string,
  involved: ReadonlyMap<number, Activation>,
  run: SimulatedRun,
): readonly InvolvedHandler[] {
  const files = new SourceFolder(folder);
  const groups = new Map<
    string,
    { readonly numbers: number[]; readonly activation: Activation; readonly ran: ExecutedMethod[] }
  >();
  for (const [number, activation] of [...involved].sort(([a], [b]) => a - b)) {
    const { role } = activation.node;
    const key = `${role}.${activation.handler}`;
    const group = groups.get(key) ?? { numbers: [], activation, ran: [] };
    groups.set(key, group);
    group.numbers.push(number);
    for (const { instance, handler: route } of activation.fragments) {
      const handler = methodOf(run, role, route);
      const component = run.deployment.roles.get(role)?.components.find(({ name }) => name === instance.component);
      if (component === undefined || coordinationKind(handler) !== undefined) continue;
      const known = group.ran.some((one) => one.componentClass === component.componentClass && one.handler === handler);
      if (!known) group.ran.push({ componentClass: component.componentClass, handler });
    }
  }
  return [...groups.values()].map(({ numbers, activation, ran }) => {
    const roleClass = run.deployment.roles.get(activation.node.role)?.roleClass;
    const original =
      roleClass && files.find(files.authored, roleClass, methodOf(run, activation.node.role, activation.handler));
    return { numbers, original, fragments: ran.flatMap((one) => fragmentOf(files, one, original)) };
  });
}

/** Attributes the callback of a timer to the handler that started it. */
function methodOf({ deployment }: SimulatedRun, role: string, route: string): string {
  const resumption = resumptionOf(route);
  return resumption?.kind === "timer" ? resumption.handler : messageOf(deployment.table, role, route);
}

interface ExecutedMethod {
  readonly componentClass: NodeClass;
  readonly handler: string;
}

function fragmentOf(
  files: SourceFolder,
  { componentClass, handler }: ExecutedMethod,
  original: SourceLocation | undefined,
): readonly InvolvedFragment[] {
  const place = files.find(files.emitted, componentClass, handler);
  return place === undefined ? [] : [{ place, from: original && files.sourceLinesOf(place, original.file) }];
}

/** The TypeScript files of a protocol, both authored and emitted. */
class SourceFolder {
  readonly authored: readonly string[];
  readonly emitted: readonly string[];
  readonly #texts = new Map<string, string>();

  constructor(folder: string) {
    const output = join(folder, OUTPUT_FOLDER);
    const all = readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((path) => /(?<!\.d)\.[cm]?ts$/.test(path) && !path.split(sep).includes("node_modules"))
      .map((path) => join(folder, path))
      .sort();
    this.emitted = all.filter((path) => path.startsWith(`${output}${sep}`));
    this.authored = all.filter((path) => !path.startsWith(`${output}${sep}`));
  }

  /** Finds a method in its class or in the superclass that declares it. */
  find(files: readonly string[], owner: NodeClass | SourceClass, method: string): SourceLocation | undefined {
    for (const { name } of declaringClasses(owner, method)) {
      for (const file of files) {
        const place = findMethod(this.text(file), name, method);
        if (place !== undefined) return { name: `${name}.${method}`, file, ...place };
      }
    }
    return undefined;
  }

  /** Returns the range of lines in `original` that an emitted method maps to, according to its source map. */
  sourceLinesOf({ file, line, endLine }: SourceLocation, original: string): readonly [number, number] | undefined {
    const map = this.text(`${file}.map`);
    if (map === "") return undefined;
    const lines: number[] = [];
    eachMapping(new TraceMap(map), ({ generatedLine, source, originalLine }) => {
      if (generatedLine < line || generatedLine > endLine || source === null) return;
      if (relative(resolve(dirname(file), source), original) === "") lines.push(originalLine);
    });
    return lines.length === 0 ? undefined : [Math.min(...lines), Math.max(...lines)];
  }

  text(file: string): string {
    const known = this.#texts.get(file);
    if (known !== undefined) return known;
    const text = readOrEmpty(file);
    this.#texts.set(file, text);
    return text;
  }
}

type SourceClass = abstract new (...args: never[]) => object;

/** Lists the classes in the prototype chain that declare `method`, most derived first. */
function declaringClasses(owner: SourceClass, method: string): readonly { readonly name: string }[] {
  const found: { readonly name: string }[] = [];
  let prototype: unknown = owner.prototype;
  while (typeof prototype === "object" && prototype !== null && prototype !== Object.prototype) {
    const { constructor } = prototype;
    if (Object.hasOwn(prototype, method)) found.push({ name: constructor.name });
    prototype = Object.getPrototypeOf(prototype);
  }
  return found;
}

/** Returns "" for an unreadable file, so that the report only omits its location. */
function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
