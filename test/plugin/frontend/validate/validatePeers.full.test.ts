import { rmSync } from "node:fs";
import { join } from "node:path";
import { compile } from "../../../../plugin/compile.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

const ASKS = `private readonly store: Port = peer(() => Store);
  @Ask() async get(m: { key: string }): Promise<void> { const { n } = await this.store.get(m); this.last.set(m.key, n); }`;
const HEARS = "@Ask() get(m: { key: string }, from: Ref<Store>): void { this.last.set(m.key, from.id.length); }";

it.each([
  ["a peer", "../store.ts", ["RVN191"], ASKS],
  ["a sender", "../store.ts", ["RVN191"], HEARS],
  ["a peer", "./stores/store.ts", [], ASKS],
])("gives %s in %s the diagnostics %j", (_, path, codes, members) => {
  const root = writeTemporaryProject({
    [join("p", path)]: `import { Ask, Role } from "riven";
      @Role() export class Store { @Ask() get(m: { key: string }): { n: number } { return { n: m.key.length }; } }`,
    "p/protocol.ts": `import { Ask, peer, Role, type Ref } from "riven"; import { Store } from "${path}";
      interface Port { get(m: { key: string }): Promise<{ n: number }> }
      @Role() export class Front { private readonly last = new Map<string, number>(); ${members} }`,
    "p/riven.plan.ts": `import { plan } from "riven"; import { Front } from "./protocol.ts";
      export default plan(Front, { main: { into: 2 } });`,
  });
  try {
    expect(compile(join(root, "p")).diagnostics.map(({ code }) => code)).toEqual(codes);
  } finally {
    rmSync(root, { recursive: true });
  }
});
