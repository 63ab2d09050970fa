import type { Role } from "../../../plugin/model/protocol.ts";
import { CHECKS, openPrograms } from "./examine.ts";
import { printProgram } from "./printProgram.ts";
import { parseProduction } from "./production.ts";

/** Handlers whose shapes a short run of the fuzzer rarely generates, with the members that they need. */
const HANDLERS: Readonly<Record<string, string>> = {
  "a loop whose variable a closure captures": "for (let i = 0; i < 2; i++) (() => i)(); this.seen.add(m.k);",
  "a field that only opaque code writes":
    "const all: (() => void)[] = []; for (const x of m.k) all.push(() => void this.seen.add(x)); for (const f of all) f();",
  "a push of no elements onto a frozen array": "(Object.freeze(m.numbers) as number[]).push(...([] as number[]));",
  "a payload that changes between two reads": "this.seen.add(m.k); (m as { k: string }).k += 1; this.seen.add(m.k);",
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

/** Exact handlers that throw after an effect. */
const LATE: Readonly<Record<string, string>> = {
  "an exception between two writes": 'this.seen.add("x"); "-".repeat(m.n - 2); this.seen.add("y");',
  "an exception after an earlier iteration": 'for (let i = 0; i < 3; i++) { "-".repeat(1 - i); this.seen.add(m.k); }',
  "an exception on another path of an earlier iteration":
    'for (const x of [...m.numbers, 1, 99]) { if (x === 99) throw new Error("no"); else this.seen.add(m.k); }',
  "an exception in a callback": '[...m.numbers, 1, -1].forEach((x) => from.reply({ site: 1, value: "-".repeat(x) }));',
  "an assignment to a missing object, which evaluates its value first":
    "this.boxes.get(m.k)!.n = this.seen.add(m.k).size; @@member private boxes = new Map<string, { n: number }>();",
  "a call of a missing function, which evaluates its arguments first":
    "const f = m.n > 99 ? (x: number) => x : undefined; f!(this.seen.add(m.k).size);",
  "a pattern that fails halfway": "[this.fallback.count, { name: this.fallback.name }] = [m.n, m.entries[9]!];",
  "an action that throws after its mark":
    'this.marks.do(m.k, () => "-".repeat(m.n - 2)); @@member private marks = new Once<string>();',
};
const ALL = { ...LATE, ...HANDLERS };

const programs = Object.values(ALL).map((text, i) => {
  const handlers = [{ sort: "S", production: parseProduction(text), children: [] }];
  const messages = Array.from({ length: 12 }, (_, seed) => seed + 1);
  return printProgram({ handlers, variant: 0, isObserved: true, messages }, String(i));
});
const { examine } = openPrograms(programs);

it.each(Object.keys(ALL).map((name, i) => [name, programs[i]] as const))(
  "the compiler agrees with V8 about %s",
  (_, program) => {
    expect(program && examine(program, { checks: CHECKS })).toBeUndefined();
  },
);

function withoutLateSites(role: Role): Role {
  const handlers = role.handlers.map(({ body, ...handler }) => ({
    ...handler,
    body: body && { ...body, throws: body.throws.map((site) => ({ ...site, follows: [] })) },
  }));
  return { ...role, handlers };
}

it.each(Object.keys(LATE).map((name, i) => [name, programs[i]] as const))(
  "the fuzzer notices if the compiler misses the effects before %s",
  (_, program) => {
    const fault = program && examine(program, { checks: ["footprints"], distort: withoutLateSites });
    expect(fault?.kind).toBe("missing exception");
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
