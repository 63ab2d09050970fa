/** A small protocol with a plan and a system, for tests of project configurations. */
import type { Files } from "../../../support/writeFiles.ts";

interface Variant {
  /** The extension of the three files. */
  readonly extension?: string;
  /** The extension with which the files import each other. */
  readonly ending?: string;
  /** Code that defines or imports `normal`, the key function. */
  readonly keys?: string;
  /** Code at the top of the run file. */
  readonly setUp?: string;
}

/** Returns the files of the protocol, in a folder `p`. */
export function storeProtocol({ extension = ".ts", ending = ".js", keys, setUp = "" }: Variant = {}): Files {
  return {
    [`p/protocol${extension}`]: `import { On, Role, type Ref } from "riven";
${keys ?? NORMAL}

@Role({ external: true })
export abstract class Client {
  abstract counted(m: { id: string; n: number }): void;
}

@Role()
export class Store {
  private readonly counts = new Map<string, number>();

  @On() add(m: { id: string; key: string }, from: Ref<Client>): void {
    const n = (this.counts.get(normal(m.key)) ?? 0) + 1;
    this.counts.set(normal(m.key), n);
    from.counted({ id: m.id, n });
  }
}
`,
    [`p/riven.plan${extension}`]: `import { plan } from "riven";
import { Store } from "./protocol${ending}";
export default plan(Store, { main: { into: 2 } });
export const network = "unordered";
`,
    [`p/run${extension}`]: `import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { Client, Store } from "./protocol${ending}";
${setUp}

class User extends Client {
  private readonly me = self();
  private readonly store = peer(() => Store);

  request(n: number): string {
    const id = this.me.id + ":" + String(n);
    this.store.add({ id, key: "k" + String(n % 5) });
    return id;
  }

  counted(m: { id: string }): string {
    return m.id;
  }
}

export default system({ name: "counts", roles: [instances(Store, 1)], clients: { driver: User } });
`,
  };
}

export const NORMAL = "export function normal(key: string): string { return key.toLowerCase(); }";
