/** A component applies its role's decorators again, which may record their arguments in another module's registry. */
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";

afterAll(removeScratchFolder);

function decorator(registry: string, record = "names.push(name)", modifier = "export"): string {
  return `${registry};
    ${modifier} function Named(name: string) { return (_: unknown, _context: DecoratorContext): void => { ${record}; }; }`;
}

const LIST = decorator("export const names: string[] = []");
const STORE = `@Named("store") export class Store {
  private readonly counts = new Map<string, number>();
  add(id: string): number { const n = (this.counts.get(id) ?? 0) + 1; this.counts.set(id, n); return n; }
}`;

function protocol(top: string, text = "String(n)"): string {
  return `import { On, Role, type Ref } from "riven";
    ${top}
    @Role({ external: true }) export abstract class Client { abstract got(m: { text: string }): void; }
    @Named("server") @Role() export class Server {
      @Named("field") private readonly store = new Store();
      @Named("add") @On() add(m: { id: string }, from: Ref<Client>): void {
        const n = this.store.add(m.id);
        from.got({ text: ${text} });
      }
      @Named("ping") @On() ping(m: { id: string }, from: Ref<Client>): void { from.got({ text: m.id }); }
    }`;
}

const PLAN = `import { plan } from "riven";
  import { Server } from "./protocol.ts";
  export default plan(Server, { main: { by: "id", into: 2 }, echo: { moves: ["ping"] } });`;

it.each<[string, Record<string, string>]>([
  ["list", { "protocol.ts": protocol(LIST + STORE) }],
  ["private-set", { "protocol.ts": protocol(decorator("const names = new Set<string>()", "names.add(name)") + STORE) }],
  [
    "record",
    {
      "protocol.ts": protocol(decorator("export const names: Record<string, true> = {}", "names[name] = true") + STORE),
    },
  ],
  [
    "static-map",
    {
      "protocol.ts": protocol(
        decorator("export class All { static readonly names = new Map<string, number>() }", "All.names.set(name, 1)") +
          STORE,
      ),
    },
  ],
  [
    "copied-decorator",
    { "protocol.ts": protocol(decorator("export const names: string[] = []", undefined, "") + STORE) },
  ],
  ["copied-registry", { "protocol.ts": protocol(decorator("const names: string[] = []", undefined, "") + STORE) }],
  ["copied-class", { "protocol.ts": protocol(LIST + STORE.replace("export ", "")) }],
  ["other-module", { "store.ts": LIST + STORE, "protocol.ts": protocol('import { Named, Store } from "./store.ts";') }],
  ["own-module", { "named.ts": LIST, "protocol.ts": protocol(`import { Named } from "./named.ts"; ${STORE}`) }],
])("builds and verifies a role whose decorators fill a registry: %s", async (name, sources) => {
  const fixture = { name: `registry-${name}`, files: { ...sources, "riven.plan.ts": PLAN } };
  const checked = checkFixture(fixture);
  expect(checked.errors.map(({ message, label }) => [message, label])).toEqual([]);
  const { counterexample, brokenOutput } = await verifyGenerated(fixture, checked, 600);
  expect(counterexample ?? brokenOutput).toBeUndefined();
});

it("refuses a role that reads the registry", () => {
  const files = { "protocol.ts": protocol(LIST + STORE, "String(n + names.length)"), "riven.plan.ts": PLAN };
  expect(checkFixture({ files }).errors.map(({ code }) => code)).toContain("RVN315");
});
