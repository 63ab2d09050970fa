/** A timer that is refreshed after it has fired knows an entry without a view, and other continuations may know its view. */
import * as fc from "fast-check";
import { fault } from "../../../support/fault.ts";
import { Stage, type Actor, type Entry } from "./stage.ts";

const step = fc.oneof(
  fc.record({ kind: fc.constantFrom("refresh", "change", "fail", "wait", "wake", "sleep") }),
  fc.record({ kind: fc.constant("ring"), at: fc.nat(3), wakes: fc.boolean(), waits: fc.boolean() }),
);

it.each([true, false])("keeps the identity and the changes of an entry (volatile: %s)", async (isVolatile) => {
  const property = fc.property(fc.array(step, { maxLength: 25, size: "max" }), (steps) => {
    const stage = new Stage({ isVolatile });
    const find = (node: Actor): Entry => node.stored.get("a") as Entry;
    const waiting: (() => void)[] = [];
    const expected: number[] = [];
    let [strangers, wakes, waits] = [0, false, false];
    const change = (node: Actor, entry: Entry): void => {
      if (find(node) !== entry) strangers++;
      expected.push(entry.n);
      entry.list?.push(entry.n++);
    };
    const wait = async (node: Actor, entry: Entry): Promise<void> => {
      await new Promise<void>((resolve) => waiting.push(resolve));
      change(node, entry);
    };
    stage.act((node) => {
      const entry = { n: 0, list: [] };
      node.stored.set("a", entry);
      node.timer = setTimeout(() => {
        change(node, entry);
        if (wakes) waiting.shift()?.();
        if (waits) void wait(node, entry);
      });
    });
    for (const one of steps) {
      if (one.kind === "ring") {
        ({ wakes, waits } = one);
        const { length } = stage.clock.pending;
        if (length > 0) stage.ring(one.at % length);
        continue;
      }
      stage.act((node) => {
        if (one.kind === "refresh") return void node.timer?.refresh();
        const entry = find(node);
        if (one.kind === "wait") return wait(node, entry);
        if (one.kind === "sleep") return void setTimeout(() => change(node, entry));
        if (one.kind === "fail") {
          entry.list?.push(entry.n++);
          fault();
        }
        change(node, entry);
        return one.kind === "wake" ? waiting.shift()?.() : undefined;
      });
    }
    const entry = { n: expected.length, list: [...expected.keys()] };
    expect([strangers, stage.stops, stage.read(find)]).toEqual([0, [], entry]);
    if (!isVolatile) expect(stage.restart().read(find)).toEqual(entry);
  });
  await fc.assert(property, { numRuns: 300 });
});
