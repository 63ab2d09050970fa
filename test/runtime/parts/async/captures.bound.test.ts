import { fault } from "../../../support/fault.ts";
import { Stage, type Actor, type Entry } from "./stage.ts";

type Start = (node: Actor, entry: Entry) => unknown;

const raise = (entry: Entry | undefined): unknown => entry && entry.n++;

function stageWith(start: Start, extra?: unknown): Stage {
  const stage = new Stage();
  stage.act((node) => {
    const entry = { n: 0, extra };
    node.stored.set("a", entry);
    start(node, entry);
  });
  return stage;
}

const recovered = (stage: Stage): unknown => stage.restart().read(({ stored }) => stored.get("a")?.n);

it.each<readonly [string, Start]>([
  ["the role", (node) => setTimeout(() => raise(node.stored.get("a")))],
  ["a view", ({ stored }) => setTimeout(() => raise(stored.get("a")))],
  ["a column", (node, _, m = Object.freeze({ id: "a", list: [] })) => setInterval(() => raise(node.stored.get(m.id)))],
  [
    "its own handle",
    (node) => {
      const timer: NodeJS.Timeout = setTimeout(() => timer.hasRef() && raise(node.stored.get("a")));
    },
  ],
])("compares no entry for a timer that captures only %s", (_, start) => {
  let reads = 0;
  const stage = stageWith(start, [[new Proxy({}, { ownKeys: () => (reads++, []) })]]);
  reads = 0;
  stage.act(({ stored }) => raise(stored.get("a")));
  stage.ring();
  expect([reads, recovered(stage)]).toEqual([0, 2]);
});

it.each<readonly [string, Start]>([
  ["a variable", (_, entry) => setTimeout(() => entry.n++)],
  ["an argument", (_, entry) => setTimeout((one) => one.n++, 1, entry)],
  ["a default", (_, entry) => setTimeout((one = entry) => one.n++, 1, undefined as Entry | undefined)],
  ["a frozen record", (_, entry, box = Object.freeze({ entry })) => setTimeout(() => box.entry.n++)],
  [
    "a promise",
    (_, entry, later = Promise.resolve(() => entry.n++)) => setTimeout(() => void later.then((change) => change())),
  ],
  [
    "a stored promise",
    (node, entry) => {
      node.promise = Promise.resolve(() => entry.n++);
      setTimeout(() => void node.promise?.then((change) => (change as () => void)()));
    },
  ],
  ["a local function", (_, entry, change = () => entry.n++) => setTimeout(() => change())],
  [
    "`this`",
    (_, entry) =>
      function (this: Entry) {
        setTimeout(() => this.n++);
      }.call(entry),
  ],
  [
    "a stored function",
    ({ waiting }, entry) => {
      waiting.set("a", { resolve: () => entry.n++ });
      setTimeout(() => waiting.get("a")?.resolve(0));
    },
  ],
  [
    "a variable that is assigned later",
    (_, entry) => {
      let late: Entry | undefined;
      setTimeout(() => (late = entry));
      setTimeout(() => raise(late));
    },
  ],
])("logs the write of a timer that reaches an entry through %s", (_, start) => {
  const stage = stageWith(start);
  while (stage.clock.pending.length > 0) stage.ring();
  expect(recovered(stage)).toBe(1);
});

it("refreshes and clears a timer that holds nothing, also under rollback", () => {
  const stage = stageWith((node) => (node.timer = setTimeout(() => raise(node.stored.get("a")))));
  stage.ring();
  stage.act(({ timer }) => void timer?.refresh());
  stage.act(({ timer }) => {
    clearTimeout(timer);
    fault();
  });
  stage.ring();
  stage.act(({ timer }) => clearTimeout(timer?.refresh()));
  expect([stage.clock.pending, recovered(stage)]).toEqual([[], 2]);
});
