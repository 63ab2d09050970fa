// Viewstamped Replication (Liskov and Cowling, 2012): normal operation, view change and state transfer.
// oxlint-disable typescript/no-non-null-assertion -- the paper's invariants guarantee these entries
import { Every, On, peers, type Ref, Role, self } from "riven";

export type Op = { type: "put"; key: string; value: string } | { type: "get"; key: string };

interface Entry {
  client: string;
  request: number;
  op: Op;
}

interface DoViewChange {
  view: number;
  log: Entry[];
  lastNormalView: number;
  commit: number;
}

@Role({ external: true })
export abstract class Client {
  abstract reply(m: { view: number; request: number; result: string | null }): void;
}

@Role()
export class Replica {
  private readonly me = self();
  private readonly replicas = peers(() => Replica);
  private readonly clients = peers(() => Client);

  private status: "normal" | "view-change" = "normal";
  private view = 0;
  private lastNormalView = 0;
  private log: Entry[] = [];
  private commitNumber = 0;
  private heardFromPrimary = true;

  private readonly clientTable = new Map<string, { request: number }>();
  private readonly results = new Map<string, { request: number; result: string | null }>();
  private readonly acks = new Map<number, { view: number; opNumber: number; voters: Set<string> }>();
  private readonly buffered = new Map<number, Entry>();
  private readonly startViewChanges = new Set<string>();
  private readonly doViewChanges = new Map<string, DoViewChange>();
  private readonly store = new Map<string, string>();

  private get f(): number {
    return Math.floor((this.replicas.size - 1) / 2);
  }

  private primaryOf(view: number): string {
    const ids = [...this.replicas.ids].sort();
    return ids[view % ids.length]!;
  }

  private get isPrimary(): boolean {
    return this.primaryOf(this.view) === this.me.id;
  }

  // Normal operation

  @On() request(m: { request: number; op: Op }, from: Ref<Client>): void {
    if (this.status !== "normal" || !this.isPrimary) return;
    const last = this.clientTable.get(from.id);
    if (last && m.request <= last.request) {
      const { view } = this;
      const saved = this.results.get(from.id);
      if (saved && saved.request === m.request) from.reply({ view, request: m.request, result: saved.result });
      return;
    }
    const entry: Entry = { client: from.id, request: m.request, op: m.op };
    const opNumber = this.log.push(entry);
    this.clientTable.set(from.id, { request: m.request });
    for (const backup of this.replicas.others) {
      backup.prepare({ view: this.view, opNumber, entry, commit: this.commitNumber });
    }
  }

  @On() prepare(m: { view: number; opNumber: number; entry: Entry; commit: number }, from: Ref<Replica>): void {
    if (!this.acceptView(m.view, from)) return;
    if (m.opNumber > this.log.length) this.buffered.set(m.opNumber, m.entry);
    while (this.buffered.has(this.log.length + 1)) {
      const opNumber = this.log.length + 1;
      const entry = this.buffered.get(opNumber)!;
      this.buffered.delete(opNumber);
      this.log.push(entry);
      this.clientTable.set(entry.client, { request: entry.request });
      from.prepareOk({ view: this.view, opNumber });
    }
    this.commitUpTo(m.commit);
  }

  @On() prepareOk(m: { view: number; opNumber: number }, from: Ref<Replica>): void {
    const slot = m.opNumber % 1024;
    const old = this.acks.get(slot);
    const isNewer = !old || m.view > old.view || (m.view === old.view && m.opNumber > old.opNumber);
    if (isNewer) this.acks.set(slot, { view: m.view, opNumber: m.opNumber, voters: new Set() });
    const { view, opNumber, voters } = this.acks.get(slot)!;
    if (m.view !== view || m.opNumber !== opNumber || voters.has(from.id)) return;
    voters.add(from.id);
    if (voters.size === Math.max(1, this.f)) this.replicas.at(this.me.id).prepared({ view, opNumber });
  }

  @On() prepared(m: { view: number; opNumber: number }, _from: Ref<Replica>): void {
    if (this.status === "normal" && m.view === this.view) this.commitUpTo(m.opNumber);
  }

  @On() commit(m: { view: number; commit: number }, from: Ref<Replica>): void {
    if (!this.acceptView(m.view, from)) return;
    if (m.commit > this.log.length) from.getState({ view: this.view });
    this.commitUpTo(m.commit);
  }

  private acceptView(view: number, from: Ref<Replica>): boolean {
    if (view > this.view) from.getState({ view });
    if (view !== this.view || this.status !== "normal") return false;
    this.heardFromPrimary = true;
    return true;
  }

  private commitUpTo(target: number): void {
    while (this.commitNumber < Math.min(target, this.log.length)) {
      const { client, request, op } = this.log[this.commitNumber++]!;
      if (request > (this.clientTable.get(client)?.request ?? 0)) this.clientTable.set(client, { request });
      const { view, isPrimary } = this;
      const result = this.execute(op.key, op.type === "put" ? op.value : null);
      this.results.set(client, { request, result });
      if (isPrimary) this.clients.at(client).reply({ view, request, result });
    }
  }

  private execute(key: string, value: string | null): string | null {
    const old = this.store.get(key) ?? null;
    if (value !== null) this.store.set(key, value);
    return old;
  }

  @Every(100) heartbeat(): void {
    if (this.status !== "normal" || !this.isPrimary) return;
    for (const backup of this.replicas.others) backup.commit({ view: this.view, commit: this.commitNumber });
  }

  // View change

  @Every(2000) suspect(): void {
    if (this.status === "normal" && this.isPrimary) return;
    if (!this.heardFromPrimary) this.beginViewChange(this.view + 1);
    this.heardFromPrimary = false;
  }

  private beginViewChange(view: number): void {
    this.view = view;
    this.status = "view-change";
    this.startViewChanges.clear();
    this.doViewChanges.clear();
    for (const other of this.replicas.others) other.startViewChange({ view });
  }

  @On() startViewChange(m: { view: number }, from: Ref<Replica>): void {
    if (m.view > this.view) this.beginViewChange(m.view);
    if (m.view !== this.view || this.status !== "view-change") return;
    this.startViewChanges.add(from.id);
    if (this.startViewChanges.size === this.f) {
      const { view, log, lastNormalView, commitNumber: commit } = this;
      this.replicas.at(this.primaryOf(view)).doViewChange({ view, log, lastNormalView, commit });
    }
  }

  @On() doViewChange(m: DoViewChange, from: Ref<Replica>): void {
    if (m.view > this.view) this.beginViewChange(m.view);
    if (m.view !== this.view || this.status !== "view-change") return;
    this.doViewChanges.set(from.id, m);
    if (this.doViewChanges.size <= this.f) return;
    const all = [...this.doViewChanges.values()];
    const best = all.sort((a, b) => b.lastNormalView - a.lastNormalView || b.log.length - a.log.length)[0]!;
    const commit = Math.max(...all.map((each) => each.commit));
    this.enterView(m.view, best.log, commit);
    for (const backup of this.replicas.others) backup.startView({ view: m.view, log: this.log, commit });
  }

  @On() startView(m: { view: number; log: Entry[]; commit: number }, from: Ref<Replica>): void {
    if (m.view < this.view) return;
    if (m.view === this.view && this.status === "normal" && m.log.length <= this.log.length) return;
    this.enterView(m.view, m.log, m.commit);
    if (this.log.length > this.commitNumber) from.prepareOk({ view: m.view, opNumber: this.log.length });
  }

  private enterView(view: number, log: Entry[], commit: number): void {
    this.view = this.lastNormalView = view;
    this.status = "normal";
    this.log = log;
    this.heardFromPrimary = true;
    this.buffered.clear();
    this.commitUpTo(commit);
    for (const { client, request } of this.log.slice(this.commitNumber)) this.clientTable.set(client, { request });
  }

  // State transfer

  @On() getState(m: { view: number }, from: Ref<Replica>): void {
    if (this.status !== "normal" || m.view !== this.view || !this.isPrimary) return;
    from.startView({ view: this.view, log: this.log, commit: this.commitNumber });
  }
}
