/**
 * The emitter reproduces the constructs of the language. Each case moves a reply by hand, so it does not depend on what
 * the rules accept. The output must pass validation with no unused names, and must behave like the original.
 */
import { checkEmitted } from "../../../plugin/emit/checkEmitted.ts";
import { emitComponents } from "../../../plugin/emit/emitComponents.ts";
import { openInMemory, setCompilerOptions } from "../../support/openInMemory.ts";
import { readProtocol } from "../../../plugin/frontend/read/readProtocol.ts";
import { deriveSchema } from "../../../plugin/frontend/schema/deriveSchema.ts";
import { removeScratchFolder } from "../../support/fixtures.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";
import { rewriteByHand } from "./rewriteByHand.ts";

interface Case {
  /** The code before the role. */
  readonly top?: string;
  /** The text between the role's name and its body. */
  readonly head?: string;
  readonly members?: string;
  /** The statements before the reply. */
  readonly before?: string;
  /** The expression that the reply carries. */
  readonly value: string;
  readonly others?: { readonly [path: string]: string };
}

const folder = "rewritten";

function sourcesOf({ top = "", head = "", members = "", before = "", value, others }: Case): {
  [path: string]: string;
} {
  const protocol = `import { On, Role, type Ref } from "riven";
${top}
@Role({ external: true }) export abstract class Client { abstract done(m: { text: string }): void }
@Role() export class Hub${head} {
  ${members}
  @On() ask(m: { id: string }, from: Ref<Client>): void {
    ${before}
    from.done({ text: m.id + String(${value}) });
  }
}
`;
  return { ...others, "protocol.ts": protocol };
}

beforeAll(() => setCompilerOptions({ noUnusedLocals: true, noUnusedParameters: true }));
afterAll(() => setCompilerOptions({}));

function translate(files: { readonly [path: string]: string }) {
  const open = openInMemory(files);
  const protocol = readProtocol(open);
  const schema = deriveSchema(open, protocol);
  const forwards = [{ name: "answer", handler: "ask", region: "from.done" }];
  const rewrite = rewriteByHand(protocol, {
    Hub: [
      { name: "main", handlers: ["ask"] },
      { name: "sender", forwards },
    ],
  });
  const emitted = emitComponents(open, protocol, rewrite, { folder, schema, checksOwnership: false });
  return { open, protocol, schema, rewrite, emitted };
}

const CASES: { readonly [name: string]: Case } = {
  "a table that a loop fills": {
    top: "const TABLE: number[] = [];\nlet sum = 0;\nfor (let i = 0; i < 4; i++) TABLE.push((sum += i));",
    value: "TABLE.join() + sum",
  },
  "a table that other declarations fill through an exported function": {
    top: `const NAMES: string[] = [];
export function register(name: string): number { return NAMES.push(name); }
export const FIRST = register("a"), UNRELATED = 1;
const SECOND = register("b");
void SECOND;`,
    value: "NAMES.join()",
  },
  "a copy that reads an exported table before it is complete": {
    top: "export const ALL = [1];\nconst SIZE = ALL.length;\nALL.push(2);",
    value: "SIZE + ALL.join()",
  },
  "a copy whose initialiser changes an exported object": {
    top: "export const counter = { next: 1 };\nconst FIRST = counter.next++;",
    value: "FIRST + counter.next",
  },
  "an object and a class whose identity an exported function tests": {
    top: `const NONE = {};
class Box { size = 1; }
export function isNone(value: object): boolean { return value === NONE; }
export const makeBox = (): object => new Box();`,
    value: "[isNone(NONE), makeBox() instanceof Box]",
  },
  "a table that a side-effect import fills": {
    top: 'import { TABLE } from "./table.ts";\nimport "./fill.ts";',
    value: "TABLE.join()",
    others: {
      "table.ts": "export const TABLE: number[] = [];",
      "fill.ts": 'import { TABLE } from "./table.ts";\nTABLE.push(7);',
    },
  },
  "exports under other names, and namespaces": {
    top: "const limit = 3;\nexport { limit as LIMIT };\nnamespace Sizes { export const small = 1; }\nenum Kind { A = 5 }",
    value: "limit + Sizes.small + Kind.A",
  },
  "fields that other initialisers and the constructor change": {
    members: `private next = 1;
  private readonly lobby = this.next++;
  private readonly names: string[] = [];
  private readonly alias = this.names;
  private readonly count = this.alias.push("a");
  private readonly spare: number;
  constructor(private readonly unused = 1, size = 2) { this.names.push(String(size)); this.spare = size; }`,
    before: "if (this.lobby + this.count + this.spare + this.unused < 0) return;",
    value: "this.next + this.names.join()",
  },
  "overloads, accessors and arrow members": {
    members: `private show(value: string): string;
  private show(value: number, base: number): string;
  private show(value: string | number, base?: number): string { return value.toString(base); }
  private get size(): number { return this.twice(2); }
  private readonly twice = (n: number): number => 2 * n;`,
    value: "this.show(this.size, 2) + this.show(m.id)",
  },
  "private static members": {
    members: `private static readonly LIMIT = 3;
  private static scale(n: typeof Hub.LIMIT): number { return n * Hub.LIMIT; }`,
    value: "Hub.scale(Hub.LIMIT as typeof Hub.LIMIT)",
  },
  "a generic role": {
    head: "<T extends string = string, U = number>",
    members: "private readonly spare: U[] = [];",
    before: "const id = m.id as T; if (this.spare.length > 0) return;",
    value: "id",
  },
  "local types, one of which hides a top-level type": {
    top: "type Row = number;\nconst ZERO: Row = 0;",
    before: `interface Cell { size: number }
    type Row = { cells: Cell[] };
    type Text = string;
    const row: Row = { cells: [{ size: 1 }] };`,
    value: "(JSON.stringify(row) as Text) + ZERO",
  },
  "a type that has no name in the role's file": {
    top: 'import { placeOf } from "./places.ts";',
    before: "const place = placeOf(m.id);",
    value: "JSON.stringify(place)",
    others: {
      "places.ts":
        "export interface Place { x: number }\nexport const placeOf = (id: string): Place => ({ x: id.length });",
    },
  },
  "constructors, `super` and the order of initialisation in a generic hierarchy": {
    top: `abstract class Base<T> {
  protected readonly log: string[] = ["base"];
  protected level: number = 1;
  private readonly first = this.level;
  constructor(protected readonly seed: T) { this.log.push(String(this.level)); }
  protected show(): string { return this.log.join() + String(this.first) + String(this.seed); }
}
interface Asked { ask(m: { id: string }, from: never): void }`,
    head: " extends Base<number> implements Asked",
    members: `protected override level = 2;
  constructor() { super(7); this.log.push("hub"); }
  protected override show(): string { return super.show() + String(this.level); }`,
    value: "this.show()",
  },
  "`this` as an argument": {
    top: "function sizeOf(hub: Hub): number { return hub.size; }",
    members: "private readonly base = 2;\n  readonly size = this.base + 1;",
    value: "sizeOf(this)",
  },
};

afterAll(removeScratchFolder);

it.each(Object.entries(CASES).map(([name, one], i) => [name, one, i] as const))("reproduces %s", async (_, one, i) => {
  const files = sourcesOf(one);
  const { open, protocol, schema, rewrite, emitted } = translate(files);
  expect(checkEmitted(open, emitted, { protocol, rewrite, folder, isProven: false })).toEqual([]);
  const checked = { protocol, schema, errors: [], files: emitted };
  const { counterexample, brokenOutput, runs } = await verifyGenerated(
    { name: `case-${String(i)}`, files },
    checked,
    100,
  );
  expect({ counterexample: counterexample?.problem, brokenOutput }).toEqual({});
  expect(runs).toBeGreaterThan(0);
});

it("omits initialisation that cannot affect the component", () => {
  const top = "const SIZES = [1, 2];\nconst LARGEST = Math.max(SIZES.length, 1);\nexport const twice = LARGEST * 2;";
  const members = "private readonly base = 2;\n  readonly other = Math.abs(this.base);";
  const { emitted } = translate(sourcesOf({ top, members, value: "SIZES.join() + this.base" }));
  const text = emitted.find(({ path }) => path.endsWith("hub.sender.ts"))?.text;
  expect(text).toContain("const SIZES");
  expect(text).not.toMatch(/LARGEST|other/);
});

it.each<[string, Case]>([
  [
    "changes an object of another module",
    {
      top: 'import { counter } from "./counter.ts";\nconst FIRST = counter.next++;',
      value: "FIRST",
      others: { "counter.ts": "export const counter = { next: 1 };" },
    },
  ],
  [
    "is shared with a static member",
    { top: "const FIRST = {};", members: "private static readonly first = FIRST;", value: "FIRST === Hub.first" },
  ],
])("refuses to copy a declaration that %s", (_, one) => {
  expect(() => translate(sourcesOf(one))).toThrow("a component cannot have its own copy of `FIRST`");
});
