/** A refusal marks the place where its cause arises, and leads from there to the access. */
import { placesOf } from "../../../../../plugin/diagnostics/diagnostic.ts";
import { checkFixture } from "../../../../support/fixtures.ts";
import { serverFixture } from "../../../../support/serverFixture.ts";
import { textAt } from "../../../../support/textAt.ts";

const TOTALS = "private readonly totals = new Map<string, number>();";
const MOVE = "@Ask() move(m: { id: string; to: string }): void { this.totals.set(m.to, this.totals.get(m.id) ?? 0); }";

/** Lists the code of each error, and the texts on its path. The marked one begins with `^`. */
function pathsOf(members: string, options = "", top = ""): readonly (readonly string[])[] {
  const { protocol, errors } = checkFixture(
    serverFixture(TOTALS + members, `{ main: { by: "id", into: 2, ${options} } }`, top),
  );
  return errors.map((error) => [
    error.code,
    ...placesOf(error)
      .filter(({ step, isMarked }) => step !== undefined || isMarked)
      .map(({ span, isMarked }) => (isMarked ? "^" : "") + textAt(protocol, span)),
  ]);
}

describe("a lost key", () => {
  it("leads from a lookup through a result, a local and a parameter", () => {
    const members = `private readonly owners = new Map<string, { name: string }>();
      @Ask() own(m: { id: string; name: string }): void { this.owners.set(m.id, { name: m.name }); }
      @Ask() pay(m: { id: string }): void { const name = this.ownerOf(m.id); this.credit(name); }
      private ownerOf(id: string): string { const owner = this.owners.get(id); return owner?.name ?? ""; }
      private credit(account: string): void { this.totals.set(account, 1); }`;
    expect(pathsOf(members)).toEqual([
      [
        "RVN305",
        "^const owner = this.owners.get(id);",
        'return owner?.name ?? "";',
        "const name = this.ownerOf(m.id);",
        "this.credit(name);",
        "this.totals.set(account, 1)",
      ],
    ]);
  });

  it.each([
    ["const key = m.id.trim();", "const key = m.id.trim(); this.totals.set(key, 1);"],
    ["key = m.other;", "let key = m.id; if (m.other > m.id) { key = m.other; } this.totals.set(key, 1);"],
    ["key = next;", "let key = m.id; for (const next of m.all) { this.totals.set(key, 1); key = next; }"],
  ])("begins at `%s`", (origin, body) => {
    const [path] = pathsOf(`@Ask() put(m: { id: string; other: string; all: string[] }): void { ${body} }`);
    expect(path?.slice(1).map((text) => text.replace("^", ""))).toEqual([origin, "this.totals.set(key, 1)"]);
  });
});

describe("a key in a stored object", () => {
  const STORE = `interface Op { id: string }
    class Store { private readonly data = new Map<string, number>(); apply(op: Op): void { this.data.set(op.id, 1); } }`;
  const members = (body: string): string => `private readonly store = new Store();
    private readonly queues = new Map<string, { next: number; ops: Map<number, Op> }>();
    private apply(op: Op): void { this.store.apply(op); }
    @On() put(m: { id: string; n: number }): void {
      const queue = this.queues.get(m.id) ?? { next: 0, ops: new Map<number, Op>() }; this.queues.set(m.id, queue);
      queue.ops.set(m.n, { id: m.id }); const next = ++queue.next; ${body} }`;

  it.each([
    [["this.store.apply(queue.ops.get(next)!);"], []],
    [["const first = queue.ops.get(next)!;", "this.apply(first);"], ["this.store.apply(op);"]],
  ])("is marked at its lookup in %j", (body, later) => {
    expect(pathsOf(members(body.join(" ")), "", STORE)).toEqual([
      ["RVN305", `^${body[0] ?? ""}`, ...body.slice(1), ...later, "this.data.set(op.id, 1)"],
    ]);
  });

  it("has a help that names the column of the message", () => {
    const code = members("this.store.apply(queue.ops.get(next)!);");
    const { errors } = checkFixture(serverFixture(code, '{ main: { by: "id", into: 2 } }', STORE));
    expect(errors[0]?.help).toContain("use the message's `id` here");
  });
});

describe("a field that the plan does not move", () => {
  it("is not blamed for the key of a field that it moves", () => {
    const members = `${TOTALS} private view = 0;
      @On() put(m: { id: string }, from: Ref<Client>): void { this.run(m.id, from.id); }
      @On() copy(m: { id: string; to: string }, from: Ref<Client>): void { this.view++; this.run(m.to, from.id); }
      private run(id: string, client: string): void {
        const view = this.view; const old = this.totals.get(id) ?? 0; this.totals.set(id, old + 1);
        this.clients.at(client).got({ text: String(view + old) }); }`;
    const { errors } = checkFixture(serverFixture(members, '{ x: { moves: ["totals"], by: "id", into: 2 } }'));
    expect(errors.map(({ message }) => message)).toEqual([expect.stringContaining("`totals` is keyed by `to`")]);
  });
});

describe("a shared counter", () => {
  const COUNTER = `private served = 0;
    @Ask() get(m: { id: string }): number { return this.served > 9 ? 0 : (this.totals.get(m.id) ?? 0); }
    @Ask() put(m: { id: string }): void { this.totals.set(m.id, 1); setTimeout(() => this.totals.delete(m.id), 9); this.served++; }`;
  const PATH = [["RVN301", "^this.served++", "this.served"]];

  it("is marked at its write, and leads to a read", () => {
    expect(pathsOf(COUNTER)).toEqual(PATH);
  });

  it("is the cause beside `borrows`, and not what would prevent a loan that the plan does not request", () => {
    expect(pathsOf(COUNTER + MOVE, 'borrows: ["move"]')).toEqual(PATH);
  });

  it("is the cause beside a counter that can be summed", () => {
    const summed = `private adds = 0; @Ask() stats(): number { return this.adds; }
      @Ask() add(m: { id: string }): void { this.totals.set(m.id, 2); this.adds++; }`;
    expect(pathsOf(summed + COUNTER)).toEqual(PATH);
  });

  it("is marked at an amount that an isolated entry may have changed, which the help corrects", () => {
    const index = "class Index { #size = 0; addAll(docs: string[]): void { this.#size += docs.length; } }";
    const members = (count: string): string => `private readonly indexes = new Map<string, Index>(); private n = 0;
      @Ask() stats(): number { return this.n; }
      @Ask() add({ id, docs }: { id: string; docs: string[] }): void {
        const index = this.indexes.get(id) ?? new Index(); this.indexes.set(id, index); index.addAll(docs); ${count} }`;
    const isolated = 'isolated: ["indexes"]';
    expect(pathsOf(members("this.n += docs.length;"), isolated, index)).toEqual([["RVN301", "^docs.length", "this.n"]]);
    expect(pathsOf(members("const added = docs.length; this.n += added;"), isolated, index)).toEqual([]);
  });
});

describe("a helper with two callers", () => {
  it("is reached from the handler that passes the wrong key", () => {
    const members = `${TOTALS} private run(id: string): void { this.totals.set(id, 1); }
      @On() put(m: { id: string }): void { this.run(m.id); }
      @On() copy(m: { id: string; to: string }): void { this.run(m.to); }`;
    const { errors } = checkFixture(serverFixture(members, '{ main: { by: "id", into: 2 } }'));
    const labels = errors.flatMap(({ related }) => related.map(({ message }) => message));
    expect(errors[0]?.scenario.join()).toContain("two messages to `copy`");
    expect(labels).not.toContain("`put` reaches that code from here");
  });
});
