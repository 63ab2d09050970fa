/** Validation catches seeded faults of the emitter that TypeScript accepts. */
import { checkEmitted } from "../../../plugin/emit/checkEmitted.ts";
import { emitComponents } from "../../../plugin/emit/emitComponents.ts";
import type { EmittedFile } from "../../../plugin/emit/text/emittedFile.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { compileProject } from "../../../plugin/pipeline.ts";

const FILES = {
  "limits.ts": "export const LIMIT = 1;\nexport const OTHER = 2;\n",
  "protocol.ts": `import { On, Role, type Ref } from "riven";
import { LIMIT } from "./limits.ts";
const SCALE = 10;
@Role({ external: true }) export abstract class Client {
  abstract compared(m: { theirs: number; ours: number }): void;
  abstract repriced(m: { theirs: number; ours: number }): void;
}
abstract class Base {
  protected fee(): number { return 0; }
}
@Role() export class Shop extends Base {
  private price = 10;
  protected override fee(): number { return 1; }
  @On() reprice(m: { price: number }, from: Ref<Client>): void {
    this.price = m.price;
    from.repriced({ theirs: 0, ours: 0 });
  }
  @On() compare(m: { offers: number[] }, from: Ref<Client>): void {
    m.offers.forEach((offer) => from.compared({ theirs: offer * SCALE + LIMIT + this.fee(), ours: this.price }));
  }
}
`,
  "riven.plan.ts": `import { plan } from "riven";
import { Shop } from "./protocol.ts";
export default plan(Shop, { sender: { moves: ["compare -> Client.compared"] } });
export const network = "unordered";`,
};

/** Replacements in one component. They leave the copied code in its place, so that the source map stays valid. */
type Fault = readonly [component: string, ...replacements: (readonly [from: string, to: string])[]];

function faultsOf([component, ...replacements]: Fault): readonly string[] {
  const open = openInMemory(FILES);
  const { protocol, rewrite, diagnostics } = compileProject(open, { emit: false });
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const seed = (file: EmittedFile): EmittedFile => {
    if (file.path !== `rewritten/shop.${component}.ts`) return file;
    for (const [from] of replacements) expect(file.text).toContain(from);
    return { ...file, text: replacements.reduce((text, [from, to]) => text.replaceAll(from, to), file.text) };
  };
  const files = emitComponents(open, protocol, rewrite, { folder: "rewritten" }).map(seed);
  const errors = checkEmitted(open, files, { protocol, rewrite, folder: "rewritten" });
  expect(errors.filter(({ code }) => code !== undefined)).toEqual([]);
  return errors.map(({ message }) => message);
}

it("accepts the unchanged output", () => {
  expect(faultsOf(["sender"])).toEqual([]);
});

it.each<[fault: string, seeded: Fault, name: string]>([
  [
    "a hoisted value that a callback's parameter captures",
    ["sender", ["(offer)", "(price)"], ["offer *", "price *"]],
    "price",
  ],
  ["an import of the wrong declaration", ["sender", ["{ LIMIT }", "{ OTHER as LIMIT }"]], "LIMIT"],
  ["a forwarded value that hides a constant", ["sender", ["{ m, price }", "{ m, price, price: SCALE }"]], "SCALE"],
  ["a lost override", ["sender", ["protected override fee(): number { return 1; }", ""]], "fee"],
])("catches %s", (_, seeded, name) => {
  expect(faultsOf(seeded)).toContain(`\`${name}\` refers to another declaration than in the source`);
});

it.each<[fault: string, seeded: Fault, message: string]>([
  [
    "a read of another component's state",
    [
      "sender",
      ["  sendCompared(", "  private price = 10; sendCompared("],
      ["  }\n}\n//#", "  if (this.price > 0) return; }\n}\n//#"],
    ],
    "`sendCompared` accesses `price`, which its component does not own",
  ],
  [
    "an additional send",
    ["sender", ["  }\n}\n//#", "  from.repriced({ theirs: 0, ours: 0 }); }\n}\n//#"]],
    "`sendCompared` sends `repriced`, which its proof does not allow",
  ],
  [
    "a lost forward",
    ["main", ["this.sender.sendCompared(", "void                    ("]],
    "`compare` no longer sends `sendCompared`",
  ],
  ["a lost decorator", ["main", ["@On() reprice", "      reprice"]], "the handler `reprice` is missing"],
])("catches %s", (_, seeded, message) => {
  expect(faultsOf(seeded)).toContain(message);
});
