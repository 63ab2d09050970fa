import { ContainerNumbers } from "../../../../../runtime/parts/durable/durability/containerNumbers.ts";
import { DurableReplay } from "../../../../../runtime/parts/durable/durability/durableReplay.ts";
import { DurableState } from "../../../../../runtime/parts/durable/durability/durableState.ts";
import { inspectedReplays } from "../../../../../runtime/parts/durable/durability/inspectedLogs.ts";
import { ANY_CLASS } from "../../../../../runtime/parts/durable/durability/storedClasses.ts";
import { FieldSlot } from "../../../../../runtime/state/changes.ts";

class Link {
  constructor(public next: unknown) {}
}
class Root extends Link {}

function stateOf(slot: FieldSlot, classes: readonly (typeof Link)[]): DurableState {
  const state = new DurableState([slot.name]);
  state.adopt(slot);
  state.learnClasses(classes);
  return state;
}

/** Restores a value as a start does, from a log that can be replayed only by the inspection. */
function restart(value: unknown, classes: readonly (typeof Link)[]): unknown {
  const log = [stateOf(new FieldSlot("value", value), []).encodeSnapshot()];
  inspectedReplays.set(log, new DurableReplay(log.splice(0), ANY_CLASS, false, new ContainerNumbers()));
  const slot = new FieldSlot("value", undefined);
  stateOf(slot, classes).restore(log);
  return slot.value;
}

it("restores the classes of instances in every kind of container, and in a cycle", () => {
  const root = new Root(undefined);
  const dictionary = Object.assign(Object.create(null) as object, { link: new Link(new Date(7)) });
  const others = [new Set([1]), new Uint8Array([2]), Object.freeze({ frozen: 3 }), { constructor: null }];
  root.next = new Map<string, unknown>([["all", [{ link: new Link(root) }, dictionary, others]]]);
  const restored = restart(root, [Link, Root]) as Root;
  const [[record, restoredDictionary, restoredOthers] = []] = (restored.next as Map<string, { link: Link }[]>).values();
  expect(Object.getPrototypeOf(restored)).toBe(Root.prototype);
  expect(record?.link).toBeInstanceOf(Link);
  expect(record?.link.next).toBe(restored);
  expect(restoredDictionary?.link).toStrictEqual(new Link(new Date(7)));
  expect(restoredOthers).toEqual(others);
});

it("restores a chain that is deeper than the stack", () => {
  let chain: unknown;
  for (let count = 0; count < 30_000; count++) chain = new Link(chain);
  let length = 0;
  for (let link = restart(chain, [Link]); link instanceof Link; link = link.next) length++;
  expect(length).toBe(30_000);
});

it("refuses an instance of a class that is no longer listed", () => {
  expect(() => restart([new Link(new Root(1))], [Link])).toThrow("has an instance of Root, and no durable field lists");
});
