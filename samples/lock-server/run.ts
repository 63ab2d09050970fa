/** The lock system: a server, a store, two directories, and clients that contend for a few locks. */
import { peer, peers, self } from "riven";
import { instances, system, type ExternalEvent } from "riven/runtime";
import { Client, Directory, LockServer, Store } from "./protocol.ts";

/** Small enough to cause contention. */
const LOCKS = 2;
/** In milliseconds. */
const LEASE = 500;

/** Returns the id of a client's n-th operation. */
function operationOf({ id }: { readonly id: string }, n: number): string {
  return `${id}:${String(n)}`;
}

/** An operation acquires a lock, writes to the store and releases the lock, or queries a directory. */
class Worker extends Client {
  private readonly self = self();
  private readonly server = peer(() => LockServer);
  private readonly store = peer(() => Store);
  private readonly directories = peers(() => Directory);

  request(n: number): string {
    const id = operationOf(this.self, n);
    const lock = `lock-${String(n % LOCKS)}`;
    if (n % 4 === 3) this.directories.at(this.directories.ids[n % this.directories.size] ?? "").find({ id, lock });
    else this.server.acquire({ lock, request: n, lease: LEASE });
    return id;
  }

  granted(m: { lock: string; request: number; token: number }): undefined {
    this.requests.set(JSON.stringify([m.lock, m.token]), m.request);
    this.store.write({ lock: m.lock, token: m.token, text: operationOf(this.self, m.request) });
    return undefined;
  }

  written(m: { lock: string; token: number }): undefined {
    this.server.renew(m);
    return undefined;
  }

  fenced(m: { lock: string; token: number }): undefined {
    this.server.release({ lock: m.lock, token: m.token });
    return undefined;
  }

  renewed(m: { lock: string; token: number }): undefined {
    this.server.release({ lock: m.lock, token: m.token });
    return undefined;
  }

  released(m: { lock: string; token: number }): string {
    return operationOf(this.self, this.requests.get(JSON.stringify([m.lock, m.token])) ?? -1);
  }

  over(m: { request: number }): string {
    return operationOf(this.self, m.request);
  }

  found(m: { id: string }): string {
    return m.id;
  }

  waiting(): undefined {
    return undefined;
  }

  expired(): undefined {
    return undefined;
  }

  /** The requests that were granted, by lock and token. */
  private readonly requests = new Map<string, number>();
}

interface Message {
  readonly lock: string;
  readonly request: number;
  readonly token: number;
  readonly held: boolean;
}

/** Tests whether each grant went to exactly one request that a client made. */
function oneHolder(history: readonly ExternalEvent[]): boolean {
  const asked = new Set<string>();
  const holders = new Map<string, string>();
  return history.every(({ kind, message, node, payload }) => {
    const { lock, request, token } = payload as Message;
    const holder = JSON.stringify([lock, node.id, request]);
    if (kind === "sent" && message === "acquire") asked.add(holder);
    if (kind === "sent" || message !== "granted") return true;
    const grant = JSON.stringify([lock, token]);
    const known = holders.get(grant) ?? holder;
    holders.set(grant, known);
    return known === holder && asked.has(holder);
  });
}

/** Tests that no request sent after a lock was passed on was answered as if the old grant still held. */
function passedOnForGood(history: readonly ExternalEvent[]): boolean {
  const highest = new Map<string, number>();
  const late = new Set<string>();
  return history.every(({ kind, message, node, payload }) => {
    const { lock, token, held } = payload as Message;
    const question = JSON.stringify([node.id, message, lock, token]);
    if (kind === "sent") {
      const answer = message === "release" ? "released" : message === "renew" ? "renewed" : undefined;
      if (answer !== undefined && token < (highest.get(lock) ?? 0))
        late.add(JSON.stringify([node.id, answer, lock, token]));
      return true;
    }
    if (message === "granted") highest.set(lock, Math.max(token, highest.get(lock) ?? 0));
    return !held || !late.has(question);
  });
}

/** Tests that no write was accepted if one with a later token was acknowledged before it was sent. */
function writesAreFenced(history: readonly ExternalEvent[]): boolean {
  const highest = new Map<string, number>();
  const late = new Set<string>();
  return history.every(({ kind, message, payload }) => {
    const { lock, token } = payload as Message;
    const write = JSON.stringify([lock, token]);
    if (kind === "sent" && message === "write" && token < (highest.get(lock) ?? 0)) late.add(write);
    if (kind === "sent" || message !== "written") return true;
    highest.set(lock, Math.max(token, highest.get(lock) ?? 0));
    return !late.has(write);
  });
}

export default system({
  name: "lock-server",
  roles: [instances(LockServer, ["server"]), instances(Store, ["store"]), instances(Directory, 2)],
  clients: { driver: Worker },
  invariants: [
    { name: "each token is granted to one client, which requested it", holds: oneHolder },
    { name: "a lock that was passed on is not held under an older token", holds: passedOnForGood },
    { name: "an old holder does not write after a new one", holds: writesAreFenced },
  ],
});
