/** Compares `@Forget` with a plain object that tests every entry after every step. */
import fc from "fast-check";
import { Forget } from "../../../../../decorators/index.ts";
import { createMembrane } from "../../../../../runtime/kernel/host/createMembrane.ts";
import { EntryIndex } from "../../../../../runtime/kernel/state/forgetting/entryIndex.ts";

class Item {
  n = 0;
  next: Item | undefined = undefined;
  readonly list: Item[] = [];
  readonly parts = new Map<number, Item>();
}

class WithArrow extends Item {
  readonly read = (): number => this.n;
}

let tests = 0;

function isDone(root: Item): boolean {
  tests++;
  const all = new Set([root]);
  for (const one of all) for (const child of [one.next ?? one, ...one.list, ...one.parts.values()]) all.add(child);
  return [...all].reduce((sum, { n }) => sum + n, 0) % 3 === 2;
}

class Board {
  helper = new Item();
  readonly pool = [new Item(), new Item(), new Item(), new Item()];
  @Forget(isDone) jobs = new Map([[0, this.at(0)]]);

  at(index: number): Item {
    return this.pool[index] as Item;
  }
}

const STEPS: readonly ((board: Board, a: number, b: number) => unknown)[] = [
  (board, a) => board.at(a).n++,
  (board, a) => (board.at(a).next ?? board.at(a).list[0] ?? board.at(a)).n++,
  (board, a, b) => board.jobs.set(a, board.at(b)),
  (board, a, b) => board.jobs.set(a, Object.assign(new Item(), { next: board.at(b) })),
  (board, a) => board.jobs.delete(a),
  (board) => (board.jobs = new Map(board.jobs)),
  (board, a, b) => (board.pool[a] = b === 0 ? new WithArrow() : new Item()),
  (board, a, b) => (board.at(a).next = board.at(b)),
  (board, a, b) => board.at(a).list.push(board.at(b)),
  (board, a, b) => board.at(a).list.unshift(board.at(b)),
  (board, a) => board.at(a).list.shift(),
  (board, a, b) => [board.at(a).list.push(new Item(), board.at(b)), board.at(a).list.splice(0, b)],
  (board, a) => ([board.pool[a], board.helper] = [board.helper, new Item()]),
  (board, a, b) => board.at(a).parts.set(b, board.at(b)),
  (board, a, b) => board.at(a).parts.delete(b),
];

function host(): (act: (board: Board) => unknown, commits?: boolean) => readonly number[] {
  const membrane = createMembrane(new Board(), {});
  return (act, commits = true) => {
    membrane.begin();
    act(membrane.view as Board);
    membrane.conclude();
    if (commits) membrane.commit();
    else membrane.rollback();
    return [...(membrane.peek("jobs") as Board["jobs"]).keys()];
  };
}

it("finds every entry that a write finishes, through aliases, cycles and rollbacks", () => {
  const steps = fc.array(fc.tuple(fc.constantFrom(...STEPS), fc.nat(3), fc.nat(3)), { maxLength: 4 });
  fc.assert(
    fc.property(fc.array(fc.tuple(steps, fc.nat(5)), { maxLength: 80, size: "max" }), (history) => {
      const [activate, plain] = [host(), new Board()];
      for (const [some, luck] of history) {
        const act = (board: Board): void => some.forEach(([step, a, b]) => step(board, a, b));
        if (luck > 0) act(plain);
        for (const [key, job] of plain.jobs) if (isDone(job)) plain.jobs.delete(key);
        expect(activate(act, luck > 0)).toEqual([...plain.jobs.keys()]);
      }
    }),
    { numRuns: 500 },
  );
});

it("tests an entry once, however many paths lead to the written object", () => {
  const activate = host();
  activate((board) => {
    const clique = [board.at(0), ...Array.from({ length: 30 }, () => new Item())];
    for (const one of clique) one.list.push(...clique);
  });
  tests = 0;
  activate((board) => board.at(0).list.forEach((one) => (one.n += 3)));
  expect(tests).toBe(1);
});

it("does not test the entries that refer to a helper, until the helper is an entry", () => {
  const activate = host();
  activate((board) => (board.at(0).next = board.helper));
  tests = 0;
  expect([activate((board) => (board.helper.n = 1)), tests]).toEqual([[0], 0]);
  activate((board) => board.jobs.set(1, board.helper));
  expect(activate((board) => (board.helper.n = 2))).toEqual([]);
});

it("keeps an entry whose condition throws, and counts the failure", () => {
  const failures: unknown[] = [];
  const membrane = createMembrane(new Board(), {
    onConditionError: (error) => failures.push(error),
  });
  membrane.begin();
  (membrane.view as Board).jobs.set(1, {} as Item);
  membrane.conclude();
  expect([(membrane.peek("jobs") as Board["jobs"]).has(1), failures.length]).toEqual([true, 1]);
});

it("follows a helper once it has left its field", () => {
  const activate = host();
  activate((board) => (board.at(0).next = board.helper));
  activate((board) => (board.helper = new Item()));
  expect(activate((board) => Object.assign(board.at(0).next ?? {}, { n: 2 }))).toEqual([]);
});

it("follows a child that a rollback has restored", () => {
  const activate = host();
  activate((board) => (board.at(1).next = board.at(2)));
  activate((board) => board.jobs.set(1, Object.assign(board.at(1), { next: undefined })), false);
  activate((board) => board.jobs.set(1, board.at(1)));
  expect(activate((board) => (board.at(2).n = 2))).toEqual([0]);
});

it("examines no element of a queue that is only drained", () => {
  const activate = host();
  activate((board) => board.at(0).list.push(...Array.from({ length: 300 }, () => new Item())));
  activate(() => undefined);
  const learn = jest.spyOn(EntryIndex.prototype, "learn");
  activate((board) => Array.from({ length: 100 }, () => board.at(0).list.shift()));
  expect(learn.mock.calls.flat(2).map(({ key }) => key)).toEqual(["length"]);
  learn.mockRestore();
});
