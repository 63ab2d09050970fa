/**
 * A lock service with leases. A client acquires a lock or joins its queue, and holds the lock until it releases it or
 * the lease expires. Each grant has a fencing token, and the protected stores reject writes with an older token, so a
 * holder that was paused when its lease expired cannot corrupt data. Directories give an eventually consistent view of
 * the holders without involving the server.
 */
import { After, Durable, Invariant, On, OnRecover, peers, Role, timers, type Ref, type Snapshot } from "riven";

/** The maximum lease, in milliseconds. Longer requests are clamped. */
const LONGEST_LEASE = 60_000;
/** How far a token may exceed the last one reported to the store, since a write can overtake that report. */
const TOKENS_AHEAD = 100;

@Role({ external: true })
export abstract class Client {
  abstract granted(m: { lock: string; request: number; token: number }): void;
  /** `ahead` counts the clients that precede this one, including the current holder. */
  abstract waiting(m: { lock: string; request: number; ahead: number }): void;
  /** The repeated request is no longer holding or waiting, or a later request has superseded it. */
  abstract over(m: { lock: string; request: number }): void;
  /** `held` is true if the lock was still held under that token. */
  abstract released(m: { lock: string; token: number; held: boolean }): void;
  abstract renewed(m: { lock: string; token: number; held: boolean }): void;
  /** The lease has expired. */
  abstract expired(m: { lock: string; token: number }): void;

  abstract written(m: { lock: string; token: number }): void;
  /** The store has seen a later token, or the server has not issued this one. */
  abstract fenced(m: { lock: string; token: number; highest: number }): void;

  /** `holder` is absent if the directory believes that the lock is free. */
  abstract found(m: { id: string; lock: string; token: number; holder?: string | undefined }): void;
}

export interface Request {
  readonly client: string;
  /** A number that the client increases with each request. */
  readonly request: number;
  /** The duration of the lease, in milliseconds. */
  readonly lease: number;
}

export interface Grant extends Request {
  readonly token: number;
}

@Role()
export class LockServer {
  private readonly clients = peers(() => Client);
  private readonly directories = peers(() => Directory);
  private readonly stores = peers(() => Store);
  private readonly timers = timers<"lease">();

  /** The token of each lock's last grant. */
  @Durable() private readonly tokens = new Map<string, number>();
  /** The grant of each lock that is held. */
  @Durable() private readonly grants = new Map<string, Grant>();
  /** The FIFO queue of each lock. */
  @Durable() private readonly queues = new Map<string, Request[]>();
  /** The last request of each client for each lock. */
  @Durable() private readonly requests = new Map<string, Map<string, number>>();

  @On() acquire(m: { lock: string; request: number; lease: number }, from: Ref<Client>): void {
    const requests = this.requests.get(m.lock) ?? new Map<string, number>();
    this.requests.set(m.lock, requests);
    const last = requests.get(from.id);
    if (last !== undefined && m.request <= last) {
      this.repeat(m.lock, m.request, from);
      return;
    }
    requests.set(from.id, m.request);
    const queue = this.queues.get(m.lock) ?? [];
    this.queues.set(m.lock, queue);
    // A lease that no timer accepts would fail every later attempt to pass the lock on.
    queue.push({ client: from.id, request: m.request, lease: Math.min(Math.max(m.lease, 0), LONGEST_LEASE) });
    if (this.grants.has(m.lock)) {
      from.waiting({ lock: m.lock, request: m.request, ahead: queue.length });
    } else {
      const { token, holder } = this.passOn(m.lock);
      this.announce(m.lock, token, holder);
    }
  }

  @On() release(m: { lock: string; token: number }, from: Ref<Client>): void {
    const held = this.isHeld(m.lock, m.token, from.id);
    from.released({ lock: m.lock, token: m.token, held });
    if (held) {
      const { token, holder } = this.passOn(m.lock);
      this.announce(m.lock, token, holder);
    }
  }

  @On() renew(m: { lock: string; token: number }, from: Ref<Client>): void {
    const grant = this.grants.get(m.lock);
    const held = this.isHeld(m.lock, m.token, from.id);
    if (held && grant !== undefined) this.timers.lease.set(grant.lease, m.lock);
    from.renewed({ lock: m.lock, token: m.token, held });
  }

  @After("lease") leaseOver(lock: string): void {
    const grant = this.grants.get(lock);
    if (grant === undefined) return;
    this.clients.at(grant.client).expired({ lock, token: grant.token });
    const { token, holder } = this.passOn(lock);
    this.announce(lock, token, holder);
  }

  /** Grants survive a crash, and each gets a full new lease. */
  @OnRecover() resume(): void {
    for (const [lock, { lease }] of this.grants) this.timers.lease.set(lease, lock);
  }

  private isHeld(lock: string, token: number, client: string): boolean {
    const grant = this.grants.get(lock);
    return grant?.token === token && grant.client === client;
  }

  /** Grants the lock to the first waiting client, or frees it. Returns the holder and the latest token. */
  private passOn(lock: string): { token: number; holder: string | undefined } {
    const queue = this.queues.get(lock) ?? [];
    const next = queue.shift();
    if (queue.length === 0) this.queues.delete(lock);
    const last = this.tokens.get(lock) ?? 0;
    if (next === undefined) {
      this.grants.delete(lock);
      this.timers.lease.clear(lock);
      return { token: last, holder: undefined };
    }
    const token = last + 1;
    this.tokens.set(lock, token);
    this.grants.set(lock, { ...next, token });
    this.timers.lease.set(next.lease, lock);
    for (const store of this.stores) store.issued({ lock, token });
    this.clients.at(next.client).granted({ lock, request: next.request, token });
    return { token, holder: next.client };
  }

  private announce(lock: string, token: number, holder: string | undefined): void {
    for (const directory of this.directories) directory.changed({ lock, token, holder });
  }

  /** Answers a retransmitted request with its current status. */
  private repeat(lock: string, request: number, from: Ref<Client>): void {
    const grant = this.grants.get(lock);
    if (grant?.client === from.id && grant.request === request) {
      from.granted({ lock, request, token: grant.token });
      return;
    }
    const queue = this.queues.get(lock) ?? [];
    const ahead = queue.findIndex((waiting) => waiting.client === from.id && waiting.request === request);
    if (ahead >= 0) from.waiting({ lock, request, ahead: ahead + 1 });
    else from.over({ lock, request });
  }

  /** A held lock's grant has the latest token, and its request is no longer queued. */
  @Invariant() static oneHolder(nodes: Snapshot): boolean {
    return nodes.all(LockServer).every(({ grants, tokens, queues }) =>
      [...grants].every(([lock, { token, client, request }]) => {
        const waiting = queues.get(lock) ?? [];
        return tokens.get(lock) === token && !waiting.some((one) => one.client === client && one.request === request);
      }),
    );
  }

  /** A free lock has no queue. */
  @Invariant() static noneWaitsInVain(nodes: Snapshot): boolean {
    return nodes.all(LockServer).every(({ grants, queues }) => [...queues.keys()].every((lock) => grants.has(lock)));
  }
}

/** The resource that the locks protect: one text per lock, written by its holder. */
@Role()
export class Store {
  @Durable() private readonly texts = new Map<string, { readonly token: number; readonly text: string }>();
  /** The last token reported for each lock. It stops a forged token from fencing all later holders. */
  @Durable() private readonly latest = new Map<string, number>();

  @On() issued(m: { lock: string; token: number }): void {
    if (m.token > (this.latest.get(m.lock) ?? 0)) this.latest.set(m.lock, m.token);
  }

  @On() write(m: { lock: string; token: number; text: string }, from: Ref<Client>): void {
    const highest = this.texts.get(m.lock)?.token ?? 0;
    if (m.token < highest || m.token > (this.latest.get(m.lock) ?? 0) + TOKENS_AHEAD) {
      from.fenced({ lock: m.lock, token: m.token, highest });
      return;
    }
    this.texts.set(m.lock, { token: m.token, text: m.text });
    from.written({ lock: m.lock, token: m.token });
  }
}

/** An eventually consistent view of the lock holders. */
@Role()
export class Directory {
  /** A released lock has no holder and retains its last token. */
  private readonly known = new Map<string, { readonly token: number; readonly holder?: string | undefined }>();

  @On() changed(m: { lock: string; token: number; holder?: string | undefined }): void {
    const { token = 0, holder } = this.known.get(m.lock) ?? {};
    // Changes may arrive in any order. For the same token, the release is newer than the grant.
    const isNews = m.token > token || (m.token === token && holder !== undefined);
    if (isNews) this.known.set(m.lock, { token: m.token, holder: m.holder });
  }

  @On() find(m: { id: string; lock: string }, from: Ref<Client>): void {
    const { token = 0, holder } = this.known.get(m.lock) ?? {};
    from.found({ id: m.id, lock: m.lock, token, holder });
  }
}
