/** A cache with keyed, replicated, merged, borrowing and escalating handlers, and a role that sends to it. */
import type { RoleClass } from "../../../../../decorators/binding.ts";
import type { RewrittenSystem } from "../../../../../runtime/system/system.ts";
import { instances, system } from "../../../../../runtime/system/declareSystem.ts";
import { loadProtocol } from "../../../../support/startedProtocol.ts";

const PROTOCOL = `
import { Ask, Durable, On, Role, peer, type Ref } from "riven";
@Role({ external: true }) export abstract class Client {}
@Role() export class Cache {
  private readonly prices = new Map<number, number>();
  private floor = 0;
  private credit = 0;
  @On() clear(_: Step, _from: Ref<Server | Client>): void { this.prices.clear(); }
  @On() put(m: Step, _from: Ref<Server | Client>): void { this.prices.set(m.key, m.n + this.floor); }
  @On() raise(m: Step, _from: Ref<Server | Client>): void {
    if (m.a < 0) throw new Error("forged");
    if (m.n > this.floor) this.floor = m.n;
    this.prices.set(m.key, this.floor);
  }
  @On() bump(m: Step): void {
    if (m.n > 45) { this.floor++; this.credit--; }
    this.prices.set(m.key, this.floor + this.credit);
  }
  @On() copy(m: { a: number; b: number }, _from: Ref<Server | Client>): void {
    this.prices.set(m.b, this.prices.get(m.a) ?? -1);
  }
  @Ask() get(m: Step): number { return this.prices.get(m.key) ?? -1; }
  @Ask() size(_: Step, _from: Ref<Server | Client>): number { return this.prices.size; }
}
export interface Step { kind: string; key: number; n: number; a: number; b: number }
@Role() export class Server {
  private readonly cache = peer(() => Cache);
  @Durable() private resets = 0;
  @Ask() reset(m: Step): number { this.cache.clear(m); return ++this.resets; }
  @On() fill(m: Step): void { this.cache.put(m); }
  @Ask() async run(m: { steps: Step[]; last: Step }): Promise<number> {
    for (const step of m.steps) {
      if (step.kind === "clear") this.cache.clear(step);
      if (step.kind === "put") this.cache.put(step);
      if (step.kind === "raise") this.cache.raise(step);
      if (step.kind === "copy") this.cache.copy(step);
    }
    return await this.cache.size(m.last);
  }
}`;

export const KINDS = ["clear", "put", "raise", "bump", "copy", "get", "size"] as const;

export function step(kind: (typeof KINDS)[number], key = 0, n = 0) {
  return { kind, key, n, a: key, b: n % 6 };
}

export type Step = ReturnType<typeof step>;
export type Cache = Record<Step["kind"], (m: Step) => number | undefined>;

interface Roles {
  readonly Client: RoleClass;
  readonly Cache: new () => Cache;
  readonly Server: new () => {
    reset(m: Step): number;
    fill(m: Step): void;
    run(m: { steps: Step[]; last: Step }): number;
  };
}

export function buildPrices(declaration = "") {
  const plan = `import { plan } from "riven"; import { Cache } from "./protocol.ts";
    export default plan(Cache, { main: { by: "key", into: 3, borrows: ["raise", "bump", "copy"] } }); ${declaration}`;
  const { modules } = loadProtocol({ name: "prices", files: { "protocol.ts": PROTOCOL, "riven.plan.ts": plan } });
  const roles = modules.load("protocol.ts") as unknown as Roles;
  return {
    ...roles,
    rewritten: modules.loadDefault("rewritten/index.ts") as RewrittenSystem,
    system: system({ name: "prices", roles: [instances(roles.Cache, ["cache"]), instances(roles.Server, ["server"])] }),
  };
}
