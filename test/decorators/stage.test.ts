import { On, peers, Role, Stage, type Ref } from "riven";
import { testRole } from "riven/testing";

interface Entry {
  readonly tags: string[];
  readonly bytes?: Buffer;
  readonly seen?: Map<string, Date>;
}

class Store {
  readonly entries: Entry[] = [];

  @Stage() apply(entry: Entry): void {
    entry.tags.push("applied");
    this.entries.push(entry);
    if (entry.tags.includes("bad")) throw new RangeError("bad entry");
  }
}

describe("a stage of an object that a test has constructed", () => {
  it("runs at once, on a copy of its arguments", () => {
    const store = new Store();
    const entry = { tags: ["a"], bytes: Buffer.from("x"), seen: new Map([["a", new Date(5)]]) };
    store.apply(entry);
    entry.bytes.fill(0);
    entry.seen.get("a")?.setTime(6);
    expect(entry.tags).toEqual(["a"]);
    expect(store.entries).toEqual([
      { tags: ["a", "applied"], bytes: Buffer.from("x"), seen: new Map([["a", new Date(5)]]) },
    ]);
  });

  it("reports its exception, keeps its writes, and lets the caller go on", () => {
    const error = jest.spyOn(console, "error").mockImplementation(() => undefined);
    const store = new Store();
    store.apply({ tags: ["bad"] });
    expect(error.mock.calls).toEqual([["The stage apply has failed.", new RangeError("bad entry")]]);
    expect(store.entries).toHaveLength(1);
    error.mockRestore();
  });
});

it("wraps a method under experimentalDecorators too", () => {
  const descriptor: TypedPropertyDescriptor<(list: number[]) => void> = { value: (list) => void list.push(2) };
  Stage()({}, "apply", descriptor);
  const list = [1];
  descriptor.value?.call({}, list);
  expect(list).toEqual([1]);
});

it("sends from a stage under testRole", () => {
  @Role()
  class Echo {
    private readonly all = peers(() => Echo);

    @On() say(m: { text: string }, from: Ref<Echo>): void {
      this.answer(m.text, from.id);
    }

    @Stage() private answer(text: string, to: string): void {
      this.all.at(to).say({ text });
    }
  }
  const node = testRole(Echo, [], { peers: { Echo: ["a", "b"] } });
  node.role.say({ text: "hello" }, node.ref(Echo, "b"));
  expect(node.sent(Echo, "say")).toEqual([{ to: "b", payload: { text: "hello" } }]);
});
