/** The trials refuse these plans too, which would hide a fault of the proof. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { checkFixture } from "../../../support/fixtures.ts";
import { applySource } from "../../../support/protocolInMemory.ts";

jest.mock("../../../../plugin/analysis/reordering/findDivergence.ts", () => ({ findDivergence: () => undefined }));

function codesOf(name: string, edit = (text: string): string => text): readonly string[] {
  const folder = join("test/fixtures/soundness", name);
  const files = readdirSync(folder).map((file) => [file, edit(readFileSync(join(folder, file), "utf8"))] as const);
  return [...new Set(checkFixture({ files: Object.fromEntries(files) }).errors.map(({ code }) => code))];
}

test.each([
  ["own-vote-preset-and-an-exact-quorum", "RVN220"],
  ["preset-false-entry-exists-or-is-set", "RVN220"],
  ["preset-false-entry-is-never-marked", "RVN220"],
  ["property-exists-or-is-set-for-a-share-of-five", "RVN220"],
  ["row-made-with-a-member-counts-exactly", "RVN220"],
  ["snapshot-counted-for-a-share-of-five", "RVN217"],
  ["sum-of-a-missing-row-for-a-share-of-five", "RVN220"],
  ["whole-message-relayed-with-further-properties", "RVN224"],
  ["whole-message-with-further-properties", "RVN224"],
])("the proof alone refuses %s", (name, code) => {
  expect(codesOf(name)).toEqual([code]);
});

test.each([
  ["own-vote-preset-and-an-exact-quorum", "row.size ===", "row.size >="],
  ["property-exists-or-is-set-for-a-share-of-five", '"a" in this.flags', "this.flags.a"],
  ["sum-of-a-missing-row-for-a-share-of-five", "this.open ?", 'this.open && this.t.has("x") ?'],
  ["whole-message-relayed-with-further-properties", "; x: number", ""],
  ["whole-message-with-further-properties", ", x: m.x", ""],
])("the proof accepts the safe twin of %s", (name, unsafe, safe) => {
  expect(codesOf(name, (text) => text.replaceAll(unsafe, safe))).toEqual([]);
});

test.each([
  ["number", ["RVN219"]],
  ["string", []],
])("the proof decides a shared dependency whose key is printed from a string and from a %s", (type, codes) => {
  const once =
    "const key = String(m.id); if (!this.done.has(key)) { this.done.add(key); this.log.noted({ text: m.text }); }";
  const { diagnostics } = applySource(
    `import { Determines } from "riven";
    @Role({ external: true }) export abstract class Client { abstract told(m: { count: number }): void; }
    @Role() export class Log { @On() noted(m: { text: string }): void {} }
    @Role() export class Desk {
      private count = 0;
      private done = new Set<string>();
      private readonly log = peer(() => Log);
      @Determines("id", "text", { sharedWith: ["echo"] })
      @On() put(m: { id: ${type}; text: string }, from: Ref<Client>): void { from.told({ count: this.count++ }); ${once} }
      @On() echo(m: { id: string; text: string }): void { ${once} }
    }`,
    'plan(Desk, { notes: { moves: ["echo", "done"] } })',
  );
  expect(diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code)).toEqual(codes);
});
