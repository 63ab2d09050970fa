/** Compiles versions of one small service, for tests that run several versions or arguments in one cluster. */
import { instances, system, type Client, type Program } from "riven/runtime";
import type { RewrittenSystem } from "../../../../runtime/system/system.ts";
import { loadProtocol } from "../../../support/startedProtocol.ts";

/** The handlers of all versions. */
export type Store = Record<"add" | "count" | "check" | "has" | "watch" | "all", (m: object) => unknown>;
export type Listener = Record<"added" | "about", (m: { key: string }) => void>;

export interface Release {
  readonly Client: new () => Listener;
  readonly Store: new (...values: unknown[]) => Store;
  readonly program: (...values: readonly unknown[]) => Program;
}

const PROTOCOL = `import { Ask, Durable, On, Role, type Ref } from "riven";
  @Role({ external: true }) export abstract class Client {
    abstract added(m: { key: string }): void;
    // messages
  }
  @Role() export class Store {
    @Durable() private readonly counts = new Map<string, number>();
    @Ask() add(m: { key: string; n: number }, from: Ref<Client>): number {
      const count = (this.counts.get(m.key) ?? 0) + m.n;
      this.counts.set(m.key, count);
      from.added({ key: m.key });
      return count;
    }
    @Ask() count(m: { key: string }): number { return this.counts.get(m.key) ?? 0; }
    // members
  }`;
const PLAN = `import { plan } from "riven";
  import { Store } from "./protocol.ts";
  export default plan(Store, { main: { by: "key", into: 2 } });`;

/** @param edits Replacements in the protocol and the plan. */
export function release(edits: { readonly [text: string]: string } = {}): Release {
  const edit = (text: string): string => Object.entries(edits).reduce((all, [from, to]) => all.replace(from, to), text);
  const files = { "protocol.ts": edit(PROTOCOL), "riven.plan.ts": edit(PLAN) };
  const { modules } = loadProtocol({ name: "store", files });
  const roles = modules.load("protocol.ts") as Release;
  const rewritten = { ...(modules.loadDefault("rewritten/index.ts") as RewrittenSystem), sources: undefined };
  const program = (...values: readonly unknown[]): Program => ({
    system: system({ name: "store", roles: [instances(roles.Store, ["store"], ...values)] }),
    rewritten,
  });
  return { ...roles, program };
}

export const [FIRST, SECOND] = ["store-main-0", "store-main-1"];
const KEYS = ["a", "b", "c", "d", "e", "f", "g", "h"];

/** Adds 1 under keys of every partition, and returns the distinct counts. */
export async function addToAll(client: Client<Listener>, { Store: role }: Release): Promise<readonly unknown[]> {
  const store = client.at(role, "store", { deadline: 60_000 });
  return [...new Set(await Promise.all(KEYS.map((key) => store.add({ key, n: 1 }))))];
}
