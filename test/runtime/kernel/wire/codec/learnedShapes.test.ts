import fc from "fast-check";
import { decodeMessage, decodePayload, DecodingSite } from "../../../../../runtime/kernel/wire/codec/payloadDecoder.ts";
import { encodePayload, EncodingSite } from "../../../../../runtime/kernel/wire/codec/payloadEncoder.ts";
import { PayloadError } from "../../../../../runtime/kernel/wire/codec/payloadError.ts";
import { MAX_NESTING } from "../../../../../runtime/kernel/wire/codec/plainData.ts";

/** Enough repetitions to generate code at every depth. */
const PLENTY = 80;

const name = fc.constantFrom(
  "id",
  "client",
  "value",
  "operation",
  "żółć",
  "__proto__",
  "constructor",
  "0",
  "a-b",
  "",
  '"];',
  "\\",
  "${a}",
);
const value = fc.oneof(
  fc.string({ unit: "binary" }).filter((text) => !/\p{Surrogate}/u.test(text)),
  fc.string(),
  fc.double({ noNaN: true }),
  fc.integer(),
  fc.bigInt(),
  fc.constantFrom(null, undefined, true, -0),
  fc.uint8Array({ maxLength: 40 }),
);

/** Draws from few property names, so that learned shapes often match or nearly match other records. */
const record = fc.letrec<{ record: object; inside: unknown }>((tie) => ({
  record: fc.array(fc.tuple(name, tie("inside")), { maxLength: 4 }).map((entries) => {
    const made = {};
    for (const [key, content] of entries) {
      Object.defineProperty(made, key, { value: content, enumerable: true, configurable: true, writable: true });
    }
    return made;
  }),
  inside: fc.oneof(
    { maxDepth: 3 },
    value,
    tie("record"),
    fc.array(tie("record"), { maxLength: 3 }),
    fc.array(fc.tuple(fc.string(), tie("record")), { maxLength: 3 }).map((entries) => new Map(entries)),
  ),
})).record;

interface Sites {
  readonly writing: EncodingSite;
  readonly reading: DecodingSite;
}

function trainedOn(payload: unknown): Sites {
  const places = { writing: new EncodingSite(), reading: new DecodingSite() };
  const bytes = encodePayload(payload);
  for (let i = 0; i < PLENTY; i++) {
    encodePayload(payload, places.writing);
    decodePayload(bytes, places.reading);
  }
  return places;
}

/** Returns the error, or the result re-encoded as bytes for an exact comparison. */
function outcome(run: () => unknown): unknown {
  try {
    return encodePayload(run());
  } catch (error) {
    if (error instanceof PayloadError) return error.message;
    throw error;
  }
}

describe("shape learning", () => {
  it("changes neither encoded bytes nor decoded values, for any training data", () => {
    fc.assert(
      fc.property(record, fc.array(record, { maxLength: 4 }), (known, others) => {
        const { writing, reading } = trainedOn(known);
        for (const payload of [known, ...others, ...others.map((other) => ({ ...known, ...other }))]) {
          const bytes = encodePayload(payload);
          expect(encodePayload(payload, writing)).toStrictEqual(bytes);
          expect(encodePayload(decodePayload(bytes, reading))).toStrictEqual(bytes); // compares exactly
        }
      }),
      { numRuns: 60 },
    );
  });

  it.each([22, 23, 24, 25])(
    "writes and reads a record of %i properties, around the size of a one-byte head",
    (size) => {
      const wide = Object.fromEntries(Array.from({ length: size }, (_, index) => [`p${String(index)}`, index]));
      const { writing, reading } = trainedOn(wide);
      expect(decodePayload(encodePayload(wide, writing), reading)).toEqual(wide);
    },
  );

  it("preserves records forwarded from the last or an earlier payload", () => {
    fc.assert(
      fc.property(record, record, (first, second) => {
        const received = [first, second]
          .map((payload) => ({ payload, ...trainedOn({ payload }) }))
          .map(({ payload, reading }) => decodePayload(encodePayload({ payload }), reading));
        expect(encodePayload(received)).toStrictEqual(encodePayload([{ payload: first }, { payload: second }]));
      }),
      { numRuns: 60 },
    );
  });

  it("encodes the current content of a forwarded byte array, which cannot be frozen", () => {
    const known = { inner: { bytes: Uint8Array.of(1) } };
    const received = decodePayload(encodePayload(known), trainedOn(known).reading) as typeof known;
    received.inner.bytes[0] = 2;
    expect(encodePayload(received)).toStrictEqual(encodePayload({ inner: { bytes: Uint8Array.of(2) } }));
  });

  it("applies the nesting limit to forwarded records", () => {
    const known = { a: { b: { c: 1 } } };
    let nested = decodePayload(encodePayload(known), trainedOn(known).reading);
    for (let depth = 2; depth < MAX_NESTING; depth++) nested = [nested];
    expect(() => encodePayload(nested)).toThrow(PayloadError);
  });

  it("does not affect how corrupt bytes are handled", () => {
    const damage = fc.record({ at: fc.nat(), byte: fc.nat(255), length: fc.nat() });
    const known = {
      id: "ballot-1",
      value: { client: "client-1", list: [{ n: 1 }, { n: 0.5 }] },
      payload: new Uint8Array(9),
    };
    const { reading } = trainedOn(known);
    const whole = encodePayload(known);
    fc.assert(
      fc.property(fc.array(damage, { minLength: 1, maxLength: 3 }), (damages) => {
        let bytes = whole.slice();
        for (const { at, byte, length } of damages) {
          bytes[at % bytes.length] = byte;
          if (length % 3 === 0) bytes = bytes.slice(0, 1 + (length % bytes.length));
        }
        expect(outcome(() => decodeMessage(bytes, reading))).toStrictEqual(outcome(() => decodeMessage(bytes)));
      }),
      { numRuns: 1_000 },
    );
  });

  it("rejects the values that the generic encoder rejects", () => {
    const { writing } = trainedOn({ id: "a", run: 1 });
    expect(() => encodePayload({ id: "a", run: () => 1 }, writing)).toThrow(/payload\.run is a function/);
    expect(encodePayload({ id: "a", run: undefined }, writing)).toStrictEqual(
      encodePayload({ id: "a", run: undefined }),
    );
  });

  it("sends the result of a getter, before and after the shape is learned", () => {
    const computed = {
      id: "a",
      get run() {
        return 1;
      },
    };
    for (const site of [new EncodingSite(), trainedOn({ id: "a", run: 1 }).writing])
      expect(encodePayload(computed, site)).toStrictEqual(encodePayload({ id: "a", run: 1 }));
  });

  it("rejects an accessor that re-enters the encoder", () => {
    const sends = {
      get id() {
        return encodePayload("b").length;
      },
    };
    expect(() => encodePayload(sends, trainedOn({ id: 1 }).writing)).toThrow(/An accessor in a payload sends/);
    expect(encodePayload("still works")).toHaveLength(12);
  });

  it("yields frozen records", () => {
    const { reading } = trainedOn({ id: "a", inside: { n: 1 } });
    const received = decodePayload(encodePayload({ id: "b", inside: { n: 2 } }), reading) as { inside: { n: number } };
    expect([Object.isFrozen(received), Object.isFrozen(received.inside)]).toEqual([true, true]);
  });

  it("relearns a site whose shape changes", () => {
    const { writing, reading } = trainedOn({ old: 1, id: "a" });
    const before = reading.codeFor(2);
    for (let i = 0; i < 2_000; i++) {
      const payload = { id: i, young: { n: i } };
      const bytes = encodePayload(payload, writing);
      expect(decodePayload(bytes, reading)).toStrictEqual(payload);
    }
    expect(reading.codeFor(2)).toBeDefined();
    expect(reading.codeFor(2)).not.toBe(before);
    expect(writing.codeFor(2)?.({ id: 1, young: 2 }, ["id", "young"], 0)).toBe(true);
  });
});

describe("the input of a client, which is decoded before it is validated,", () => {
  const wide = (size: number, content: unknown): object =>
    Object.fromEntries(Array.from({ length: size }, (_, index) => [`p${String(index)}`, content]));

  it("cannot repeat a property, whether or not its shape was learned", () => {
    const repeated = Buffer.from(encodePayload({ a: "hidden", b: 1 }));
    repeated.write("a", repeated.indexOf("b"));
    for (const site of [undefined, trainedOn({ a: "", b: 1 }).reading])
      expect(() => decodeMessage(repeated, site)).toThrow("a record repeats a property");
  });

  it.each([Float32Array, Float64Array])("cannot hide NaN in a %p", (Floats) => {
    const comparing = Object.assign(new DecodingSite(), { compared: [["a"]] });
    expect(() => decodeMessage(encodePayload({ a: Floats.of(0, NaN) }), comparing)).toThrow("payload.a[1] is NaN");
    expect(() => decodePayload(encodePayload({ a: Floats.of(0, NaN) }))).not.toThrow();
  });

  it("leaves no long name in a site", () => {
    // A site keeps one shape of each size, so a shape that it had kept would restart the count of the other.
    const site = new DecodingSite();
    for (let i = 0; i < PLENTY; i++)
      for (const name of ["short", "long".repeat(6)]) decodePayload(encodePayload({ [name]: 1 }), site);
    expect(site.codeFor(1)).toBeDefined();
  });

  it("cannot use up the generated code of other message types", () => {
    trainedOn(wide(17, wide(17, wide(17, { a: 1 }))));
    const { reading, writing } = trainedOn({ a: 1 });
    expect([typeof reading.codeFor(1), typeof writing.codeFor(1)]).toEqual(["function", "function"]);
  });
});

describe("a payload that is sent on whole", () => {
  const work = { id: "t1", work: { "participant-1": Uint8Array.of(1, 2, 3) } };
  const receive = <T>(payload: T): T => decodeMessage(encodePayload(payload), new DecodingSite()) as T;

  it("is copied, with the heads that it arrived with", () => {
    const longHead = Uint8Array.of(0xa1, 0x61, 0x61, 0x58, 0x01, 0x07); // { a: bytes }, whose length takes a byte of its own
    const m = decodeMessage(longHead, new DecodingSite());
    expect(encodePayload({ m })).toStrictEqual(Uint8Array.of(0xa1, 0x61, 0x6d, ...longHead));
  });

  it("has the handler's changes to its byte arrays", () => {
    const m = receive(work);
    m.work["participant-1"][2] = 9;
    expect(decodePayload(encodePayload({ m }))).toEqual({
      m: { ...work, work: { "participant-1": Uint8Array.of(1, 2, 9) } },
    });
    const typed = receive({ counts: Uint16Array.of(1) });
    typed.counts[0] = 2;
    expect(decodePayload(encodePayload(typed))).toEqual({ counts: Uint16Array.of(2) });
  });

  it("keeps its undefined properties", () => {
    expect(Object.keys(decodePayload(encodePayload(receive({ a: undefined, b: 1 }))) as object)).toEqual(["a", "b"]);
  });

  it("has the handler's changes if it is writable, also once its shape has been learned", () => {
    const site = Object.assign(new DecodingSite(), { isWritable: true });
    for (let n = 1; n < 64; n++) {
      const m = decodeMessage(encodePayload({ rows: [{ n: 0 }, { n: 0 }] }), site) as { rows: { n: number }[] };
      for (const row of m.rows) row.n = n;
      expect(decodePayload(encodePayload(m))).toEqual({ rows: [{ n }, { n }] });
    }
  });

  it("still counts towards the nesting limit", () => {
    const nest = (inner: unknown, levels: number): unknown => (levels === 0 ? inner : [nest(inner, levels - 1)]);
    const m = receive(nest(0, 100));
    expect(() => encodePayload(nest(m, MAX_NESTING - 99))).toThrow(PayloadError);
  });
});
