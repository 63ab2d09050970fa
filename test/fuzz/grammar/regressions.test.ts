import { CHECKS, openPrograms } from "./examine.ts";
import { printProgram } from "./printProgram.ts";
import { parseProduction } from "./production.ts";

/** Handlers in which the fuzzer has found a fault, with the members that they need. */
const REGRESSIONS: Readonly<Record<string, string>> = {
  "a loop whose variable a closure captures": "for (let i = 0; i < 2; i++) (() => i)(); this.seen.add(m.k);",
  "a field that only opaque code writes":
    "const all: (() => void)[] = []; for (const x of m.k) all.push(() => void this.seen.add(x)); for (const f of all) f();",
  "a push of no elements onto a frozen array": "m.numbers.push(...([] as number[]));",
  "a constructor that needs several passes":
    'this.made.get(m.k)!.count++; @@member private made = new Map(["a", "b"].map((name) => [name, newEntry(name)]));',
};

const programs = Object.values(REGRESSIONS).map((text, i) => {
  const handlers = [{ sort: "S", production: parseProduction(text), children: [] }];
  const messages = Array.from({ length: 12 }, (_, seed) => seed + 1);
  return printProgram({ handlers, variant: 0, isObserved: true, messages }, String(i));
});
const { examine } = openPrograms(programs);

it.each(Object.keys(REGRESSIONS).map((name, i) => [name, programs[i]] as const))(
  "the compiler agrees with V8 about %s",
  (_, program) => {
    expect(program && examine(program, { checks: CHECKS })).toBeUndefined();
  },
);
