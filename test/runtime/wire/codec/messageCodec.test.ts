import type { ValuePath } from "../../../../decorators/schema.ts";
import { bytesOf, encodedOf } from "../../../../runtime/wire/codec/block.ts";
import { Learner } from "../../../../runtime/wire/codec/learner.ts";
import { MessageCodec } from "../../../../runtime/wire/codec/messageCodec.ts";
import { decodePayload } from "../../../../runtime/wire/codec/payloadDecoder.ts";
import { encodeItems, encodePayload, hasEncodedUnusual, items } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { PayloadError, PayloadTooLarge } from "../../../../runtime/wire/codec/payloadError.ts";
import { limitedTo, UNRESTRICTED } from "../../../../runtime/wire/codec/payloadRules.ts";
import { HEADROOM, MAX_NESTING } from "../../../../runtime/wire/codec/plainData.ts";

/** Enough messages for code to be generated. */
const PLENTY = 1_200;

function trainedOn(payloads: readonly unknown[], codec = new MessageCodec()): MessageCodec {
  for (let i = 0; i < PLENTY; i++) codec.write(payloads[i % payloads.length], UNRESTRICTED);
  return codec;
}

const write = (codec: MessageCodec, payload: unknown, rules = UNRESTRICTED): Uint8Array =>
  bytesOf(codec.write(payload, rules));
const nest = (inner: unknown, levels: number): unknown => (levels === 0 ? inner : [nest(inner, levels - 1)]);

function isGeneratedFor(codec: MessageCodec, payload: unknown): boolean {
  codec.readUntrusted(encodedOf(encodePayload(payload)), 0);
  return codec.isProven;
}

describe.each<[string, readonly unknown[] | undefined]>([
  ["the general routine", undefined],
  ["code for fixed properties", [{ id: "a", run: [1] }]],
  ["code for optional properties", [{ id: "a" }, { run: [1], id: "a" }]],
  ["code for a dictionary", [{ id: "a", é: [1] }]],
])("%s", (_, samples) => {
  const create = (codec = new MessageCodec()): MessageCodec =>
    samples === undefined ? codec : trainedOn(samples, codec);

  it("names the path of a value that is not data", () => {
    const codec = create();
    expect(() => write(codec, { id: "a", run: [() => 1] })).toThrow(/payload\.run\[0\] is a function/);
    expect(() => write(codec, { id: "a", run: new Array(1) })).toThrow(/payload\.run\[0\] is a hole/);
  });

  it("sends an instance only if the rules admit its class", () => {
    class Job {
      id = "a";
      run = [1];
    }
    const codec = create();
    expect(write(codec, new Job())).toStrictEqual(encodePayload({ id: "a", run: [1] }));
    expect(() =>
      write(
        codec,
        new Job(),
        limitedTo(Infinity, () => false),
      ),
    ).toThrow("an instance of Job");
  });

  it("sends no inherited property", () => {
    const inherited = Object.assign(Object.create(null) as object, { run: [1] });
    const payload = Object.assign(Object.create(inherited) as object, { id: "a" });
    expect(write(create(), payload)).toStrictEqual(encodePayload({ id: "a" }));
  });

  it("calls a getter once, and stores none", () => {
    let calls = 0;
    const computed = {
      id: "a",
      get run() {
        return [++calls];
      },
    };
    const codec = create();
    expect([write(codec, computed), calls]).toStrictEqual([encodePayload({ id: "a", run: [1] }), 1]);
    expect(() => encodeItems(() => items.value(computed, codec))).toThrow("payload.run is an accessor");
  });

  it("rejects an accessor that re-enters the encoder", () => {
    const sends = {
      get id() {
        return encodePayload("b").length;
      },
      run: [1],
    };
    expect(() => write(create(), sends)).toThrow(/An accessor in a payload sends/);
    expect(encodePayload("still works")).toHaveLength(12);
  });

  it("enforces the limits of size and nesting", () => {
    const codec = create();
    expect(() => write(codec, { id: "a".repeat(20), run: [1] }, limitedTo(20))).toThrow(PayloadTooLarge);
    expect(() => write(codec, { id: "a", run: nest(1, MAX_NESTING) })).toThrow(PayloadError);
    const deep = codec.write({ id: "a", run: nest(1, MAX_NESTING - HEADROOM) }, UNRESTRICTED);
    expect(hasEncodedUnusual()).toBe(true);
    expect(() => codec.read(deep)).not.toThrow();
    expect(() => codec.readMessage(deep)).toThrow("nested more than");
  });

  it("freezes a payload only if the facts allow it, and the caller asks", () => {
    const encoded = encodedOf(encodePayload({ id: "a", run: [1] }));
    const results = [create().read(encoded), create().read(encoded, false), create(new MessageCodec([])).read(encoded)];
    const frozen = (results as { run: unknown }[]).map(
      (payload) => [payload, payload.run].filter(Object.isFrozen).length,
    );
    expect(frozen).toEqual([2, 0, 0]);
  });

  it("refuses a repeated property", () => {
    const repeated = Buffer.from(encodePayload({ id: "hidden", ix: "a" }));
    repeated.write("id", repeated.indexOf("ix"));
    expect(() => create().read(encodedOf(repeated))).toThrow("a record repeats a property");
  });

  it.each([[[NaN]], [Float32Array.of(NaN)], [Float64Array.of(NaN)]])("refuses %p in a compared column", (run) => {
    const compared: ValuePath[] = [["run"]];
    const codec = create(new MessageCodec([], compared));
    const { encoded } = codec.writeChecked({ id: "a", run }, UNRESTRICTED);
    expect(codec.isProven).toBe(false);
    expect(() => codec.readMessage(encoded)).toThrow("payload.run[0] is NaN");
    expect(() => codec.read(encoded)).not.toThrow();
  });
});

it.each([0, 1, 1_000])(
  "hands a client the values that it has sent beside %i others, whatever a getter answers later",
  (length) => {
    let calls = 0;
    const counted = (): object => ({
      get id() {
        return ++calls;
      },
    });
    const order = (): object => ({ user: counted(), items: length === 0 ? null : Array.from({ length }, counted) });
    const codec = new MessageCodec();
    while (!codec.isProven) codec.writeChecked(order(), UNRESTRICTED);
    const { encoded, payload } = codec.writeChecked(order(), UNRESTRICTED);
    expect(payload).toEqual(decodePayload(bytesOf(encoded)));
  },
);

describe("a broadcast", () => {
  const ballot = { ballot: { n: 0, leader: "a" }, slot: 1 };

  it("is encoded once", () => {
    const codec = trainedOn([ballot]);
    const [first, second] = [
      { ...ballot, slot: 2 },
      { ...ballot, slot: 2 },
    ].map((payload) => ({ ...codec.write(payload, UNRESTRICTED) }));
    expect([second?.block === first?.block, second?.start]).toEqual([true, first?.start]);
  });

  it("has the changes between two sends", () => {
    const codec = trainedOn([ballot]);
    const payload = { ballot: { n: 0, leader: "a" as unknown }, slot: 1 };
    const list = [1];
    const changes = [() => (payload.ballot.n = -0), () => (payload.ballot.leader = list), () => list.push(2)];
    for (const change of changes) {
      write(codec, payload);
      change();
      expect(write(codec, payload)).toStrictEqual(encodePayload(payload));
    }
  });

  it("meets the limit of each send", () => {
    const codec = trainedOn([ballot]);
    const other = { ...ballot, slot: 3 };
    expect(() => write(codec, ballot, limitedTo(4))).toThrow(PayloadTooLarge);
    expect(() => write(codec, other, limitedTo(4))).toThrow(PayloadTooLarge);
    encodePayload("overwrites the refused payload");
    expect(decodePayload(write(codec, other))).toEqual(other);
  });
});

it("refuses a cycle in a recursive layout", () => {
  const codec = trainedOn([{ next: { next: null } }]);
  const cycle: { next: unknown } = { next: null };
  cycle.next = cycle;
  expect(() => write(codec, cycle)).toThrow("cannot be cyclic");
  expect(write(codec, { next: nest(1, MAX_NESTING - 1) })).toHaveLength(MAX_NESTING + 6);
});

describe("learning", () => {
  it("generates nothing for a few messages, and code for the first large one", () => {
    const codec = new MessageCodec();
    for (let i = 0; i < 100; i++) expect(isGeneratedFor(codec, { id: i })).toBe(false);
    const large = { rows: Array.from({ length: 10_000 }, (_, id) => ({ id })) };
    expect([isGeneratedFor(codec, large), isGeneratedFor(codec, large)]).toEqual([false, true]);
  });

  it("follows a change of the payloads", () => {
    const codec = trainedOn([{ old: 1, id: "a" }]);
    const young = { id: 1, young: { text: "a".repeat(100) } };
    expect(isGeneratedFor(codec, young)).toBe(false);
    expect(isGeneratedFor(trainedOn([young], codec), young)).toBe(true);
  });

  it("recovers from payloads that have used up the layout", () => {
    const wide = (prefix: string, content: unknown): object =>
      Object.fromEntries(Array.from({ length: 16 }, (_, index) => [`${prefix}${String(index)}`, content]));
    const codec = new MessageCodec();
    for (let i = 0; i < 8; i++) codec.write(wide("a", wide("b", wide("c", i))), UNRESTRICTED);
    const usual = { id: "a".repeat(1_000) };
    expect(isGeneratedFor(trainedOn([usual], codec), usual)).toBe(true);
  });

  it("happens ever more rarely for payloads that no code fits", () => {
    const learner = new Learner();
    const encoded = encodedOf(encodePayload(new Set(["a".repeat(1_000)])));
    let rounds = 0;
    for (let i = 0; i < 20_000; i++) if (learner.count(encoded, encoded.end)) rounds++;
    expect(rounds).toBe(5);
  });

  it("applies to the items of a stored payload", () => {
    const codec = new MessageCodec();
    const rows = Array.from({ length: 3 * PLENTY }, (_, id) => ({ id, name: "row" }));
    const bytes = encodeItems(() => {
      items.array(rows.length);
      for (const row of rows) items.value(row, codec);
    });
    expect(Buffer.compare(bytes, encodePayload(rows))).toBe(0);
    expect(isGeneratedFor(codec, rows[0])).toBe(true);
  });
});

it("takes a record without a prototype only from a client of a hosted service on threads", () => {
  const [own, other] = [Object.assign(new MessageCodec(), { keepsPrototypes: true }), new MessageCodec()];
  const record = Object.create(null) as object;
  expect(Reflect.getPrototypeOf(own.readUntrusted(own.write(record, UNRESTRICTED), 0) as object)).toBeNull();
  expect(() => other.readUntrusted(own.write(record, UNRESTRICTED), 0)).toThrow("unknown tag");
  expect(Reflect.getPrototypeOf(other.read(other.write(record, UNRESTRICTED)) as object)).not.toBeNull();
});
