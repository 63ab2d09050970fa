/**
 * Evaluates `{ ...source, a, b }` as a literal. V8 in Node 20 takes five to thirty times as long for the spread. The
 * literal is generated for the shape that the sources really have, because the order of their properties is observable,
 * and a type does not determine it.
 */
import { isBound } from "../../decorators/binding.ts";
import { compile, LearnedShapes } from "../wire/codec/learnedShapes.ts";

type Properties = Record<string, unknown>;
/** Returns undefined if the source has other properties. */
type Copier = (source: Properties, names: readonly string[]) => Properties | undefined;

class SpreadSite {
  readonly #shapes: LearnedShapes<Copier>;

  /** Assigns the added properties to the result of {@link copy}. */
  readonly fill: (copy: Properties, added: Properties) => Properties;

  constructor(added: readonly string[]) {
    this.#shapes = new LearnedShapes((names) => makeCopier(names, added));
    const assignments = added.map((name) => `copy[${JSON.stringify(name)}] = added[${JSON.stringify(name)}];`);
    const fill = compile({}, `(copy, added) => { ${assignments.join(" ")} return copy; }`);
    this.fill = (fill ?? Object.assign) as SpreadSite["fill"];
  }

  /** Copies the source before the added values are evaluated, as a spread does. */
  copy(source: Properties | null | undefined): Properties {
    if (typeof source !== "object" || source === null || isBound(source)) return { ...source };
    const names = Object.keys(source);
    const copy = this.#shapes.codeFor(names.length)?.(source, names);
    if (copy !== undefined) return copy;
    this.#shapes.learn(names);
    return { ...source };
  }
}

/** @param added The names after the spread. None of them is a member of `Object.prototype`. */
export function spreadSite(added: readonly string[]): SpreadSite {
  return new SpreadSite(added);
}

function makeCopier(names: readonly string[], added: readonly string[]): Copier | undefined {
  const isSame = names.map((name, index) => `names[${String(index)}] === "${name}"`).join(" && ");
  const properties = [
    ...names.map((name) => `${name}: source.${name}`),
    ...added.filter((name) => !names.includes(name)).map((name) => `${JSON.stringify(name)}: undefined`),
  ];
  return compile({}, `(source, names) => (${isSame} ? { ${properties.join(", ")} } : undefined)`) as Copier | undefined;
}
