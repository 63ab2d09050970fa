/**
 * The code that each extension of a rule accepts, with its unsafe variants. `«a¦b¦c»` is a choice, and the first alternatives
 * together form an accepted program. `«1:a¦b»` makes the same choice at every place that has this digit.
 */
export interface Shape {
  /** The rule that proves the program of the first alternatives. */
  readonly rule: string;
  /** The members of the role `Node`. `Client` has the handlers `told({ id, value })` and `listed({ rows })`. */
  readonly members: string;
  readonly plan: string;
  /** The top-level code before the roles. */
  readonly declarations?: string;
}

/** The client's messages name small numbers and a few keys, so they meet the entries that the node creates. */
export const SHAPES: { readonly [name: string]: Shape } = {
  "a pending request under a counter": {
    rule: "hand-over decoupling",
    members: `
      private next = 0;
      private readonly pending = new Map<number, { client: string; acks: number }>();
      @On() begin(m: { id: string }, from: Ref<Client>): void {
        const n = «this.next++¦++this.next¦this.next++ % 2¦m.id === "a" ? this.next : this.next++¦this.next--»;
        this.pending.set(«n¦n¦0», { client: from.id, acks: «0¦this.pending.size¦this.pending.get(n - 1)?.acks ?? 0» });
        «¦if (m.id === "b") this.next = 0;¦this.pending.delete(n - 1);»
        from.told({ id: m.id, value: «n¦this.next» });
      }
      @On() ack(m: { n: number }, from: Ref<Client>): void {
        const request = this.pending.get(m.n);
        if (request === undefined) «return¦return from.told({ id: "", value: 0 })¦return void this.pending.delete(m.n + 1)»;
        if (++request.acks < 2) return;
        «this.pending.delete(m.n);¦¦this.pending.clear();¦this.pending.set(m.n + 1, { client: from.id, acks: 5 });»
        this.clients.at(request.client).told({ id: from.id, value: «request.acks¦this.pending.size» });
      }`,
    plan: `{ acks: { moves: ["ack", "pending"]«, by: "n", into: 2¦» } }`,
  },
  "a pure call in front of the state": {
    rule: "computing ahead",
    declarations: `
      const NONE = { n: 0 };
      export const weigh = pure((item: { n: number }, id: string): { n: number } => {
        «¦if (id === "a") return item;¦if (id === "a") return NONE;¦if (item.n === 1) throw new Error(id);»
        return { n: item.n + id.length };
      });`,
    members: `
      «¦@Durable()» private total = 0;
      «1:@On()¦@On() @Fifo()¦@Ask()» «2:¦async» add(m: { id: string; item: { n: number } }, from: Ref<Client>): «2:void¦Promise<void>» {
        «¦if (this.total > 3) return;¦m.item.n += this.total;¦Object.assign(m, { id: from.id });¦if (m.item.n !== this.total) return;»
        «2:¦await new Promise<void>((resolve) => setTimeout(resolve, 1));»
        const weight = weigh(«m.item¦{ n: this.total }¦{ ...m.item }», «m.id¦from.id»);
        this.total = 2 * this.total + «weight.n¦Number(weight === m.item)¦Number(weight === weigh(m.item, m.id))»;
        from.told({ id: m.id, value: this.total });
      }
      «1:@On()¦@On() @Fifo()¦@On()» reset(m: { id: string }, from: Ref<Client>): void {
        from.told({ id: m.id, value: this.total });
        this.total = 0;
      }`,
    plan: `{ front: { ahead: { add: (m, from) => { «¦m.item.n += 1;» protocol.weigh(m.item, m.id); protocol.weigh(m.item, from.id); } }«, into: 2¦¦, by: "id", into: 2¦, by: "from.id", into: 2» } }`,
  },
  "an executor that replies": {
    rule: "ordered partitioning",
    members: `
      private applied = 0;
      private readonly log: { id: string; n: number }[] = [];
      private readonly waiting = new Map<number, { resolve: (n: number) => void; reject: (error: Error) => void }>();
      private readonly sums = new Map<string, number>();
      @Ask() async add(m: { id: string; n: number }): Promise<number> {
        const index = this.log.push({ id: m.id, n: m.n }) - 1;
        const done = new Promise<number>((resolve, reject) => this.waiting.set(«index¦index¦0», { resolve, reject }));
        «¦¦if (m.n > 1) throw new Error("late");¦await new Promise((wake) => setTimeout(wake, 1));»
        return «done¦done¦await done¦1 + (await done)¦m.n > 1 ? done : 0»;
      }
      @On() commit(m: { n: number }): void {
        while (this.applied < «this.log.length¦Math.min(m.n, 5)») {
          const index = this.applied++;
          const sum = this.apply(this.log[index]!);
          const waiter = this.waiting.get(«index¦index¦0»);
          «this.waiting.delete(index);¦¦if (!waiter) continue;¦waiter?.resolve(-1);¦this.applied++;»
          waiter?.resolve(«sum¦sum¦sum + index¦sum + this.applied»);
        }
      }
      private apply(entry: { id: string; n: number }): number {
        const sum = entry.n + (this.sums.get(«entry.id¦entry.id¦entry.id¦"a"») ?? 0);
        this.sums.set(entry.id, sum);
        «¦¦if (entry.n === 0) this.sums.clear();¦if (sum > 2) throw new Error("full");»
        return sum;
      }
      @On() depose(_: { n: number }): void {
        for (const { reject } of this.waiting.values()) reject(new Error("deposed"));
      }
      @Ask() read(m: { id: string }): number {
        «¦if (this.applied === 0) return -1;¦if (!this.sums.has(m.id)) throw new Error(m.id);»
        return «this.sums.get(m.id) ?? 0¦this.sums.size¦(this.sums.get(m.id) ?? 0) + this.applied++»;
      }`,
    plan: `{ executor: { moves: ["sums"«¦¦¦, "read"»]«, by: "id", into: 2¦, into: 3¦» } }`,
  },
  "an executor with snapshots": {
    rule: "ordered partitioning",
    members: `
      «¦@Durable()» private version = 0;
      private values = new Map<string, number>();
      @On() put(m: { id: string; n: number }, from: Ref<Client>): void {
        from.told({ id: m.id, value: ++this.version });
        this.values.set(m.id, m.n + (this.values.get(m.id) ?? 0));
      }
      @On() install(m: { rows: { id: string; value: number }[] }): void {
        this.version = 0;
        «this.values.clear();¦¦this.values = new Map([["a", 1]]);¦for (const [id, n] of this.values) if (n > 1) this.values.delete(id);¦if (this.values.size > 1) this.values.clear();»
        for (const { id, value } of m.rows) this.values.set(id, «value¦value¦this.values.get(id) ?? value¦this.values.size»);
      }
      @On() list(m: { n: number }, from: Ref<Client>): void {
        if (m.n > this.version) return;
        const rows = [...this.values].map(([id, value]) => ({ id, value }))«.sort((a, b) => (a.id < b.id ? -1 : 1))¦.sort((a, b) => (a.id < b.id ? 1 : -1))¦¦.sort((a, b) => a.value - b.value)»;
        «from.listed({ rows });¦from.listed({ rows }); this.values.clear();¦for (const row of rows) from.told(row);¦from.listed({ rows: rows.slice(0, 1) });»
      }`,
    plan: `{ executor: { moves: ["values"], by: "id", into: 2«¦, hold: true» } }`,
  },
  "an entry behind a mark": {
    rule: "monotonic decoupling",
    members: `
      private readonly seen = new Set<string>();
      private readonly owners = new Map<string, string>();
      @On() claim(m: { id: string; other: string }, from: Ref<Client>): void {
        if (this.seen.has(«m.id¦m.other¦m.id + from.id¦m.id.slice(0, 1)»)) return;
        «this.seen.add(m.id);¦if (m.other === "a") this.seen.add(m.id);¦this.seen.add(m.other);¦this.seen.add(m.id + from.id);»
        «¦this.seen.delete(m.other);¦if (this.seen.size > 1) this.seen.clear();»
        this.owners.set(«m.id¦m.other», from.id);
        from.told({ id: m.id, value: this.seen.size });
      }
      @On() survey(m: { id: string }, from: Ref<Client>): void {
        const owner = this.owners.get(m.id);
        if (owner === undefined) «return¦return from.told({ id: m.id, value: -1 })»;
        from.told({ id: owner, value: «0¦this.owners.size» });
      }`,
    plan: `{ registry: { moves: ["survey", "owners"]«¦, by: "id", into: 2» } }`,
  },
  // `n + 0` turns -0 into 0. No client may depend on which of the two a key was; see docs/reference/limits.md.
  "a threshold under a compound key": {
    rule: "monotonic decoupling",
    members: `
      private count = 0;
      private readonly votes = new Map<string, Set<string>>();
      private readonly done = new Set<string>();
      «1:¦@Determines(["id", "n"], "text", { sharedWith: ["second"] })¦@Determines(["id", "n"], "text")»
      @On() move(m: { id: string; n: number; text: string }, from: Ref<Client>): void {
        from.told({ id: m.id, value: ++this.count });
        this.vote(m, «from.id¦"self"¦m.text»);
      }
      «1:¦¦@Determines(["id", "n"], "text")»
      @On() second(m: { id: string; n: number; text: string }, from: Ref<Client>): void {
        this.vote(«m¦{ ...m, id: from.id }¦{ ...m, text: m.id }», from.id);
      }
      private vote({ id, n, text }: { id: string; n: number; text: string }, voter: string): void {
        const key = «\`\${n}:\${id}\`¦JSON.stringify([id, n])¦\`\${id}\${n}\`¦id¦\`\${id}:\${text}\`»;
        const voters = this.votes.get(key) ?? new Set<string>();
        «¦if (voters.has(voter)) return;¦if (voters.has(text)) return;¦if (voters.size > 0 && n === 1) return;»
        this.votes.set(key, voters.add(voter));
        if (voters.size «< 2¦!== 2¦< n» || «this.done.has(key)¦false») return;
        this.done.add(key);
        for (const client of this.clients) client.told({ id: «1:id¦text¦text», value: «n + 0¦text.length¦voters.size» });
      }`,
    plan: `{ tally: { moves: ["second", "votes", "done"] } }`,
  },
  "a sorted list of all entries": {
    rule: "partial partitioning",
    members: `
      private readonly rows = new Map<string, { id: string; value: number }>();
      @On() put(m: { id: string; value: number; other: string }, from: Ref<Client>): void {
        this.rows.set(m.id, { id: «m.id¦m.other¦m.id.slice(0, 0)», value: «m.value¦m.value % 2¦0 / m.value» });
        from.told({ id: m.id, value: 0 });
      }
      @On() list(_: object, from: Ref<Client>): void {
        const rows = [...this.rows.values()]«¦.filter(({ value }) => value > 0)¦.slice(0, 2)¦.filter((_, i) => i > 0)»;
        rows.sort((a, b) => «a.id < b.id ? -1 : 1¦b.value - a.value || (a.id < b.id ? 1 : -1)¦a.value - b.value¦a.id.length - b.id.length¦a.id < b.id ? -1 : 0¦a.value < b.value || a.id < b.id ? -1 : 1»);
        from.listed({ rows: «rows¦rows.map(({ value }) => ({ id: "", value }))¦rows.slice(1)¦rows.reverse()» });
      }`,
    plan: `{ main: { by: "id", into: 2 } }`,
  },
  "requests beside a replicated handler": {
    rule: "partial partitioning",
    members: `
      «1:¦@Durable()» private limit = { value: 1 };
      «1:¦@Durable()» private readonly entries = new Map<string, { value: number }>();
      @Ask() async use(m: { id: string }): Promise<number> {
        const «entry = this.entries.get(m.id) ?? { value: 0 }¦entry = this.entries.get(m.id) ?? this.limit¦entry = [this.limit, { value: 0 }][m.id.length % 2] ?? this.limit»;
        this.entries.set(m.id, entry);
        «¦await new Promise((resolve) => setTimeout(resolve, 1));¦setTimeout(() => this.entries.delete(m.id), 1);¦setTimeout(() => this.limit.value++, 1);»
        «entry.value += this.limit.value;¦¦this.entries.set(m.id, { value: Date.now() });»
        return entry.value;
      }
      @On() sweep(m: { value: number }): void {
        const fresh = { value: «m.value¦Date.now()¦Math.random()» };
        «this.limit = { value: fresh.value };¦this.limit.value = fresh.value;¦this.limit = fresh;»
        for (const [id, entry] of this.entries) {
          if (entry.value > «fresh.value¦Date.now()¦this.entries.size») continue;
          for (const client of this.clients) client.told({ id, value: entry.value });
          «this.entries.delete(id);¦entry.value = 0;¦this.entries.set(id, fresh);»
        }
      }`,
    plan: `{ main: { by: "id", into: 2 } }`,
  },
  "a count in nested loops": {
    rule: "partial partitioning",
    members: `
      «¦@Durable()» private readonly rooms = new Map<string, Map<string, number>>();
      @Ask() join(m: { id: string; user: string; at: number }): void {
        this.rooms.set(m.id, (this.rooms.get(m.id) ?? new Map<string, number>()).set(m.user, m.at));
      }
      @Ask() count(m: { before: number }): number {
        let n = «0¦0¦0¦1¦m.before»;
        for (const [id, users] of this.rooms) {
          «¦¦n++;¦n = 0;¦n += users.size;¦if (n > 1) continue;»
          for (const [user, at] of «users¦users¦[...users]¦this.rooms.get("a") ?? users») {
            if («at >= m.before¦user === id¦users.size > 1¦n > 1¦this.rooms.has(user)») «continue¦continue¦break¦return n»;
            «¦users.delete(user);¦users.set(user, m.before);¦users.set(user, n);¦this.rooms.delete(user);»
            «n++¦n += 1¦n += 2¦n += at¦n = n * 2 + 1¦n--»;
          }
          «¦if (users.size === 0) this.rooms.delete(id);¦if (n === 0) this.rooms.delete(id);»
        }
        return «n¦n¦n * 2¦n + this.rooms.size»;
      }`,
    plan: `{ main: { by: "id", into: 2 } }`,
  },
  "a flag that guards a log, and a local set of objects": {
    rule: "co-hashing",
    members: `
      «¦@Durable()» private hasWarned = false;
      private readonly lists = new Map<string, { at: number }[]>();
      @Ask() put(m: { id: string; other: string; at: number }): number {
        const list = [...(this.lists.get(m.id) ?? []), { at: m.at }];
        const old = new Set(«list.filter(({ at }) => at < m.at)¦list.slice(0, 1)¦list.map((one) => ({ ...one }))¦this.lists.get(m.other)»);
        «¦¦for (const one of old) one.at++;¦old.delete(list[0] ?? { at: 0 });»
        this.lists.set(«m.id¦m.id¦m.other», «list.filter((one) => !old.has(one))¦[...old]»);
        if («!this.hasWarned¦!this.hasWarned && old.size > 0¦this.hasWarned === false») {
          «console.warn("first");¦console.warn(old.size);¦old.clear();¦this.lists.delete(m.id);¦console.warn(list.pop(), old.add({ at: 0 }));»
          this.hasWarned = «true¦m.at > 0¦!this.hasWarned»;
          «¦¦return -1;¦throw new Error("first");»
        }
        return «old.size¦old.size¦old.size + Number(this.hasWarned)»;
      }`,
    plan: `{ main: { by: "id", into: 2 } }`,
  },
  "a loop that continues for each entry": {
    rule: "partial partitioning",
    members: `
      @Durable() private readonly jobs = new Map<string, { client: string; tries: number }>();
      «@Durable()¦» private readonly marks = new Map<string, number>();
      @On() add(m: { id: string }, from: Ref<Client>): void {
        if (!this.jobs.has(m.id)) this.jobs.set(m.id, { client: from.id, tries: 0 });
        this.marks.set(m.id, (this.marks.get(m.id) ?? 0) + 1);
        from.told({ id: m.id, value: (this.jobs.get(m.id)?.tries ?? 0) * 100 + (this.marks.get(m.id) ?? 0) });
      }
      «@OnRecover()¦@Every(50)» async resume(): Promise<void> {
        let n = «0¦0¦Date.now()¦this.jobs.size»;
        for (const [id, job] of «this.jobs¦[...this.jobs]¦[...this.jobs].filter(([, one]) => one.tries < 2)¦[...this.jobs].slice(1)») {
          «job.tries++;¦¦if (job.tries++ > 0) continue;¦if (job.tries > 0) break;¦this.marks.set(id, 7);¦if (this.marks.get(id) === 1) this.jobs.delete(id);»
          «void¦void¦void¦await» this.run(«id¦id¦id¦job.client», «n¦job.tries¦Math.random()¦n++»);
        }
      }
      private async run(id: string, value: number): Promise<void> {
        «await new Promise((resolve) => setTimeout(resolve, 5));¦await null;¦»
        const job = this.jobs.get(id)!;
        «job.tries += 2;¦¦this.marks.delete(id);¦this.jobs.delete(id);»
        this.clients.at(job.client).told({ id, value });
      }`,
    plan: `{ main: { by: "id", into: 2 } }`,
  },
  "a rare path that leaves its key": {
    rule: "borrowing",
    members: `
      «1:¦@Durable()» private floor = 0;
      «1:¦@Durable()» private puts = «0¦3¦0.1»;
      «1:¦@Durable()» private readonly rows = new Map<string, { value: number }>();
      @Ask() put(m: { id: string; other: string; value: number }): number {
        «¦this.rows.delete(m.id);¦if (!this.rows.has(m.id) && this.rows.size > 1) throw new Error("full");»
        «if (m.value > this.floor) this.floor = m.value;¦try { if (m.value > 1) this.floor++; } catch { return -1; }¦if (m.value > 1) this.rows.delete(m.other);¦»
        const row = this.rows.get(m.id);
        if (row) row.value += this.floor;
        else this.rows.set(m.id, { value: m.value });
        «this.puts++;¦this.puts += m.value;¦this.puts = Math.max(this.puts, m.value);¦if (m.value > this.puts) this.puts = m.value;¦this.puts = 1 - this.puts;»
        return «row?.value ?? 0¦this.floor¦this.puts»;
      }
      @Ask() move(m: { from: string; to: string }): void {
        const row = this.rows.get(m.from);
        if (row) this.rows.set(m.to, «{ ...row }¦{ value: this.puts }¦row»);
        «this.rows.delete(m.from);¦¦this.puts = 0;»
      }
      @Ask() scan(): unknown {
        let n = 0;
        for (const [id, row] of this.rows) { «n = Math.max(n, row.value);¦n = row.value;¦row.value++;¦row.value = n++;¦this.rows.delete(id); break;¦this.floor = row.value;¦if (row.value > this.rows.size) this.rows.delete(id);¦n = Math.max(n, row.value); row.value = n;» }
        return [n, this.puts, «0¦[...this.rows.keys()].sort()¦[...this.rows.keys()]¦[...this.rows].sort((a, b) => a[1].value - b[1].value)¦[...this.rows.values()].some((row) => row.value > 1)¦[...this.rows.keys()].indexOf("a")»];
      }
      @Ask() list(): string[] { return «[]¦[...this.rows.keys()]¦[...this.rows.keys(), ...this.rows.keys()]»; }`,
    plan: `{ main: { by: "id", into: 2, borrows: ["put", "move", "scan", "list"]«¦, order: "any"» } }`,
  },
  "a second index": {
    rule: "borrowing",
    members: `
      private readonly tags = new Map<string, string>();
      private readonly index = new Map<string, Set<string>>();
      @Ask() tag(m: { id: string; tag: string }): unknown {
        this.tags.set(m.id, m.tag);
        const ids = this.index.get(m.tag);
        «if (ids) ids.add(m.id); else this.index.set(m.tag, new Set([m.id]));¦if (ids) ids.add(m.id); else this.index.set(m.tag, new Set());¦this.index.set(m.tag, (ids ?? new Set<string>()).add(m.id));¦if (!ids?.has(m.id)) this.index.set(m.tag, new Set([m.id]));»
        return «0¦0¦ids === undefined¦ids?.size ?? 0»;
      }
      @Ask() untag(m: { id: string; tag: string }): unknown {
        this.tags.delete(m.id);
        const ids = this.index.get(m.tag);
        const had = ids?.delete(m.id);
        «¦if (ids?.size === 0) this.index.delete(m.tag);¦if (ids?.size === 1) this.index.delete(m.tag);¦if (had) ids?.clear();»
        return «had ?? false¦had»;
      }
      @Ask() find(m: { tag: string }): unknown {
        return «[...(this.index.get(m.tag) ?? [])].sort()¦[...(this.index.get(m.tag) ?? [])]¦this.index.get(m.tag)?.size ?? 0¦this.index.get(m.tag)?.size¦this.index.size¦this.index.delete(m.tag)»;
      }`,
    plan: `{ main: { by: "id", into: 2, borrows: ["find", "tag", "untag"] } }`,
  },
  "durable state on either side": {
    rule: "asymmetric decoupling",
    members: `
      «@Durable()¦» private readonly seen = new Map<string, number>();
      «¦@Durable()» private total = 0;
      «¦private recent = 0; @On() peek(_: object, from: Ref<Client>): void { from.told({ id: "", value: this.total + this.recent++ }); }¦@OnRecover() again(): void { this.total *= 2; }»
      @On() scan(m: { id: string; value: number }, from: Ref<Client>): void {
        const times = (this.seen.get(m.id) ?? 0) + 1;
        «this.seen.set(m.id, times);¦if (m.value > 0) this.seen.set(m.id, times);»
        «this.total = this.total * 2 + times;¦if (times === 1) this.total += 1;¦if (m.value > this.total) this.total = m.value;»
        from.told({ id: m.id, value: times });
      }
      @On() ask(_: object, from: Ref<Client>): void {
        from.told({ id: "", value: «this.total¦this.total++» });
      }`,
    plan: `«{ scanner: { moves: ["scan", "seen"], by: "id", into: 2 } }¦{ scanner: { moves: ["scan", "seen"] } }¦{ office: { moves: ["ask", "total"], hold: true } }¦{ office: { moves: ["ask", "total"] } }¦{ main: { by: "id", into: 2 }, office: { moves: ["ask", "total"], hold: true } }»`,
  },
  "a handler that awaits a quorum": {
    rule: "hand-off decoupling",
    members: `
      private readonly nodes = peers(() => Node);
      private term = { n: 0 };
      «¦¦@Durable()» private next = 0;
      @Ask() vote(m: { n: number }, _from: Ref<Node>): number {
        «¦if (m.n === 2) throw new RangeError("no");»
        return m.n + this.term.n;
      }
      @On() raise(m: { n: number }, from: Ref<Client>): void {
        «this.term = { n: m.n }¦this.term.n++»;
        from.told({ id: "", value: this.next });
      }
      @Ask() async begin(m: { n: number }, from: Ref<Client>): Promise<number> {
        «return this.poll(m.n, from);¦return (await this.poll(m.n, from)) + this.next++;¦void this.poll(m.n, from); return this.next;¦try { return await this.poll(m.n, from); } catch { return this.next--; }»
      }
      private async poll(size: number, from: Ref<Client>): Promise<number> {
        let n = this.next++;
        const { term } = this;
        «¦¦¦setTimeout(() => n++, 1);¦await null;»
        const asked = [...«this.nodes¦this.nodes.others»].map(async (node) => {
          «¦¦¦await new Promise((resolve) => setTimeout(resolve, 1));¦if (size === 1) return 0;»
          const vote = await node.vote(«{ n }¦{ n: n + size }¦term¦{ n: this.term.n }¦{ n: this.next }»);
          «¦¦¦from.told({ id: "", value: vote });»
          return vote«¦¦ + n¦ + term.n»;
        });
        const votes = await «quorum(1, asked)¦quorum(size, asked)¦quorum(this.term.n, asked)¦Promise.all(asked)¦Promise.all(asked).catch(() => [0])»;
        «¦this.next += 2;¦from.told({ id: "", value: this.next++ });¦from.told({ id: "", value: term.n });»
        return n + (votes[0] ?? 0);
      }`,
    plan: `{ proxy: { moves: ["begin -> Node.vote"]«, into: 2¦» } }`,
  },
  "a helper with two callers": {
    rule: "state machine decoupling",
    members: `
      private level = 0;
      private readonly moves = new Map<string, number>();
      @On() up(m: { id: string; other: string }, from: Ref<Client>): void {
        this.level += 1;
        this.note(m.id, 1, from);
      }
      @On() down(m: { id: string; other: string }, from: Ref<Client>): void {
        this.level -= 1;
        «this.note(m.id, -1, from);¦this.note(m.other, 2, from);¦this.note(m.id, this.level, this.clients.at(m.other));¦for (const id of [m.id, m.other]) this.note(id, 1, from);¦this.note("a", 0, from); this.note(m.id, 1, from);¦this.up(m, from);»
      }
      private note(id: string, by: number, client: Ref<Client>): void {
        client.told({ id, value: this.level });
        «¦if (by < 0) return;¦if (by > 1) this.level = 0;»
        this.moves.set(id, (this.moves.get(id) ?? 0) * 2 + «by¦this.level»);
        client.told({ id, value: this.moves.get(id) ?? 0 });
      }`,
    plan: `{ book: { moves: ["moves"]«¦, into: 2¦, by: "id", into: 2» } }`,
  },
};
