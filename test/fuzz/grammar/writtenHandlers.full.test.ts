import { CHECKS, openPrograms } from "./examine.ts";
import { printProgram } from "./printProgram.ts";
import { parseProduction } from "./production.ts";

/** Handlers whose shapes a short run of the fuzzer rarely generates, with the members that they need. */
const HANDLERS: Readonly<Record<string, string>> = {
  "a loop whose variable a closure captures": "for (let i = 0; i < 2; i++) (() => i)(); this.seen.add(m.k);",
  "a field that only opaque code writes":
    "const all: (() => void)[] = []; for (const x of m.k) all.push(() => void this.seen.add(x)); for (const f of all) f();",
  "a push of no elements onto a frozen array": "m.numbers.push(...([] as number[]));",
  "two elements of a slice": "const x = m.entries.slice(0, 2); void [x[0]?.name, x[1]?.name];",
  "two elements of a list that a loop fills":
    "const x: Entry[] = []; for (const y of m.entries) { void [x[0]?.name, x[1]?.name]; x.push(y); }",
  "the rest of a used iterator": "const y = m.numbers.values(); y.next(); void [[...y].length];",
  "an iterator that its own loop advances":
    "const y = m.numbers.values(), x: number[] = []; for (const z of y) { x.push(z); y.next(); } void [x.length];",
  "an inherited member of a copied record": 'void [{ ...TABLE, ...this.rack.hats }.hasOwnProperty("a")];',
  "a negative index": "const x = [0]; x[m.n] = 1; void [x[-1]];",
  "the value with which a variable enters a loop":
    "let x = m.n; for (const y of m.numbers) x += y; from.reply({ site: 1, value: x });",
  "a choice between two equal dates":
    "const x = new Date(0), y = new Date(0); from.reply({ site: 1, value: (m.n > 0 ? x : y) === x });",
  "a constant property of an initial object that has lost its place":
    "const x = m.entries.reduce<Entry[]>((y) => [...y, this.fallback], []); void [x[0]?.name]; --this.fallback.count;",
  "the holes that a rest element fills":
    "const [, ...x] = Array<number>(2); x.forEach((y) => from.reply({ site: 1, value: y }));",
  "a constructor that needs several passes":
    'this.made.get(m.k)!.count++; @@member private made = new Map(["a", "b"].map((name) => [name, newEntry(name)]));',
};

const programs = Object.values(HANDLERS).map((text, i) => {
  const handlers = [{ sort: "S", production: parseProduction(text), children: [] }];
  const messages = Array.from({ length: 12 }, (_, seed) => seed + 1);
  return printProgram({ handlers, variant: 0, isObserved: true, messages }, String(i));
});
const { examine } = openPrograms(programs);

it.each(Object.keys(HANDLERS).map((name, i) => [name, programs[i]] as const))(
  "the compiler agrees with V8 about %s",
  (_, program) => {
    expect(program && examine(program, { checks: CHECKS })).toBeUndefined();
  },
);

it("lists the read of an object that has lost its place, if another handler is opaque", () => {
  const handlers = [
    "const x = m.entries.reduce<Entry[]>((y) => [...y, this.current], []); void [x.pop()?.count];",
    "m.entries.at(-1)!.count += 1;",
  ].map((text) => ({ sort: "S", production: parseProduction(text), children: [] }));
  const messages = Array.from({ length: 24 }, (_, seed) => seed + 1);
  const program = printProgram({ handlers, variant: 0, isObserved: false, messages }, "opaque");
  expect(openPrograms([program]).examine(program, { checks: CHECKS })).toBeUndefined();
});
