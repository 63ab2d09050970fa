/** Runs the handlers of a generated component as plain code, on the same inputs in two orders. */
import { compileFunction } from "node:vm";
import * as fc from "fast-check";
import ts from "typescript";
import { Counter, MaxReg, Tally } from "../../../decorators/index.ts";
import type { OrderSensitivity } from "../../../plugin/analysis/monotonicity/orderBlocker.ts";
import type { Term } from "../../../plugin/model/term.ts";
import { handlerName, type GeneratedComponent } from "./components.ts";
import { FIELDS } from "./state.ts";

export interface Input {
  readonly handler: number;
  readonly m: { readonly [column: string]: unknown };
  readonly from: string;
}

/** A list of inputs, of which some are sent twice, and a permutation of it. */
export interface Orders {
  readonly one: readonly Input[];
  readonly other: readonly Input[];
}

const message = fc.record(
  {
    id: fc.constantFrom("a", "a", "b"),
    client: fc.constantFrom("a", "c"),
    n: fc.integer({ min: -1, max: 3 }),
    ok: fc.boolean(),
    q: fc.integer({ min: 0, max: 3 }),
  },
  { requiredKeys: ["id", "client", "n", "ok"] },
);

export function twoOrders({ bodies }: GeneratedComponent): fc.Arbitrary<Orders> {
  const input = fc.record({
    handler: fc.nat({ max: bodies.length - 1 }),
    m: message,
    from: fc.constantFrom("p", "q", "r"),
    again: fc.boolean(),
  });
  return fc.array(input, { minLength: 2, maxLength: 6 }).chain((drawn) => {
    const one = [...drawn, ...drawn.filter(({ again }) => again)];
    return fc.shuffledSubarray(one, { minLength: one.length, maxLength: one.length }).map((other) => ({ one, other }));
  });
}

type Handler = (this: State, m: Input["m"], from: unknown) => void;
type State = { [name: string]: unknown };

const initialFields = compileFunction(
  `return { ${Object.entries(FIELDS)
    .map(([name, { initial }]) => `${name}: ${initial}`)
    .join()} };`,
  ["Counter", "MaxReg", "Tally"],
) as (...lattices: readonly unknown[]) => State;

/** The ids of the component's peers. */
const MEMBERS = ["p", "q"];

/**
 * Returns a function from inputs to the messages sent, sorted because their order is unobservable. If a handler throws,
 * the function returns only the error.
 *
 * @param parks The parking that the analysis requires.
 */
export function createRunner(
  { bodies }: GeneratedComponent,
  parks: OrderSensitivity["parks"],
): (inputs: readonly Input[]) => string {
  const handlers = bodies.map((body) => {
    const { outputText } = ts.transpileModule(body, { compilerOptions: { target: ts.ScriptTarget.ES2022 } });
    return compileFunction(outputText, ["m", "from"]) as Handler;
  });
  return (inputs) => {
    const sent: string[] = [];
    const node = (id: string): unknown => ({ id, take: (m: unknown) => sent.push(`${id} ${JSON.stringify(m)}`) });
    const others = Object.assign(MEMBERS.map(node), { ids: MEMBERS, size: MEMBERS.length, at: node });
    const state: State = {
      ids: MEMBERS,
      absentees: [],
      others,
      only: node("only"),
      ...initialFields(Counter, MaxReg, Tally),
    };
    const waits = (input: Input): boolean => {
      const park = parks[handlerName(input.handler)];
      return park !== undefined && !hasEntry(state[park.field], valueOf(park.key, input));
    };
    let parked: readonly Input[] = [];
    try {
      for (const next of inputs) {
        for (let ready: readonly Input[] = [next]; ready.length > 0;) {
          for (const input of ready) {
            if (waits(input)) parked = [...parked, input];
            else handlers[input.handler]?.call(state, input.m, node(input.from));
          }
          ready = parked.filter((input) => !waits(input));
          parked = parked.filter(waits);
        }
      }
    } catch (error) {
      return `throws ${String(error)}`;
    }
    return sent.sort().join("\n");
  };
}

function hasEntry(collection: unknown, key: unknown): boolean {
  if (isMapOrSet(collection)) return collection.has(key);
  return typeof collection === "object" && collection !== null && String(key) in collection;
}

/** Avoids `instanceof`, because the handlers' collections belong to another realm. */
function isMapOrSet(value: unknown): value is { has(key: unknown): boolean } {
  return typeof value === "object" && value !== null && "has" in value && typeof value.has === "function";
}

function valueOf(term: Term, { m, from }: Input): unknown {
  if (term.kind === "sender") return from;
  if (term.kind === "literal") return term.value;
  const [column] = term.kind === "payload" ? term.path : [];
  if (column === undefined) throw new Error(`Unsupported kind of parking key: ${term.kind}.`);
  return m[column];
}
