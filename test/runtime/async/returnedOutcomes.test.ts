import { AssertionError } from "node:assert";
import { flattenOutcome, restoreOutcome, type Returned } from "../../../runtime/async/returnedOutcomes.ts";
import { OutcomeUnknown } from "../../../runtime/kernel/system/replies.ts";
import { MessageShapes } from "../../../runtime/kernel/wire/codec/messageShapes.ts";
import { decodePayload } from "../../../runtime/kernel/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../runtime/kernel/wire/codec/payloadEncoder.ts";

class Preempted extends Error {
  readonly ballot = 7;
}

function returned<T>(value: T, classes = new Map<string, object>([["Preempted", Preempted.prototype]])): T {
  const bytes = encodePayload(flattenOutcome({ value }, classes));
  const outcome = restoreOutcome(decodePayload(bytes, new MessageShapes([]).reading) as Returned, classes);
  return (outcome as { value: T }).value;
}

describe("the outcome of a wait", () => {
  it("keeps the classes and the properties of nested errors", () => {
    const { reason } = returned({
      reason: new AggregateError([new Preempted("no"), new OutcomeUnknown("late")], "few"),
    });
    expect(reason).toBeInstanceOf(AggregateError);
    expect([reason.message, Object.keys(reason)]).toEqual(["few", []]);
    expect(reason.errors).toEqual([expect.any(Preempted), expect.any(OutcomeUnknown)]);
    expect(reason.errors[0]).toMatchObject({ message: "no", ballot: 7 });
  });

  it.each([
    ["a short buffer", () => Buffer.alloc(2).readUInt32BE(0)],
    ["bad Base64", () => atob("a")],
  ])("keeps the error that Node throws for %s", async (_, fail) => {
    const thrown = (await new Promise(fail).catch((error: unknown) => error)) as NodeJS.ErrnoException;
    const copy = returned(thrown, new Map([[thrown.name, thrown.constructor.prototype as object]]));
    expect([copy.constructor, copy.code, String(copy)]).toEqual([thrown.constructor, thrown.code, String(thrown)]);
  });

  it("keeps a failed assertion", () => {
    expect(returned(new AssertionError({ message: "no" }))).toBeInstanceOf(AssertionError);
  });

  it("keeps its aliases", () => {
    const best = { voters: new Set(["a"]) };
    const copy = returned({ best, all: new Map([[1, best]]) });
    expect(copy.best).toEqual(best);
    expect(copy.all.get(1)).toBe(copy.best);
  });

  it("is refused rather than changed if it has an error of an unknown class", () => {
    expect(() => returned(new Preempted("no"), new Map())).toThrow("cannot return");
  });
});
