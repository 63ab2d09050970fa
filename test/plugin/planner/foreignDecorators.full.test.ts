/** A decorator from outside Riven is ignored, inlined or opaque, and no emitted code loses one. */
import { openInMemory } from "../../support/openInMemory.ts";
import type { CompileOptions } from "../../../plugin/compileOptions.ts";
import type { CompileResult } from "../../../plugin/compileResult.ts";
import { compileInAnyOrder } from "../../support/compileInAnyOrder.ts";
import { describeDiagnostic } from "../../support/expectedDiagnostics.ts";

const PARTITIONED = '{ main: { by: "id", into: 2 } }';

interface Sketch {
  readonly before?: string;
  readonly onClass?: string;
  readonly heritage?: string;
  readonly onHandler?: string;
  readonly members?: string;
  readonly reply?: string;
}

function compile(sketch: Sketch, steps: string | undefined, options: CompileOptions = {}): CompileResult {
  const { before = "", onClass = "", heritage = "", onHandler = "", members = "", reply = "m.id" } = sketch;
  const protocol = `import { inert, Invariant, On, pure, Role, type Ref } from "riven";
import * as riven from "riven";
export function Mark(_target: unknown, _context: unknown): void {}
export declare function Unknown(_target: unknown, _context: unknown): void;
export function Fifo() { return Unknown; }
type Method = (this: any, ...args: any[]) => void;
export const wrapping = (wrap: (method: Method) => Method) => (method: Method, _: unknown) => wrap(method);
@Role({ external: true }) export abstract class Client { abstract reply(m: { id: string }): void; }
${before}
${onClass} @Role() export class Store ${heritage} {
  private readonly seen = new Set<string>();
  ${onHandler} @On() add(m: { id: string }, from: Ref<Client>): void { this.seen.add(m.id); from.reply({ id: ${reply} }); }
  ${members}
}`;
  const plan = `import { plan } from "riven"; import { Store } from "./protocol.ts"; export default plan(Store, ${steps ?? ""});`;
  const files = { "protocol.ts": protocol, ...(steps !== undefined && { "riven.plan.ts": plan }) };
  return compileInAnyOrder(openInMemory(files), options);
}

function diagnosticsOf({ protocol, diagnostics }: CompileResult): readonly string[] {
  return diagnostics.map((diagnostic) => describeDiagnostic(protocol, diagnostic));
}

function emittedText({ files }: CompileResult): string {
  return files.find(({ path }) => path.endsWith("store.main.ts"))?.text ?? "";
}

const DECORATED: readonly (readonly [string, Sketch])[] = [
  ["the class", { onClass: "@Mark" }],
  ["a handler", { onHandler: "@Mark" }],
  ["a field", { members: "@Mark private readonly limit = 1;" }],
  ["a helper that nothing calls", { members: "@Mark private unused(): void {}" }],
  ["an accessor", { members: "@Mark private get size(): number { return 1; }" }],
  ["an invariant", { members: "@Mark @Invariant() static holds(): boolean { return true; }" }],
  ["a base class", { before: "@Mark class Base {}", heritage: "extends Base" }],
  [
    "an overridden method",
    {
      before: "class Base { @Mark protected help(): void {} }",
      heritage: "extends Base",
      members: "protected override help(): void {}",
    },
  ],
];

const opaque = (sketch: Sketch): Sketch => JSON.parse(JSON.stringify(sketch).replace("@Mark", "@Unknown")) as Sketch;

it.each(DECORATED)("ignores a decorator on %s that does nothing", (_, sketch) => {
  expect(diagnosticsOf(compile(sketch, PARTITIONED))).toEqual([]);
});

it.each(DECORATED)("refuses a rewrite for an unknown decorator on %s", (_, sketch) => {
  const refused = compile(opaque(sketch), PARTITIONED);
  expect([diagnosticsOf(refused), refused.files]).toEqual([['RVN160 at "@Unknown"'], []]);
});

it("warns of an unknown decorator without a plan", () => {
  expect(diagnosticsOf(compile({ onHandler: "@Fifo()" }, undefined))).toEqual(['RVN185 at "@Fifo()"']);
});

it("takes the author's word that a decorator is inert", () => {
  const before = "export const Known = inert(Unknown); export const Made = inert(Fifo);";
  expect(diagnosticsOf(compile({ before, onClass: "@Known", onHandler: "@Made()" }, PARTITIONED))).toEqual([]);
});

it.each([
  ["adds an initialiser", "context.addInitializer(() => undefined);"],
  ["keeps its context", "kept.push(context);"],
  ["keeps a new function", "kept.push(() => context.addInitializer(() => undefined));"],
  ["acts on its second application", "kept.push(1); if (kept.length > 1) return () => undefined;"],
  ["counts its applications", "if (++applied > 1) return () => undefined;"],
  ["reads what the module changes later", "if (later.size > 0) return () => undefined;"],
  ["returns an older function", "return Fifo;"],
  ["throws", 'throw new Error("no");'],
])("refuses a decorator that %s", (_, body) => {
  const before = `const kept: unknown[] = []; let applied = 0; const later = new Set<number>();
    export function Odd(_: unknown, context: ClassMethodDecoratorContext): any { ${body} }`;
  const after = "} later.add(1); {";
  expect(diagnosticsOf(compile({ before, onHandler: "@Odd", members: after }, PARTITIONED))).toEqual([
    'RVN160 at "@Odd"',
  ]);
});

it("lets a decorator fill a registry that no handler reads", () => {
  const before = `export const routes: string[] = [];
    export const Route = (path: string) => (_: unknown, __: unknown): void => void routes.push(path);`;
  const sketch = { before, onHandler: '@Route("/add")' };
  expect(diagnosticsOf(compile(sketch, PARTITIONED))).toEqual([]);
  expect(diagnosticsOf(compile({ ...sketch, reply: "routes.join()" }, PARTITIONED))).toEqual([
    expect.stringContaining("RVN315"),
  ]);
});

describe("a wrapper", () => {
  const wrapped = (code: string): string =>
    `@wrapping((method) => function (m, from) { ${code} method.call(this, m, from); })`;

  it("is part of its handler, whose component keeps the members that it uses", () => {
    const sketch = {
      onHandler: wrapped("if (this.isBanned(m.id)) return;"),
      members: "isBanned(id: string) { return this.seen.has(id); }",
    };
    const built = compile(sketch, PARTITIONED);
    expect(diagnosticsOf(built)).toEqual([]);
    expect(emittedText(built)).toContain(sketch.members);
  });

  it("cannot use another key", () => {
    const sketch = { onHandler: wrapped('if (this.seen.has("admin")) return;') };
    expect(diagnosticsOf(compile(sketch, PARTITIONED))).toEqual([expect.stringContaining("RVN301")]);
  });

  it("keeps its handler from being sliced", () => {
    const steps = '{ sender: { moves: ["add -> Client.reply"] } }';
    expect(diagnosticsOf(compile({ onHandler: wrapped("") }, steps))).toEqual([expect.stringContaining("RVN212")]);
  });
});

it("makes the users of a helper class opaque if its decorator is", () => {
  const before = "export class Names { @Unknown of(id: string): string { return id; } }";
  const sketch = { before, members: "private readonly names = new Names();", reply: "this.names.of(m.id)" };
  expect(diagnosticsOf(compile(sketch, PARTITIONED))).toEqual([expect.stringContaining("RVN315")]);
});

it("refuses a decoupling too", () => {
  const steps = '{ sender: { moves: ["add -> Client.reply"] } }';
  expect(diagnosticsOf(compile({ onClass: "@Unknown" }, steps))).toEqual(['RVN160 at "@Unknown"']);
});

it("offers no rewrite of the role", () => {
  const offersProof = (sketch: Sketch): boolean =>
    JSON.stringify(compile(sketch, undefined, { explore: true }).exploration).includes('"statement":');
  expect([offersProof({}), offersProof({ onClass: "@Unknown" })]).toEqual([true, false]);
});

it("recognises Riven's decorators under any name", () => {
  const built = compile({ onHandler: '@riven.Determines("id", "from.id")' }, PARTITIONED);
  expect(diagnosticsOf(built)).toEqual([]);
  expect(emittedText(built)).toContain("export class StoreMain");
});

it("keeps foreign decorators in the output", () => {
  const built = compile({ onClass: "@Mark", onHandler: "@Mark" }, PARTITIONED);
  expect(emittedText(built)).toMatch(/@Mark export class StoreMain[^]*@Mark @On\(\) add\(/);
});

it("keeps the decorators of a helper class that a component copies", () => {
  const before = "@Mark class Limits { @Mark static readonly longest = 8; }";
  const members = "private readonly longest = Limits.longest;";
  const built = compile({ before, members, reply: "m.id.slice(0, this.longest)" }, PARTITIONED);
  expect(diagnosticsOf(built)).toEqual([]);
  expect(emittedText(built)).toContain(before);
});
