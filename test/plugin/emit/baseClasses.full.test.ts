import { openInMemory } from "../../support/openInMemory.ts";
import { compileInAnyOrder } from "../../support/compileInAnyOrder.ts";

const files = (base: string, role: string): { readonly [path: string]: string } => ({
  "base.ts": base,
  "protocol.ts": role,
  "riven.plan.ts": `import { plan } from "riven";
import { Server } from "./protocol.ts";
export default plan(Server, { fanOut: { moves: ["tell -> Watcher.told"] } });`,
});

const BASE = `import { On, peers, type Ref } from "riven";
import { LIMIT } from "./limits.ts";
import { Client, Watcher } from "./protocol.ts";
const words = { told: "told" } as const;
export abstract class Telling {
  protected readonly watchers = peers(() => Watcher);
  protected tells = 0;
  @On() tell(m: { id: string }, from: Ref<Client>): void {
    this.tells += LIMIT;
    from.done({ id: m.id, tells: this.tells });
    for (const watcher of this.watchers) watcher.told({ id: m.id, word: words.told });
  }
}
`;

const ROLE = `import { On, Role } from "riven";
import { Telling } from "./base.ts";
@Role({ external: true }) export abstract class Client { abstract done(m: { id: string; tells: number }): void }
@Role() export class Watcher { @On() told(m: { id: string; word: string }): void {} }
@Role() export class Server extends Telling {
}
`;

function compile(base: string, role: string): ReturnType<typeof compileInAnyOrder> {
  return compileInAnyOrder(openInMemory({ ...files(base, role), "limits.ts": "export const LIMIT = 1;" }));
}

test("slices a handler inherited from another file, and maps the output to that file", () => {
  const { diagnostics, files: emitted } = compile(BASE, ROLE);
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const main = emitted.find(({ path }) => path.endsWith("server.main.ts"))?.text ?? "";
  expect(main).toContain("export class ServerMain extends ServerMainTelling {");
  expect(main).toContain('import { LIMIT } from "../limits.ts";');
  expect(main).toContain("this.fanOut.sendTold({ m: { id: m.id } });");
  const fanOut = emitted.find(({ path }) => path.endsWith("server.fan-out.ts"))?.text ?? "";
  expect(fanOut).toContain("const words");
  expect(fanOut).toContain("for (const watcher of this.watchers) watcher.told({ id: m.id, word: words.told });");
  const map = emitted.find(({ path }) => path.endsWith("server.fan-out.ts.map"))?.text ?? "";
  expect((JSON.parse(map) as { sources: readonly string[] }).sources.toSorted()).toEqual([
    "../base.ts",
    "../protocol.ts",
  ]);
});

test("renames a declaration whose name has another meaning in the role's file", () => {
  const role = ROLE.replace("Telling {\n", "Telling {\n  @On() count(): void { this.tells += words; }\n");
  const base = BASE.replace("+= LIMIT", "+= Object.keys({ words }).length + LIMIT");
  const { diagnostics, files: emitted } = compile(base, `${role}const words = 1;\n`);
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const main = emitted.find(({ path }) => path.endsWith("server.main.ts"))?.text;
  expect(main).toContain("const words2 = 1;");
  expect(main).toContain("this.tells += words2;");
});

it("keeps a base class of which a component uses only a merged interface", () => {
  const base = "export class Base {} export interface Base { word?: string }";
  const role = `import { On, peers, Role } from "riven";
import { Base } from "./base.ts";
@Role() export class Watcher { @On() told(m: { word: string }): void {} }
@Role() export class Server extends Base {
  private readonly watchers = peers(() => Watcher);
  private tells = 0;
  @On() tell(m: { id: string }): void { this.tells++; for (const one of this.watchers) one.told({ word: this.word ?? m.id }); }
}`;
  const { diagnostics } = compileInAnyOrder(openInMemory(files(base, role)));
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
});
