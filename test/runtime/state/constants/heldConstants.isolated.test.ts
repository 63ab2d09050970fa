/** In the application's thread, the state may hold constants that are not frozen. The runtime must not alter them. */
import { instances, system, type NodeClass, type RewrittenSystem } from "riven/runtime";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";
import { start } from "../../../support/start.ts";
import { loadProtocol } from "../../../support/startedProtocol.ts";

afterAll(removeScratchFolder);

const TOP = `export const MODE = { name: "fast" };
  export const TABLES = { names: new Map([["a", 1]]) };
  export const CODEC = new (class Codec { names = new Map([["a", 2]]); of = (id: string) => this.names.get(id); })();`;

it.each(["", "@Durable()"])("partitions share them, beside a %s field", async (decorator) => {
  const members = `${decorator} private readonly counts = new Map<string, number>();
    private readonly mode = MODE; private readonly tables = TABLES; private readonly names = TABLES.names; private readonly codec = CODEC;
    @Ask() get(m: { id: string }): unknown {
      this.counts.set(m.id, 1);
      return [this.mode.name, this.tables.names.get("a"), this.names.get("a"), this.codec.of("a")];
    }`;
  const { modules } = loadProtocol(serverFixture(members, '{ main: { by: "id", into: 2 } }', TOP));
  const { Client, Server, ...constants } = modules.load("protocol.ts") as { Client: NodeClass; Server: NodeClass };
  const describe = (): unknown =>
    Object.values<object>(constants).map((one) => [Object.isExtensible(one), Object.getOwnPropertyDescriptors(one)]);
  const before = describe();
  const rewritten = { ...(modules.loadDefault("rewritten/index.ts") as RewrittenSystem), sources: undefined };
  const running = await start({ system: system({ name: "held", roles: [instances(Server, ["s"])] }), rewritten });
  const server = running.connect(Client).at(Server, "s") as { get(m: { id: string }): Promise<unknown> };
  for (const id of "abcd") expect(await server.get({ id })).toEqual(["fast", 1, 1, 2]);
  await running.stop();
  expect(describe()).toEqual(before);
});
