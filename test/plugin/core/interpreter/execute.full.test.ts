import { bodyOf, analysed, protocolOf } from "../analysed.ts";

describe("writes and reads of keyed state", () => {
  const VOTES = "private readonly votes = new Map<string, Set<string>>();";

  it("follows get-or-create with ??", () => {
    expect(
      analysed(`${VOTES}
      @On() h(m: { id: string }, from: Ref<Other>): void {
        const voters = this.votes.get(m.id) ?? new Set<string>();
        this.votes.set(m.id, voters.add(from.id));
        if (voters.size === this.others.size) this.only.take({ id: m.id });
      }`),
    ).toEqual([
      "add votes[m.id][from.id]  when votes[m.id]",
      "set votes[m.id] ??(votes[m.id], set(from.id))",
      "send Other.take to only { id: m.id }  when ===(votes[m.id].size, this.others.size)",
      "reads votes[m.id]",
      "reads votes[m.id].size",
    ]);
  });

  it("follows get-or-create with `if`, where the new object becomes state", () => {
    expect(
      analysed(`${VOTES}
      @On() h(m: { id: string }, from: Ref<Other>): void {
        let voters = this.votes.get(m.id);
        if (voters === undefined) {
          voters = new Set();
          this.votes.set(m.id, voters);
        }
        voters.add(from.id);
      }`),
    ).toEqual([
      "set votes[m.id] set()  when ===(votes[m.id], undefined)",
      "add votes[m.id][from.id]",
      "reads votes[m.id]",
    ]);
  });

  it("follows get-or-create in a helper, with ??= on a record used as a map", () => {
    expect(
      analysed(`private readonly count: Record<string, number[]> = {};
      private list(key: string): number[] { return (this.count[key] ??= []); }
      @On() h({ order: { sku }, n }: { order: { sku: string }; n: number }): void { this.list(sku).push(n); }`),
    ).toEqual([
      "putIfAbsent count[m.order.sku] array()  when not count[m.order.sku]",
      "append count[m.order.sku][end(count[m.order.sku].size)] m.n",
      "reads count[m.order.sku]",
      "reads count[m.order.sku].size",
    ]);
  });

  it("follows aliases of records, at any depth, under any name", () => {
    expect(
      analysed(`private readonly log = new Map<number, { acks: Set<string>; n: number }>();
      @On() h(m: { slot: number }, from: Ref<Other>): void {
        const { log } = this;
        const entry = this.log.get(m.slot);
        if (!entry) return;
        const { acks: voters } = entry;
        voters.add(from.id);
        entry.n += 1;
        if (++entry.n === 3) this.only.take({ id: from.id, n: entry.n });
      }`).filter((line) => !line.startsWith("reads")),
    ).toEqual([
      'add log[m.slot]["acks"][from.id]  when log[m.slot]',
      'increment log[m.slot]["n"] 1  when log[m.slot]',
      'set log[m.slot]["n"] +(log[m.slot]["n"], 1)  when log[m.slot]',
      'send Other.take to only { id: from.id, n: log[m.slot]["n"] }  when log[m.slot] and ===(+(log[m.slot]["n"], 1), 3)',
    ]);
  });

  it("converts the keys of records to strings, but not those of maps", () => {
    expect(
      analysed(`private readonly byName: Record<string, number> = {}; private readonly byNumber = new Map<number, number>();
      @On() h(m: { n: number; s: string }): void { this.byName[m.n] = 1; this.byName[m.s] = 2; this.byNumber.set(m.n, 3); delete this.byName[m.n]; }`),
    ).toEqual(["set byName[String(m.n)] 1", "set byName[m.s] 2", "set byNumber[m.n] 3", "delete byName[String(m.n)]"]);
  });

  it("distinguishes an entry from the whole collection", () => {
    const reads = bodyOf(`private readonly m1 = new Map<string, number>(); private readonly s1 = new Set<string>();
      @On() h(m: { id: string }): void {
        this.m1.set("a", this.m1.size);
        this.s1.add(m.id);
        const all = [...this.s1].sort();
        this.only.take({ id: m.id, all, n: [...this.m1.values()].length });
        if (this.m1.has(m.id)) this.s1.clear();
      }`).reads.map((access) => access.cell.aspect);
    expect(reads).toEqual(["size", "order", "order", "value", "has"]);
  });
});

describe("conditions", () => {
  it("turns early returns into guards of what follows, also nested and in helpers", () => {
    expect(
      analysed(`private n = 0;
      private busy(): boolean { if (this.n > 3) return true; return false; }
      @On() h(m: { a: boolean; b: boolean }): void {
        if (m.a) { if (m.b) return; this.n = 1; }
        if (this.busy()) return;
        this.only.take({ id: "x" });
      }`).filter((line) => !line.startsWith("reads")),
    ).toEqual([
      "set n 1  when m.a and not m.b",
      'send Other.take to only { id: "x" }  when not &&(m.a, m.b) and not >(n, 3)',
    ]);
  });

  it("keeps both values of a variable that a branch assigns, with the condition", () => {
    expect(
      analysed(`@On() h(m: { a: boolean; x: string; y: string }): void {
        let id = m.x;
        if (m.a) id = m.y;
        this.only.take({ id });
      }`),
    ).toEqual(["send Other.take to only { id: ?:(m.a, m.y, m.x) }"]);
  });

  it("guards the clauses of a switch, with fall-through and default", () => {
    expect(
      analysed(`private n = 0;
      @On() h(m: { k: string }): void {
        switch (m.k) { case "a": this.n = 1; case "b": this.n = 2; break; default: this.n = 3; }
        this.n = 4;
      }`),
    ).toEqual([
      'set n 1  when ===(m.k, "a")',
      'set n 2  when not &&(!==(m.k, "a"), !==(m.k, "b"))',
      'set n 3  when not ===(m.k, "a") and not ===(m.k, "b")',
      "set n 4",
    ]);
  });

  it("turns optional chains and short circuits into guards", () => {
    expect(
      analysed(`private readonly sets = new Map<string, Set<string>>();
      @On() h(m: { id: string; ok: boolean }, from: Ref<Client>): void {
        this.sets.get(m.id)?.delete(from.id);
        m.ok && from.no();
      }`),
    ).toEqual([
      "delete sets[m.id][from.id]  when sets[m.id]",
      "send Client.no to the sender   when m.ok",
      "reads sets[m.id]",
    ]);
  });
});

describe("loops", () => {
  it("sends to every member of a configuration, unconditionally", () => {
    expect(analysed(`@On() h(m: { id: string }): void { for (const o of this.others) o.take({ id: m.id }); }`)).toEqual(
      ["send Other.take to each of others { id: m.id }"],
    );
  });

  it("sends to a filtered list of nodes under the filter's condition", () => {
    expect(
      analysed(`private readonly alive = new Set<string>();
      @On() h(m: { id: string }): void {
        this.alive.add(m.id);
        for (const o of [...this.others].filter((one) => this.alive.has(one.id))) o.take({ id: m.id });
      }`).slice(1, 2),
    ).toEqual([expect.stringMatching(/^send Other\.take to each of others \{ id: m\.id \} {2}when .*has alive\[/)]);
  });

  it("lists the state operands of a concise callback", () => {
    const { root } = bodyOf(`private n = 0;
      @On() h(m: { id: string }): void { this.n = 1; this.others.ids.forEach((id) => this.others.at(id).take({ id, n: this.n })); }`);
    expect(
      root.children.map(({ operands }) => operands.map(({ reads }) => reads.map(({ cell }) => cell.field))),
    ).toEqual([[], [["n"]]]);
  });

  it("makes a key that a loop assigns opaque", () => {
    expect(
      analysed(`private readonly seen = new Map<string, number>();
      @On() h(m: { id: string; list: readonly string[] }): void {
        let key = m.id;
        for (const next of m.list) { this.seen.set(key, 1); key = next; }
      }`),
    ).toEqual(["set seen[mix(m.list, m.id, each m.list)] 1  when m.list"]);
  });

  it("makes a key that a callback assigns opaque", () => {
    expect(
      analysed(`private readonly seen = new Map<string, number>();
      @On() h(m: { id: string; list: readonly string[] }): void {
        let key = m.id;
        m.list.forEach((next) => { this.seen.set(key, 1); key = next; });
      }`)[0],
    ).toMatch(/^set seen\[mix\(.*m\.list/);
  });

  it("makes what follows a break depend on it", () => {
    expect(
      analysed(`private readonly seen = new Set<string>();
      @On() h(m: { list: readonly string[]; stop: string }): void {
        for (const one of m.list) { if (one === m.stop) break; this.seen.add(one); }
      }`)[0],
    ).toContain("and not mix(m.list, each m.list, m.stop) and not ===(each m.list, m.stop)");
  });

  it.each([
    ["the collection", "for (const _ of this.seen) return;", "not .some(all of seen, true)"],
    [
      "the elements",
      "for (const one of m.list) if (this.seen.has(one)) return;",
      "not .some(m.list, has seen[each m.list])",
    ],
    [
      "every member of a configuration",
      "for (const { id } of this.others) if (!this.seen.has(id)) return;",
      "not .some(this.others.ids, !(has seen[each this.others.ids]))",
    ],
    ["its condition", 'while (this.seen.size > 3) if (m.stop === "") return;', "mix(seen.size, m.stop)"],
    [
      "its condition, after the first iteration",
      'do if (m.stop === "") return; while (this.seen.size > 3);',
      "not mix(m.stop, seen.size)",
    ],
  ])("makes the code after an early exit depend on %s", (_what, loop, condition) => {
    expect(
      analysed(`private readonly seen = new Set<string>();
      @On() add(m: { id: string }): void { this.seen.add(m.id); }
      @On() h(m: { list: readonly string[]; stop: string }): void { ${loop} this.only.take({ id: m.stop }); }`),
    ).toContainEqual(`send Other.take to only { id: m.stop }  when ${condition}`);
  });

  it("makes a variable depend on the conditions that decide how often it is assigned", () => {
    const isFull = "this.seen.size > 3";
    const ways = [
      `for (const _ of [1, 2]) { if (${isFull}) continue; n += 1; }`,
      `for (const _ of [1, 2]) { if (${isFull}) break; n += 1; }`,
      `for (const _ of [1, 2]) { n += 1; if (${isFull}) break; }`,
      `for (let i = 0; i < 2; i++) { switch (m.id) { case "a": if (${isFull}) continue; } n += 1; }`,
      `do { if (${isFull}) break; n += 1; } while (n < 2);`,
      `[1, 2].forEach(() => { if (${isFull}) return; n += 1; });`,
      `[1, 2].some(() => { n += 1; return ${isFull}; });`,
      `[1, 2].every(() => { n += 1; return !(${isFull}); });`,
      `[1, 2].find(() => { n += 1; return ${isFull}; });`,
      `const o = { n: 0 }; [1, 2].some(() => { o.n += 1; return ${isFull}; }); n = o.n;`,
      `switch (m.id) { case "a": if (${isFull}) break; n += 1; }`,
      `for (const _ of [1, 2]) { n = this.seen.size; if (m.id === "a") break; n = 6; }`,
      `const count = () => { if (${isFull}) return; n += 1; }; count();`,
      "for (const _ of this.seen) n += 1;",
      "while (n < this.seen.size) n += 1;",
      "this.seen.forEach(() => { n += 1; });",
      "[...this.seen].forEach(() => { n += 1; });",
    ];
    for (const loop of ways) {
      const [send] = analysed(`private readonly seen = new Set<string>();
      @On() h(m: { id: string }): void { let n = 0; ${loop} this.only.take({ id: m.id, n }); }
      @On() add(m: { id: string }): void { this.seen.add(m.id); }`);
      expect(send).toMatch(/^send Other\.take to only \{ id: m\.id, n: .*seen/);
    }
  });

  it.each([
    ["for (const _ of this.seen) return true;", "all of seen"],
    ["for (const _ of [1, 2]) { if (this.seen.size > 3) continue; return true; }", "seen.size"],
    ["for (const _ of [1, 2]) { if (this.seen.size > 3) break; return true; }", "seen.size"],
    ["switch (1 + 1) { case 2: if (this.seen.size > 3) break; return true; }", "seen.size"],
  ])("makes a result from inside a loop depend on the loop's conditions: %s", (loop, condition) => {
    expect(
      analysed(`private readonly seen = new Set<string>();
      private isAny(): boolean { ${loop} return false; }
      @On() h(m: { id: string }): void { if (this.isAny()) this.only.take({ id: m.id }); }
      @On() add(m: { id: string }): void { this.seen.add(m.id); }`)[0],
    ).toContain(condition);
  });

  it("makes the code after a loop depend on a `continue` before its exit", () => {
    const loop = "for (const _ of [1, 2]) { if (this.seen.size > 3) continue; return; }";
    const [send] = analysed(`private readonly seen = new Set<string>();
      @On() h(m: { id: string }): void { ${loop} this.only.take({ id: m.id }); }
      @On() add(m: { id: string }): void { this.seen.add(m.id); }`);
    expect(send).toMatch(/^send Other\.take to only .* when not .*seen\.size/);
  });

  it("reads the state in order when it iterates over it, but not for some and every", () => {
    const aspects = bodyOf(`private readonly log = new Map<string, Set<string>>();
      private readonly done = new Set<string>();
      @On() h(m: { id: string }): void {
        this.done.add(m.id);
        for (const [id, voters] of this.log) voters.delete(m.id);
        if (this.others.ids.every((id) => this.done.has(id)) && [...this.log].length > 0) this.only.take({ id: m.id });
      }`).reads.map((access) => `${access.cell.field}.${access.cell.aspect}`);
    expect(aspects).toEqual(["log.order", "log.value", "done.has", "log.order", "log.value"]);
  });

  it("runs a while loop under its condition, on state that it changes", () => {
    expect(
      analysed(`private next = 0; private readonly log = new Map<number, string>();
      @On() h(m: { slot: number; id: string }): void {
        this.log.set(m.slot, m.id);
        while (this.log.has(this.next)) { this.only.take({ id: this.log.get(this.next) ?? "" }); this.next++; }
      }`).slice(0, 3),
    ).toEqual([
      "set log[m.slot] m.id",
      'send Other.take to only { id: ??(log[next], "") }  when has log[next]',
      "increment next 1  when has log[next]",
    ]);
  });
});

describe("functions", () => {
  it("keeps the name of a function that only computes, and executes one that touches the state", () => {
    expect(
      analysed(
        `private readonly seen = new Map<string, number>();
      @On() h(m: { id: string; v: string }): void {
        const touch = (k: string): void => { this.seen.set(k, 1); };
        touch(digest(m.v));
        touch(shorten(m.v, 3));
      }`,
        `const digest = pure((v: string): string => v + "!");
         function shorten(v: string, n: number): string { return v.slice(0, n); }`,
      ),
    ).toEqual(["set seen[digest(m.v)] 1", "set seen[shorten(m.v, 3)] 1"]);
  });

  it("distinguishes template keys with different text", () => {
    const keys = bodyOf(`private readonly a = new Set<string>();
      @On() h(m: { t: string; u: string }): void { this.a.add(\`\${m.t}:\${m.u}\`); this.a.add(\`\${m.t}-\${m.u}\`); }`).effects;
    expect(keys.map((effect) => (effect.kind === "write" ? JSON.stringify(effect.cell.keys) : ""))).toHaveLength(2);
    expect(new Set(keys.map((effect) => (effect.kind === "write" ? JSON.stringify(effect.cell.keys) : ""))).size).toBe(
      2,
    );
  });
});

describe("opaque code", () => {
  it.each([
    [
      "an escaping this",
      "private n = 0; @On() h(): void { register(this); }",
      "declare function register(x: object): void;",
    ],
    ["a computed field", 'private n = 0; @On() h(m: { f: string }): void { this[m.f as "n"] = 1; }', ""],
    [
      "a package function",
      "private n = 0; @On() h(): void { this.n = outside(1); }",
      "declare function outside(n: number): number;",
    ],
    [
      "module state",
      "private n = 0; @On() h(): void { this.n = counter; }",
      "let counter = 0; export function bump(): void { counter++; }",
    ],
    [
      "a date that a module parses in its time zone",
      "private n = 0; @On() h(): void { this.n = START.getTime(); }",
      'const START = new Date("2024-01-01T00:00");',
    ],
    ["eval", 'private n = 0; @On() h(): void { eval("this.n = 1"); }', ""],
    ["a generator's state", "private it = [1].values(); @On() h(): void { this.it.next(); }", ""],
  ])("includes %s", (_name, body, top) => {
    const handler = bodyOf(body, top);
    expect(handler.opaque.length).toBeGreaterThan(0);
    for (const one of handler.opaque) expect(one.span.line).toBeGreaterThan(0);
  });
});

describe("fields", () => {
  it("are configuration when no handler writes them, unless a handler is opaque", () => {
    const kinds = (handler: string): string =>
      protocolOf(
        `private readonly limit = new Map<string, number>(); constructor(private readonly f: number) {} ${handler}`,
      )
        .roles.find((role) => role.name === "Node")
        ?.fields.filter((field) => ["limit", "f"].includes(field.name))
        .map((field) => field.is.kind)
        .join() ?? "";
    expect(
      kinds("@On() h(m: { id: string }): void { if ((this.limit.get(m.id) ?? 0) > this.f) this.only.take(m); }"),
    ).toBe("configuration,configuration");
    expect(kinds("@On() h(m: { id: string }): void { this.limit.delete(m.id); }")).toBe("state,configuration");
    expect(kinds("@On() h(m: { id: string }): void { eval(m.id); }")).toBe("state,state");
  });
});
