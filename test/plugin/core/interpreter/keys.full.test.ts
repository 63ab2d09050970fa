import { openInMemory } from "../../../support/openInMemory.ts";
import { readPlans } from "../../../../plugin/frontend/read/readPlans.ts";
import { roleDeclarations } from "../../../../plugin/frontend/syntax/riven/roleDeclarations.ts";
import { termSignature } from "../../../../plugin/model/printTerm.ts";

const protocol = `
import { On, Role, injective, pure } from "riven";
import { checksum } from "./checksum.ts";
export { checksum };

export function prefix(key: string): string { return key.split("/")[0] ?? key; }
export const bucketOf = (slot: number): number => Math.floor(slot / 100) % 16;
export const entryOf = injective((slot: number, name: string) => \`\${slot}/\${name}\`);
export const folded = pure((text: string) => text.toLowerCase());
export function orderOf(m: { readonly order: { readonly shop: string; readonly sku: string } }): string {
  return \`\${m.order.shop}/\${m.order.sku}\`;
}
export function strict(key: string): string { if (key === "") throw new Error("empty"); return key; }
let salt = 0;
export function salted(key: string): string { return key + String(salt); }
export function reseed(): void { salt += 1; }
function hidden(key: string): string { let h = 7; for (const c of key) h = h * 31 + c.length; return String(h); }
export const idOf = (m: { readonly key: string }): string => hidden(m.key);
export const WIDTH = 3;

@Role() export class Shop {
  @On() put(m: { key: string; slot: number; order: { shop: string; sku: string }; tags: string[] }): void { hidden(m.key); }
  @On() get(m: { key: string }): void {}
}
`;
const checksum = `export function checksum(text: string): number { let n = 0; for (const c of text) n += c.length; return n; }`;

function read(by: string): { readonly keys: unknown; readonly diagnostics: readonly string[] } {
  const text =
    `import { plan } from "riven";\n` +
    `import { Shop, prefix, bucketOf, entryOf, folded, orderOf, strict, salted, hidden, idOf, WIDTH } from "./protocol.ts";\n` +
    `import { checksum as sum } from "./checksum.ts";\n` +
    `export default plan(Shop, { main: { by: ${by}, into: 3 } });`;
  const open = openInMemory({ "protocol.ts": protocol, "checksum.ts": checksum, "riven.plan.ts": text });
  const { plans, diagnostics } = readPlans(open, roleDeclarations(open.sources));
  const request = plans[0]?.components[0]?.by;
  const said = diagnostics.map(
    ({ code, message, span, label = "" }) => `${code} at ${text.slice(span.start, span.end)}: ${message}: ${label}`,
  );
  if (request === undefined) return { keys: undefined, diagnostics: said };
  const keys =
    request.kind === "everywhere"
      ? request.key.map(termSignature)
      : Object.entries(request.keys).map(([handler, key]) => `${handler}: ${key.map(termSignature).join(", ")}`);
  return { keys, diagnostics: said };
}

describe("a key that is a function", () => {
  it.each([
    ["a column", "(m) => m.key", ["m.key"]],
    ["a nested column", "(m) => m.order.sku", ["m.order.sku"]],
    ["the sender", "(m, from) => from.id", ["from.id"]],
    ["a tuple", "(m) => [m.order.shop, m.slot]", ["m.order.shop", "m.slot"]],
    [
      "a destructured message",
      "({ key, order: { sku } }, { id }) => [key, sku, id]",
      ["m.key", "m.order.sku", "from.id"],
    ],
    ["a block", "(m) => { const { key } = m; return prefix(key); }", ["prefix(m.key)"]],
    ["a function expression", "function (m) { return m.key; }", ["m.key"]],
    ["a function of the protocol", "(m) => prefix(m.key)", ["prefix(m.key)"]],
    ["a constant function", "(m) => bucketOf(m.slot)", ["bucketOf(m.slot)"]],
    ["a function of another module, under another name", "(m) => sum(m.key)", ["checksum(m.key)"]],
    ["a `pure` function", "(m) => folded(m.key)", ["folded(m.key)"]],
    ["an injective one", "(m) => entryOf(m.slot, m.key)", ["entryOf(m.slot, m.key)"]],
    ["a function that makes a template of parts", "(m) => orderOf(m)", ["`${}/${}`(m.order.shop, m.order.sku)"]],
    ["a template", "(m) => `${m.slot}/${m.key}`", ["`${}/${}`(m.slot, m.key)"]],
    ["a serialized list", "(m) => JSON.stringify([m.slot, m.key])", ["JSON.stringify(array(m.slot, m.key))"]],
    ["operators", "(m) => (m.slot >>> 4) % 8", ["%(>>>(m.slot, 4), 8)"]],
    ["methods", "(m) => m.key.slice(0, WIDTH).toLowerCase()", [".toLowerCase(.slice(m.key, 0, 3))"]],
    ["a part of a string", '(m) => m.key.split("/")[0]', ['.0(.split(m.key, "/"))']],
  ])("may be %s", (_, by, expected) => {
    expect(read(by)).toEqual({ keys: expected, diagnostics: [] });
  });

  it("may be given for each handler", () => {
    const by = '{ put: (m) => prefix(m.key), get: "key" }';
    expect(read(by)).toEqual({ keys: ["put: prefix(m.key)", "get: m.key"], diagnostics: [] });
  });

  it.each([
    ["idOf(m)", "(m) => idOf(m)", "`hidden` is not exported"],
    ["hidden", "(m) => hidden(m.key)", "the name `hidden`"],
    ["salt", "(m) => salted(m.key)", "every node in the process shares it"],
    ["m", "(m) => m", "the whole message cannot be a key"],
    ['"x"', '(m) => "x"', "not a supported function"],
    ["WIDTH + 1", "(m) => WIDTH + 1", "the same for all messages"],
    ["[]", "(m) => []", "a key needs at least one column"],
    ["{ id: m.key }", "(m) => ({ id: m.key })", "not a supported function"],
    ["m.tags.map", "(m) => m.tags.map((tag) => tag + m.key).join()", "not a supported function"],
    ["Math.random()", "(m) => m.key + Math.random()", "differs between two messages"],
    ["throw", "(m) => strict(m.key)", "a sender must not fail"],
    ["prefix", "prefix", "a literal or an inline function"],
  ])("is refused at %s", (_, by, message) => {
    const { keys, diagnostics } = read(by);
    expect(keys).toBeUndefined();
    expect(diagnostics).toHaveLength(1);
    expect(diagnostics[0]).toContain(message);
  });
});
