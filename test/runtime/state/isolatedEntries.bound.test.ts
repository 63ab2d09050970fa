/** The entries of an isolated field, in an instance whose other state is tracked. */
import MiniSearch from "minisearch";
import { Role } from "../../../decorators/index.ts";
import type { CellPath } from "../../../tools/simulator/observe/stateObserver.ts";
import { Actor as Base, Stage, type Entry } from "../parts/async/stage.ts";

/** Knows its instances by identity, and has a function that captures `this`. */
class Counter {
  static readonly counts = new WeakMap<Counter, number>();
  readonly read = (): number | undefined => Counter.counts.get(this);

  constructor() {
    Counter.counts.set(this, 0);
  }

  add(): void {
    Counter.counts.set(this, (Counter.counts.get(this) ?? NaN) + 1);
  }
}

@Role()
class Actor extends Base {
  objects = new Map<string, { counter: Counter }>();
  readonly parts = new Map<string, { part: object }>();
}

/** Runs handlers on an actor whose field `objects` is isolated, and lists the cells that each has written. */
function createStage(isSlow?: true) {
  const writes: string[] = [];
  const onWrite = ({ field, keys }: CellPath, aspect: string): unknown =>
    aspect === "value" && !field.startsWith("#") && writes.push([field, ...keys].join("."));
  const observer = { onRead: () => undefined, onWrite };
  const stage = new Stage({ role: Actor, isolated: ["objects"], observer, ...(isSlow && { isSlow }) });
  const act = (run: (node: Actor, say: (value: unknown) => void) => unknown): readonly string[] => {
    stage.act((node, say) => run(node as Actor, say));
    return writes.splice(0);
  };
  act(({ objects }) => objects.set("a", { counter: new Counter() }).set("b", { counter: new Counter() }));
  return { stage, act, writes };
}

const UNSTORABLE: Entry = { n: 0, extra: new WeakMap() };

it("gives handlers each entry itself, and leaves it as it is", () => {
  const { stage, act } = createStage();
  const [first, second] = [{ counter: new Counter() }, { counter: new Counter() }];
  act(({ objects }) => objects.set("a", first));
  act(({ objects }, say) => say(objects.get("a") === first));
  act((node) => (node.objects = new Map([["a", second]])));
  act(({ objects }) => objects.forEach(({ counter }) => counter.add()));
  act(({ objects }, say) => say(objects.get("a")?.counter.read()));
  expect([stage.said, stage.failures]).toEqual([[true, 1], []]);
  for (const { counter } of [first, second]) expect(Reflect.ownKeys(counter)).toEqual(["read"]);
});

it("reports each use of an entry as a write, and nothing inside it", () => {
  const { act } = createStage();
  expect(act(({ objects }) => objects.get("a")?.counter.read())).toEqual(["objects.a"]);
  expect(act(({ objects }) => [...objects.values()])).toEqual(["objects.a", "objects.b"]);
  expect(act(({ objects }) => [objects.has("a"), objects.get("c"), ...objects.keys()])).toEqual([]);
});

it("reports a write when a timer runs that may hold an entry", () => {
  const { stage, act, writes } = createStage();
  act(({ objects }) => {
    const entry = objects.get("b");
    setTimeout(() => entry?.counter.add(), 1);
  });
  stage.ring();
  expect(writes).toEqual(["objects.b"]);
});

it("leaves an object of a package alone in another volatile field", () => {
  const { stage, act } = createStage();
  const part = new MiniSearch({ fields: ["text"] });
  act(({ parts }) => parts.set("a", { part }));
  expect(act(({ parts }, say) => say(parts.get("a")?.part === part))).toEqual(["parts.a.part"]);
  expect(stage.said).toEqual([true]);
});

it("holds back what an entry reveals of a durable write until that is synced", () => {
  const { stage, act } = createStage(true);
  stage.sync();
  act(({ stored, objects }) => {
    stored.set("a", { n: 1 });
    objects.get("a")?.counter.add();
  });
  act(({ objects }, say) => say(objects.get("a")?.counter.read()));
  expect(stage.said).toEqual([]);
  stage.sync();
  expect(stage.said).toEqual([1]);
});

it("stops the instance after a fault only if the activation has used an entry", () => {
  const { stage, act } = createStage();
  act(({ stored, objects }) => objects.has("a") && stored.set("a", UNSTORABLE));
  expect([stage.failures, stage.stops]).toMatchObject([[{ isRolledBack: true }], []]);
  act(({ stored, objects }) => objects.get("a") && stored.set("a", UNSTORABLE));
  expect(stage.stops.map(String)).toEqual([expect.stringContaining("neither committed nor rolled back")]);
});
