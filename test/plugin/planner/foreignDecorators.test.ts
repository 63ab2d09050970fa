/** A role with a decorator from outside Riven is never rewritten, and no emitted code loses such a decorator. */
import { openInMemory } from "../../../plugin/frontend/project/openInMemory.ts";
import { compileProject, type CompileOptions, type CompileResult } from "../../../plugin/pipeline.ts";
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
  const protocol = `import { Invariant, On, pure, Role, type Ref } from "riven";
import * as riven from "riven";
export function Mark(_target: unknown, _context: unknown): void {}
export function Fifo() { return Mark; }
@Role({ external: true }) export abstract class Client { abstract reply(m: { id: string }): void; }
${before}
${onClass} @Role() export class Store ${heritage} {
  private readonly seen = new Set<string>();
  ${onHandler} @On() add(m: { id: string }, from: Ref<Client>): void { this.seen.add(m.id); from.reply({ id: ${reply} }); }
  ${members}
}`;
  const plan = `import { plan } from "riven"; import { Store } from "./protocol.ts"; export default plan(Store, ${steps ?? ""});`;
  const files = { "protocol.ts": protocol, ...(steps !== undefined && { "riven.plan.ts": plan }) };
  return compileProject(openInMemory(files), options);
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
  ["a handler, with the name of a marker", { onHandler: "@Fifo()" }],
  ["a handler, through a function of Riven", { onHandler: "@pure(Mark)" }],
];

it.each(DECORATED)("refuses a rewrite for a decorator on %s, and accepts the role without a plan", (_, sketch) => {
  const decorator = sketch.onHandler ?? "@Mark";
  const refused = compile(sketch, PARTITIONED);
  expect([diagnosticsOf(refused), refused.files]).toEqual([[`RVN160 at "${decorator}"`], []]);
  expect(diagnosticsOf(compile(sketch, undefined))).toEqual([]);
});

it.each([
  ["a constructor", "constructor(@Mark private readonly limit: number) {}"],
  ["a method", "private help(@Mark _n: number): void {}"],
])("refuses a rewrite for a decorator on a parameter of %s", (_, members) => {
  expect(diagnosticsOf(compile({ members }, PARTITIONED))).toContain('RVN160 at "@Mark"');
});

it("refuses a decoupling too", () => {
  const steps = '{ sender: { moves: ["add -> Client.reply"] } }';
  expect(diagnosticsOf(compile({ onClass: "@Mark" }, steps))).toEqual(['RVN160 at "@Mark"']);
});

it("offers no rewrite of the role", () => {
  const offersProof = (sketch: Sketch): boolean =>
    JSON.stringify(compile(sketch, undefined, { explore: true }).exploration).includes('"statement":');
  expect([offersProof({}), offersProof({ onClass: "@Mark" })]).toEqual([true, false]);
});

it("recognises Riven's decorators under any name", () => {
  const built = compile({ onHandler: '@riven.Determines("id", "from.id")' }, PARTITIONED);
  expect(diagnosticsOf(built)).toEqual([]);
  expect(emittedText(built)).toContain("export class StoreMain");
});

it("keeps foreign decorators in a forced build", () => {
  const forced = compile({ onClass: "@Mark", onHandler: "@Mark" }, PARTITIONED, { forceUnsafe: true });
  expect(emittedText(forced)).toMatch(/@Mark export class StoreMain[^]*@Mark @On\(\) add\(/);
});

it("keeps the decorators of a helper class that a component copies", () => {
  const before = "@Mark class Limits { @Mark static readonly longest = 8; }";
  const members = "private readonly longest = Limits.longest;";
  const built = compile({ before, members, reply: "m.id.slice(0, this.longest)" }, PARTITIONED);
  expect(diagnosticsOf(built)).toEqual([]);
  expect(emittedText(built)).toContain(before);
});
