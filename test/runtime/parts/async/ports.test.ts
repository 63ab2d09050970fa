/** Runs a partitioned role that uses a port, embedded and in the simulator. */
import type { RoleClass } from "../../../../decorators/binding.ts";
import type { Ports, RewrittenSystem, SystemDefinition } from "../../../../runtime/system/system.ts";
import type { EmbeddedSystem } from "../../../../runtime/embedded/embeddedSystem.ts";
import { start } from "../../../support/start.ts";
import { verifySystem } from "../../../../tools/verify/index.ts";
import { loadProtocol } from "../../../support/startedProtocol.ts";

const files = {
  "protocol.ts": `
    import { Ask, Durable, peers, port, Role, type Ref } from "riven";
    interface Stock { take(item: string, notes: string[], count?: number): Promise<{ left: number }> }
    @Role({ external: true, asks: ["changed"], deadline: 100 })
    export abstract class Buyer { abstract changed(m: { item: string }): Promise<void>; }
    @Role() export class Shop {
      private readonly buyers = peers(() => Buyer);
      private readonly stock = port<Stock>("stock");
      private readonly hurried = port<Stock>("stock", { deadline: 1 });
      private readonly watchers = new Map<string, string>();
      @Durable() private readonly attempts = new Map<string, number>();
      @Ask() async buy(m: { item: string; hurry?: boolean }): Promise<number> {
        this.attempts.set(m.item, (this.attempts.get(m.item) ?? 0) + 1);
        if (m.hurry === true) return (await this.hurried.take(m.item, [])).left;
        return (await this.stock.take(m.item, ["gift"])).left;
      }
      @Ask() tried(m: { item: string }): number { return this.attempts.get(m.item) ?? 0; }
      @Ask() async watch(m: { item: string }, from: Ref<Buyer>): Promise<void> { this.watchers.set(m.item, from.id); }
      @Ask() async notify(m: { item: string }): Promise<boolean> {
        const id = this.watchers.get(m.item);
        if (id !== undefined) await this.buyers.at(id).changed(m).catch(() => this.watchers.delete(m.item));
        return this.watchers.has(m.item);
      }
    }`,
  "riven.plan.ts": `
    import { plan } from "riven";
    import { Shop } from "./protocol.ts";
    export default plan(Shop, { main: { by: "item", into: 2 } });`,
  "run.ts": `
    import { peer } from "riven";
    import { instances, system } from "riven/runtime";
    import { Buyer, Shop } from "./protocol.ts";
    class Driver extends Buyer {
      shop = peer(() => Shop);
      request(n) { return this.shop.buy({ item: "i" + n }).catch(() => undefined); }
      changed() {}
    }
    export default system({ name: "shop", roles: [instances(Shop, ["shop"])], clients: { driver: Driver } });`,
};

type ShopCalls = Record<
  "buy" | "tried" | "watch" | "notify",
  (m: { item: string; hurry?: boolean }) => Promise<unknown>
>;

const { modules } = loadProtocol({ name: "ports", files });
const { Shop, Buyer } = modules.load("protocol.ts") as { Shop: new () => ShopCalls; Buyer: RoleClass };
const system = modules.loadDefault("run.ts") as SystemDefinition;
const rewritten = modules.loadDefault("rewritten/index.ts") as RewrittenSystem;

const never = (): Promise<never> => new Promise(() => undefined);
const take = (): Promise<unknown> => Promise.resolve({ left: 3 });
const item = "tea";

// oxlint-disable-next-line typescript/prefer-promise-reject-errors -- a driver may throw anything
const rejectsWith = (error: unknown) => (): Promise<never> => Promise.reject(error);

function withGetter(object: object, name: string): object {
  const get = (): never => {
    throw withGetter(new Error(), "message") as Error;
  };
  return Object.defineProperty(object, name, { get, enumerable: true });
}

function revokedProxy(): object {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  return proxy;
}

describe("an embedded system", () => {
  let embedded: EmbeddedSystem | undefined;
  let lines: string[];
  afterEach(() => embedded?.stop());

  async function open(stock: Ports[string]): Promise<ShopCalls> {
    lines = [];
    embedded = await start({ system, rewritten, ports: { stock }, log: (line) => lines.push(line) });
    return embedded.connect(Buyer).at(Shop, "shop");
  }

  it("calls a port with copies of its arguments, and lets it use Node's own timers", async () => {
    const shop = await open(() => ({
      async take(name: string, notes: string[], count = 10) {
        await new Promise(setImmediate);
        return { left: [...notes, name].length + count };
      },
    }));
    expect(await shop.buy({ item })).toBe(12);
  });

  it("rejects and logs the call of a port that changes its argument", async () => {
    const shop = await open(() => ({ take: (name: string, notes: string[]) => ({ left: notes.push(name) }) }));
    await expect(shop.buy({ item })).rejects.toThrow("take of the port stock has changed its argument");
    expect(lines.join()).toContain("take of the port stock has changed its argument");
  });

  it("creates one object for all partitions of a node, and disposes of it", async () => {
    const dispose = jest.fn();
    const factory = jest.fn(() => ({ take, [Symbol.dispose]: dispose }));
    const shop = await open(factory);
    await Promise.all(Array.from({ length: 16 }, (_, i) => shop.buy({ item: String(i) })));
    expect(factory.mock.calls).toEqual([[{ role: "Shop", id: "shop" }]]);
    expect(dispose).not.toHaveBeenCalled();
    await embedded?.stop();
    expect(dispose).toHaveBeenCalledTimes(1);
  });

  it.each<[string, () => unknown, RegExp]>([
    ["throws", (): unknown => JSON.parse("{"), /JSON/],
    ["rejects", () => Promise.reject(new Error("sold out")), /sold out/],
    ["throws an error whose message throws", rejectsWith(withGetter(new Error(), "message")), /cannot be read/],
    ["throws an error whose code throws", rejectsWith(withGetter(new Error("sold out"), "code")), /sold out/],
    ["throws data that throws", rejectsWith({ message: "sold out", row: withGetter({}, "id") }), /sold out/],
    ["throws a revoked proxy", rejectsWith(revokedProxy()), /cannot be read/],
    ["returns data that throws", () => withGetter({}, "left"), /reply of stock\/port to take is invalid/],
    ["hangs", never, /take to stock\/port was not answered within 1 ms/],
    ["returns the wrong type", () => ({ left: "3" }), /reply of stock\/port to take is invalid: reply\.left/],
    ["returns what is not data", () => ({ left: take }), /reply of stock\/port to take is invalid: .*function/],
  ])("rejects only the request whose port %s, and keeps its writes", async (_, faulty, message) => {
    const shop = await open(() => ({ take: jest.fn<unknown, []>(take).mockImplementationOnce(faulty) }));
    await expect(shop.buy({ item, hurry: faulty === never })).rejects.toThrow(message);
    expect(await shop.buy({ item })).toBe(3);
    expect(await shop.tried({ item })).toBe(2);
  });

  it("calls a factory again after it has failed", async () => {
    const shop = await open(jest.fn(() => Promise.resolve({ take })).mockRejectedValueOnce(new Error("no route")));
    await expect(shop.buy({ item })).rejects.toThrow("no route");
    expect(await shop.buy({ item })).toBe(3);
  });

  it("survives a factory whose error cannot be read", async () => {
    const shop = await open(rejectsWith(revokedProxy()));
    await expect(shop.buy({ item })).rejects.toThrow("cannot be read");
    expect(lines[0]).toContain("the port stock could not be created");
  });

  it("names a missing factory or method", async () => {
    await expect(start({ system, rewritten })).rejects.toThrow("The port stock has no factory");
    await expect((await open(() => ({}))).buy({ item })).rejects.toThrow("The port stock has no method take");
  });

  it("stops although a disposal hangs", async () => {
    await (await open(() => ({ take, [Symbol.asyncDispose]: never }))).buy({ item });
    await embedded?.stop();
    expect(lines).toEqual([expect.stringContaining("the port stock was not disposed of")]);
  });

  it("logs a request to an absent client, whose deadline lets the role forget it", async () => {
    const shop = await open(() => ({ take }));
    const watcher = embedded?.connect(Buyer, { id: "gone" });
    await watcher?.at(Shop, "shop").watch({ item });
    await watcher?.close();
    expect(await shop.notify({ item })).toBe(false);
    expect(lines).toEqual([expect.stringContaining("Buyer/gone is not connected")]);
  });
});

describe("the simulator", () => {
  /** Verifies the rewrite, and returns the distinct replies of the port. */
  function simulate(fakes: Ports): readonly string[] {
    const replies = new Set<string>();
    const stock = jest.fn();
    const observed: SystemDefinition = {
      ...system,
      ports: { stock },
      simulation: { ports: fakes },
      invariants: [
        {
          name: "records the replies",
          holds: (history) => {
            for (const { message, payload } of history)
              if (message === "take@reply") replies.add(JSON.stringify(payload));
            return true;
          },
        },
      ],
    };
    expect(verifySystem({ system: observed, rewritten, seeds: 8, faults: true }).verdict).toBe("refines");
    expect(stock).not.toHaveBeenCalled();
    return [...replies];
  }

  it("generates answers and rejections from the types", () => {
    expect(simulate({})).toEqual(
      expect.arrayContaining([expect.stringMatching(/"left":\d/), expect.stringContaining("error")]),
    );
  });

  it("calls a fake instead, if there is one", () => {
    const stock = (): object => ({ take: (_: string, notes: string[]) => ({ left: 40 + notes.length }) });
    expect(simulate({ stock })).toEqual(['{"value":{"left":41}}']);
  });
});
