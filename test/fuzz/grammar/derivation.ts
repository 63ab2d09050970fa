/** Derives programs from the grammar, and shrinks them. */
import * as fc from "fast-check";
import { xorshift128plus } from "pure-rand/generator/xorshift128plus";
import { OBJECTS } from "./objects.ts";
import { CATALOGUE, PRIMITIVES } from "./primitives.ts";
import {
  COLLECTIONS,
  LATTICES,
  parseProduction,
  type Alternatives,
  type Hole,
  type Production,
  type Sort,
} from "./production.ts";
import { PROBES, STATEMENTS } from "./statements.ts";

/** A production with its holes filled, or a variable. A variable is an index, so a subtree is valid in any scope. */
export type Derivation =
  | { readonly sort: string; readonly production: Production; readonly children: readonly Derivation[] }
  | { readonly sort: string; readonly variable: number };

export interface Sketch {
  readonly handlers: readonly Derivation[];
  /** Selects among the declarations of each name. Zero selects the plainest. */
  readonly variant: number;
  /** The role has a handler that replies with all state under the message's key, so a misplaced write shows in the sends. */
  readonly isObserved: boolean;
  /** Each number determines the handler, the sender and the columns of one message. */
  readonly messages: readonly number[];
}

export interface Scope {
  readonly variables: readonly { readonly name: string; readonly sort: string; readonly isAssignable: boolean }[];
  readonly hasRole: boolean;
}

type Group = keyof Alternatives | "catalogue";

const ALTERNATIVES: Readonly<Record<Sort, Alternatives & { readonly catalogue?: readonly string[] }>> = {
  ...PRIMITIVES,
  ...OBJECTS,
  s: { ...PRIMITIVES.s, catalogue: CATALOGUE.s },
  n: { ...PRIMITIVES.n, catalogue: CATALOGUE.n },
  S: STATEMENTS,
};

/** The productions of each sort, by group. */
export const GRAMMAR: ReadonlyMap<string, ReadonlyMap<Group, readonly Production[]>> = new Map(
  Object.entries(ALTERNATIVES).map(([sort, groups]) => [
    sort,
    new Map((Object.entries(groups) as [Group, string[]][]).map(([group, all]) => [group, all.map(parseProduction)])),
  ]),
);

export const HANDLER_SCOPE: Scope = { variables: [{ name: "", sort: "void", isAssignable: true }], hasRole: true };

/** Returns the scope inside a hole. `suffix` makes the names of the production unique. */
export function enter(scope: Scope, { binds, flags }: Hole, suffix: string): Scope {
  if (binds.length === 0 && flags.length === 0) return scope;
  const control = ["loop", "label", "void", "number"];
  const isFunction = flags.includes("void") || flags.includes("number");
  const outer = flags.includes("member") || flags.includes("module") ? [] : scope.variables;
  return {
    variables: [
      ...outer.filter(({ sort }) => !(isFunction && control.includes(sort))),
      ...flags.map((sort) => ({ name: "", sort, isAssignable: true })),
      ...binds.map(({ name, sort, isAssignable }) => ({
        name: name + suffix,
        sort,
        isAssignable: isAssignable || sort === "label",
      })),
    ],
    hasRole: scope.hasRole && !flags.includes("module"),
  };
}

/** Lists the variables that fit a hole, innermost first. */
export function variablesFor(scope: Scope, { sort, isVariable }: Pick<Hole, "sort" | "isVariable">): readonly string[] {
  const sorts = isVariable ? [sort] : [sort, ...(sort === "s" ? ["k"] : sort === "n" ? ["i"] : [])];
  return scope.variables
    .filter((one) => sorts.includes(one.sort) && (one.isAssignable || !isVariable))
    .map(({ name }) => name)
    .reverse();
}

export function fits({ needsRole, holes }: Production, scope: Scope): boolean {
  return (
    (scope.hasRole || !needsRole) && holes.every((hole) => !hole.isVariable || variablesFor(scope, hole).length > 0)
  );
}

/** Returns the smallest derivation of a sort. */
export function simplest(sort: string): Derivation {
  const production = GRAMMAR.get(sort)?.get("leaf")?.[0];
  return production === undefined ? { sort, variable: 0 } : { sort, production, children: [] };
}

/** Each program draws on its own part of the grammar, so that its handlers meet in the same few containers. */
function generateSketch(random: fc.Random, favoured: RegExp | undefined): Sketch {
  const below = (limit: number): number => random.nextInt(0, limit - 1);
  const pick = <T>(all: readonly T[]): T => all[below(all.length)] as T;
  const chosen = [pick(COLLECTIONS), pick(LATTICES), pick(COLLECTIONS), pick(COLLECTIONS)].slice(below(4));
  // A probing program tests the values of deep expressions, and not the accesses to the state.
  const isProbing = below(3) === 0;
  const rarity = isProbing ? 24 : pick([1, 3, 3, 8]);
  const weights: Record<Group, number> = {
    leaf: 4,
    common: 10,
    rare: rarity,
    catalogue: rarity / 3,
    whole: pick([0, 0, 0, 1, 3]),
  };

  const derive = (sort: string, scope: Scope, size: number): Derivation => {
    const variables = variablesFor(scope, { sort, isVariable: false }).length;
    if (variables > 0 && below(size > 1 ? 4 : 3) < 2)
      return { sort, variable: Math.min(below(variables), below(variables)) };
    const groups = GRAMMAR.get(sort);
    const weightOf = (group: Group): number => {
      if (group === "leaf") return groups?.has("common") === true ? (sort === "S" && size > 6 ? 1 : weights.leaf) : 20;
      return size > (sort === "S" ? 3 : 0) ? weights[group] : 0;
    };
    for (let attempt = 0; groups !== undefined && attempt < 20; attempt++) {
      let rest =
        (random.nextInt(0, 2 ** 30 - 1) / 2 ** 30) *
        [...groups.keys()].reduce((sum, group) => sum + weightOf(group), 0);
      const group = [...groups].find(([one]) => (rest -= weightOf(one)) < 0)?.[1] ?? [];
      const preferred =
        favoured !== undefined && weightOf("common") > 0 && below(3) === 0
          ? [...groups.values()].flat().filter(({ template }) => favoured.test(template))
          : [];
      const production = pick(preferred.length > 0 ? preferred : group);
      if (production.template === ";" || !fits(production, scope)) continue;
      if (!production.containers.every((container) => chosen.includes(container))) continue;
      return fill(sort, production, scope, size);
    }
    return simplest(sort);
  };
  const fill = (sort: string, production: Production, scope: Scope, size: number): Derivation => {
    const statements = production.holes.filter((hole) => hole.sort === "S").length;
    const children = production.holes.map((hole): Derivation => {
      if (hole.isVariable) return { sort: hole.sort, variable: below(4) };
      const share = hole.sort === "S" ? (size - 1) / statements : sort === "S" ? 1 + below(3) : size - 1;
      return derive(hole.sort, enter(scope, hole, ""), share);
    });
    return { sort, production, children };
  };
  return {
    handlers: isProbing
      ? Array.from({ length: 4 }, () => fill("S", parseProduction(pick(PROBES)), HANDLER_SCOPE, 6))
      : Array.from({ length: pick([2, 2, 3]) }, () => derive("S", HANDLER_SCOPE, pick([4, 7, 10, 14]))),
    variant: pick([0, 1 + below(1000)]),
    isObserved: below(3) > 0,
    messages: Array.from({ length: isProbing ? 20 : 10 }, () => below(2 ** 30)),
  };
}

function descendants(tree: Derivation): readonly Derivation[] {
  return "children" in tree ? tree.children.flatMap((child) => [child, ...descendants(child)]) : [];
}

/** Lists the trees that replace one subtree by something smaller, the outermost subtrees first. */
function smallerTrees(root: Derivation): readonly Derivation[] {
  const found: Derivation[] = [];
  const pending = [{ tree: root, rebuild: (tree: Derivation): Derivation => tree }];
  for (const { tree, rebuild } of pending) {
    if (!("children" in tree) || tree.children.length === 0) continue;
    const inner = descendants(tree).filter((one) => one.sort === tree.sort);
    found.push(...[simplest(tree.sort), ...inner.slice(0, 6)].map(rebuild));
    for (const [i, child] of tree.children.entries())
      pending.push({ tree: child, rebuild: (other) => rebuild({ ...tree, children: tree.children.with(i, other) }) });
  }
  return found;
}

function smallerSketches(sketch: Sketch): readonly Sketch[] {
  const { handlers, messages, variant } = sketch;
  return [
    ...(sketch.isObserved ? [{ ...sketch, isObserved: false }] : []),
    ...(variant === 0 ? [] : [{ ...sketch, variant: 0 }]),
    ...handlers.flatMap((tree, i) =>
      smallerTrees(tree).map((other) => ({ ...sketch, handlers: handlers.with(i, other) })),
    ),
    ...messages.map((_, i) => ({ ...sketch, messages: messages.toSpliced(i, 1) })),
  ];
}

class Sketches extends fc.Arbitrary<Sketch> {
  readonly #favoured: RegExp | undefined;

  constructor(favoured: RegExp | undefined) {
    super();
    this.#favoured = favoured;
  }

  generate(random: fc.Random): fc.Value<Sketch> {
    return new fc.Value(generateSketch(random, this.#favoured), 0);
  }

  canShrinkWithoutContext(_: unknown): _ is Sketch {
    return false;
  }

  /** The context is the position of the last successful candidate. Those before it have just failed, so they come last. */
  shrink(sketch: Sketch, context: unknown): IteratorObject<fc.Value<Sketch>> {
    const all = smallerSketches(sketch).map((one, i) => new fc.Value(one, i));
    return [...all.slice(Number(context)), ...all.slice(0, Number(context))].values();
  }
}

/** @param favoured The productions whose text matches get a third of the choices for their sort. */
export function sketches(favoured?: RegExp): fc.Arbitrary<Sketch> {
  return new Sketches(favoured);
}

/** Returns the first sketch that fast-check draws from a seed. `fc.sample` would do so asynchronously. */
export function sketchOf(seed: number, favoured?: RegExp): Sketch {
  const generator = xorshift128plus(seed);
  generator.jump();
  return generateSketch(new fc.Random(generator), favoured);
}
