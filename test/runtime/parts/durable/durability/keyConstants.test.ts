/** A key may read a constant whose value a package takes from the environment, which no digest of code covers. */
import { Durable, On, Role } from "../../../../../decorators/index.ts";
import { compileProject } from "../../../../../plugin/pipeline.ts";
import { compareKeyCode, layoutOf, type ComponentLayout } from "../../../../../runtime/parts/durable/storage/layout.ts";
import { deploy, instances, system } from "../../../../../runtime/index.ts";
import { openInMemory } from "../../../../support/openInMemory.ts";

it("lists the data that a key reads, and no other constant", () => {
  const protocol = `import { Durable, On, pure, Role } from "riven";
    declare function setting(name: string): number;
    const WIDTH = setting("width");
    const LIMIT = 3;
    export const groupOf = pure((key: string): string => key.slice(0, WIDTH));
    @Role() export class Store {
      @Durable() private readonly counts = new Map<string, number>();
      @On() add(m: { key: string }): void { this.counts.set(groupOf(m.key), LIMIT); }
    }`;
  const plan = `import { plan } from "riven"; import { Store } from "./protocol.ts";
    export default plan(Store, { main: { into: 2 } });`;
  const { files } = compileProject(openInMemory({ "protocol.ts": protocol, "riven.plan.ts": plan }));
  const text = files.map((file) => file.text).join();
  expect(text).toContain('keyConstants: ["WIDTH of protocol.ts"]');
  expect(text).toContain('{ name: "WIDTH", file: "protocol.ts"');
});

@Role()
class Store {
  @Durable() readonly counts = new Map<string, number>();

  @On() add(m: { key: string }): void {
    this.counts.set(m.key, 1);
  }
}

function layoutWith(pinned: string, limit: number): ComponentLayout {
  const main = { partitions: 2, partitioned: true, durable: ["counts"], keyConstants: ["PINNED of protocol.ts"] };
  const routes = {
    components: { main },
    handlers: { add: { component: "main", key: () => 0, by: "key" } },
    timers: {},
  };
  const rewritten = { components: { Store: { main: Store } }, routing: { roles: { Store: routes } } };
  const deployment = deploy(system({ name: "pinned", roles: [instances(Store, ["store"])] }), { rewritten });
  const constants = Object.entries({ PINNED: pinned, LIMIT: limit }).map(([name, value]) => ({
    name,
    file: "protocol.ts",
    value,
  }));
  return layoutOf({ ...deployment, constants }).components["Store/store#main"] as ComponentLayout;
}

it("notices another value of such a constant, unless the directory has recorded none", () => {
  const stored = layoutWith("acme", 1);
  expect(compareKeyCode("Store", stored, layoutWith("acme", 2))).toBeUndefined();
  expect(compareKeyCode("Store", stored, layoutWith("globex", 1))).toMatch(/something that it calls or reads/);
  expect(compareKeyCode("Store", { ...stored, keyConstants: undefined }, stored)).toBeUndefined();
});
