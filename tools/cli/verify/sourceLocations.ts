/** Locates the handlers of a counterexample in the author's source and in the generated components. */
import { readdirSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { eachMapping, TraceMap } from "@jridgewell/trace-mapping";
import { coordinationKind, messageOf, resumptionOf } from "../../../runtime/index.ts";
import type { Activation, SimulatedRun } from "../../simulator/index.ts";
import { readText } from "../../../plugin/diagnostics/index.ts";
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
  const output = join(folder, OUTPUT_FOLDER, sep);
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((path) => /(?<!\.d)\.[cm]?ts$/.test(path) && !path.split(sep).includes("node_modules"))
    .map((path) => join(folder, path))
    .sort();
  const emitted = files.filter((path) => path.startsWith(output));
  const authored = files.filter((path) => !path.startsWith(output));
  const handlers = new Map<string, InvolvedHandler>();
  for (const [number, activation] of [...involved].sort(([a], [b]) => a - b)) {
    const { role } = activation.node;
    const { roleClass, components = [] } = run.deployment.roles.get(role) ?? {};
    const key = `${role}.${activation.handler}`;
    const handler = handlers.get(key) ?? {
      numbers: [],
      original: locateMethod(authored, roleClass, methodOf(run, role, activation.handler)),
      fragments: [],
    };
    const fragments = [...handler.fragments];
    for (const { instance, handler: route } of activation.fragments) {
      const component = components.find(({ name }) => name === instance.component);
      const method = methodOf(run, role, route);
      if (coordinationKind(method) !== undefined) continue;
      const place = locateMethod(emitted, component?.componentClass, method);
      if (place === undefined || fragments.some((known) => known.place.name === place.name)) continue;
      fragments.push({ place, from: handler.original && sourceLinesOf(place, handler.original.file) });
    }
    handlers.set(key, { ...handler, numbers: [...handler.numbers, number], fragments });
  }
  return [...handlers.values()];
}

/** Attributes the callback of a timer to the handler that started it. */
function methodOf({ deployment }: SimulatedRun, role: string, route: string): string {
  const resumption = resumptionOf(route);
  return resumption?.kind === "timer" ? resumption.handler : messageOf(deployment.table, role, route);
}

/** Finds a method in its class or in the superclass that declares it. */
function locateMethod(files: readonly string[], owner: unknown, method: string): SourceLocation | undefined {
  if (typeof owner !== "function" || owner.prototype === undefined) return undefined;
  for (const file of Object.hasOwn(owner.prototype as object, method) ? files : []) {
    const place = findMethod(readText(file) ?? "", owner.name, method);
    if (place !== undefined) return { name: `${owner.name}.${method}`, file, ...place };
  }
  return locateMethod(files, Object.getPrototypeOf(owner), method);
}

/** Returns the range of lines in `original` that an emitted method maps to, according to its source map. */
function sourceLinesOf(
  { file, line, endLine }: SourceLocation,
  original: string,
): readonly [number, number] | undefined {
  const map = readText(`${file}.map`);
  if (!map) return undefined;
  const lines: number[] = [];
  eachMapping(new TraceMap(map), ({ generatedLine, source, originalLine }) => {
    if (generatedLine < line || generatedLine > endLine || source === null) return;
    if (relative(resolve(dirname(file), source), original) === "") lines.push(originalLine);
  });
  return lines.length === 0 ? undefined : [Math.min(...lines), Math.max(...lines)];
}
