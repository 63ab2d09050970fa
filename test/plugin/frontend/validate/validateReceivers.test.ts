import { rmSync } from "node:fs";
import { join } from "node:path";
import { compile } from "../../../../plugin/pipeline.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

it.each([
  ["../store.ts", ["RVN191"]],
  ["./stores/store.ts", []],
])("gives a request to a role in %s the diagnostics %j", (path, codes) => {
  const root = writeTemporaryProject({
    [join("p", path)]: `import { Ask, Role } from "riven";
      @Role() export class Store { @Ask() get(m: { key: string }): { n: number } { return { n: m.key.length }; } }`,
    "p/protocol.ts": `import { Ask, peer, Role } from "riven"; import { Store } from "${path}";
      @Role() export class Front {
        private readonly store = peer(() => Store); private readonly last = new Map<string, number>();
        @Ask() async get(m: { key: string }): Promise<void> { const { n } = await this.store.get(m); this.last.set(m.key, n); }
      }`,
    "p/riven.plan.ts": `import { plan } from "riven"; import { Front } from "./protocol.ts";
      export default plan(Front, { main: { into: 2 } });`,
  });
  try {
    expect(compile(join(root, "p")).diagnostics.map(({ code }) => code)).toEqual(codes);
  } finally {
    rmSync(root, { recursive: true });
  }
});
