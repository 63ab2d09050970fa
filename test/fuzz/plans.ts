/** Samples plans from the options that the compiler reports as legal or refused. */
import type { RoleRewrites } from "../../plugin/planner/inferRewrites.ts";
import type { Random } from "./generate/random.ts";

export interface PlannedComponent {
  readonly name: string;
  readonly moves?: readonly string[];
  /**
   * A key as `riven explain` prints it: `id`, `hash(id)`, `get: id, put: key`.
   *
   * @defaultValue The compiler's choice.
   */
  readonly by?: string;
  readonly into?: number;
  readonly hold?: boolean;
}

export interface FuzzedPlan {
  readonly roles: readonly { readonly role: string; readonly components: readonly PlannedComponent[] }[];
}

/** One possible rewrite of a role. */
export interface Option {
  readonly role: string;
  readonly component: PlannedComponent;
}

export interface Options {
  readonly legal: readonly Option[];
  readonly refused: readonly Option[];
}

export function optionsOf(exploration: readonly RoleRewrites[]): Options {
  const legal: Option[] = [];
  const refused: Option[] = [];
  for (const { role, groups, handlers, sends, fields, keys } of exploration) {
    const add = (isLegal: boolean, component: PlannedComponent): void => {
      (isLegal ? legal : refused).push({ role, component });
    };
    for (const { by } of keys.legal) add(true, { name: "main", by });
    for (const { by } of keys.refused) add(false, { name: "main", by });
    for (const { handlers: moves, proof, singleMoves, keys: own } of groups) {
      if (proof !== undefined) {
        add(true, { name: "part", moves });
        for (const { by } of own.legal) add(true, { name: "part", moves, by });
      }
      for (const { handler } of singleMoves) {
        if (!handlers.some((one) => one.handler === handler)) add(false, { name: "part", moves: [handler] });
      }
    }
    for (const { handler } of handlers) add(true, { name: "part", moves: [handler] });
    for (const { name, proof } of sends) add(proof !== undefined, { name: "part", moves: [name] });
    for (const { field, proof } of fields) add(proof !== undefined, { name: "part", moves: [field] });
  }
  return { legal, refused };
}

/** Samples plans of one or several legal options. A combination may be illegal. */
export function samplePlans({ legal }: Options, random: Random, count: number): readonly FuzzedPlan[] {
  if (legal.length === 0) return [];
  const plans = new Map<string, FuzzedPlan>();
  // Pick the kind first, so that numerous options such as sends do not crowd out rare ones.
  const kinds = [...new Set(legal.map(kindOf))];
  for (let tries = 0; plans.size < count && tries < count * 4; tries++) {
    const kind = random.pick(kinds);
    const first = random.pick(legal.filter((option) => kindOf(option) === kind));
    const others = random.some(
      legal,
      random.weighted([
        [4, 0],
        [4, 1],
        [2, 2],
      ]),
    );
    const plan = combine([first, ...others], random);
    plans.set(JSON.stringify(plan), plan);
  }
  return [...plans.values()];
}

/** Samples plans of one refused option each. */
export function sampleRefused({ refused }: Options, random: Random, count: number): readonly FuzzedPlan[] {
  return random.some(refused, count).map((option) => combine([option], random));
}

function kindOf({ role, component }: Option): string {
  const moved = component.moves?.[0];
  const what = moved === undefined ? "all" : moved.includes("->") ? "send" : "part";
  return `${role} ${what} ${component.by === undefined ? "" : "by"}`;
}

function combine(options: readonly Option[], random: Random): FuzzedPlan {
  const roles = new Map<string, PlannedComponent[]>();
  for (const { role, component } of options) {
    const components = roles.get(role) ?? [];
    roles.set(role, components);
    const isTaken = component.moves?.some((move) => components.some(({ moves }) => moves?.includes(move)));
    if (isTaken === true || components.some(({ name }) => name === "main" && component.name === "main")) continue;
    const name = component.name === "main" ? "main" : `part${String(components.length + 1)}`;
    const isPartitioned = component.by !== undefined || random.chance(0.25);
    const into = isPartitioned ? { into: random.between(2, 3) } : {};
    const hold = component.moves !== undefined && random.chance(0.1) ? { hold: true } : {};
    components.push({ ...component, name, ...into, ...hold });
  }
  return { roles: [...roles].map(([role, components]) => ({ role, components })) };
}

/** Returns the text of riven.plan.ts. */
export function printPlan({ roles }: FuzzedPlan, columns: readonly string[]): string {
  const names = roles.map(({ role }) => role);
  const plans = roles.map(({ role, components }) => {
    const list = components.map((component) => `  ${component.name}: ${printComponent(component, columns)},\n`);
    return `plan(${role}, {\n${list.join("")}})`;
  });
  const exported = plans.length === 1 ? plans.join("") : `[${plans.join(", ")}]`;
  const functions = ["hash", "initial", "half", "tagged"].filter((name) => exported.includes(`${name}(`));
  return `import { plan } from "riven";
import { ${[...names, ...functions].join(", ")} } from "./protocol.ts";

export default ${exported};
`;
}

function printComponent({ moves, by, into, hold }: PlannedComponent, columns: readonly string[]): string {
  const parts = [
    ...(moves === undefined ? [] : [`moves: ${JSON.stringify(moves)}`]),
    ...(by === undefined ? [] : [`by: ${printBy(by, columns)}`]),
    ...(into === undefined ? [] : [`into: ${String(into)}`]),
    ...(hold === true ? ["hold: true"] : []),
  ];
  return `{ ${parts.join(", ")} }`;
}

function printBy(by: string, columns: readonly string[]): string {
  if (!/^\w+: /.test(by)) return printKey(by, columns);
  const entries = by.split(/, (?=\w+: )/).map((entry) => {
    const [handler = "", ...key] = entry.split(": ");
    return `${handler}: ${printKey(key.join(": "), columns)}`;
  });
  return `{ ${entries.join(", ")} }`;
}

/** Prints a key as a column name or as a function of the message. */
function printKey(key: string, columns: readonly string[]): string {
  if (columns.includes(key) || key === "from.id") return JSON.stringify(key);
  return `(m, from) => ${key.replace(/(?<![.\w])([a-z]\w*)(?![\w(])/g, (word) => (columns.includes(word) ? `m.${word}` : word))}`;
}
