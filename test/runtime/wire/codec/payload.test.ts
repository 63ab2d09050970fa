import { decode as decodeCbor } from "cbor-x";
import * as fc from "fast-check";
import type { ValuePath } from "../../../../decorators/schema.ts";
import { encodedOf } from "../../../../runtime/wire/codec/block.ts";
import { MessageCodec } from "../../../../runtime/wire/codec/messageCodec.ts";
import { decodePayload } from "../../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { PayloadError } from "../../../../runtime/wire/codec/payloadError.ts";

const text = fc.oneof(
  fc.string({ unit: "binary" }),
  fc.string({ unit: fc.constantFrom("a", "é", "\ud7ff", "\ud800", "\udbff", "\udc00", "\udfff", "\ufeff", "\ufffd") }),
);
const scalar = fc.oneof(
  text,
  fc.double(),
  fc.integer(),
  fc.maxSafeInteger(),
  fc.bigInt(),
  fc.boolean(),
  fc.constant(null),
  fc.constant(undefined),
  fc.constant(-0),
);
const propertyName = fc.oneof(text, fc.constantFrom("__proto__", "constructor", "id", "0", ""));

/** Plain data of every kind that the language allows. */
const plainData = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    scalar,
    fc.uint8Array({ maxLength: 100 }),
    fc.array(tie("value"), { maxLength: 8 }),
    fc.array(fc.tuple(propertyName, tie("value")), { maxLength: 8 }).map(recordOf),
    fc.array(fc.tuple(scalar, tie("value")), { maxLength: 5 }).map((entries) => new Map(entries)),
    fc.array(scalar, { maxLength: 5 }).map((members) => new Set(members)),
  ),
})).value;

function recordOf(entries: readonly (readonly [string, unknown])[]): object {
  const record = {};
  for (const [name, value] of entries) {
    Object.defineProperty(record, name, { value, enumerable: true, configurable: true, writable: true });
  }
  return record;
}

/** Returns the expected result of a round trip, which drops undefined properties. */
function canonical(value: unknown): unknown {
  if (value instanceof Uint8Array) return { bytes: [...value] };
  if (Array.isArray(value)) return value.map((element: unknown) => canonical(element));
  if (value instanceof Map)
    return { map: Array.from<[unknown, unknown], unknown>(value, ([key, element]) => [key, canonical(element)]) };
  if (value instanceof Set) return { set: [...value] };
  if (typeof value === "object" && value !== null) {
    return Object.entries(value)
      .filter(([, property]) => property !== undefined)
      .map(([name, property]) => [name, canonical(property)]);
  }
  return value;
}

it("keeps undefined properties", () => {
  const payload = { a: undefined, b: [{ c: undefined }] };
  expect(decodePayload(encodePayload(payload))).toStrictEqual(payload);
});

it.each([
  [0n, "c240"],
  [-1n, "c340"],
  [255n, "c241ff"],
  [256n, "c2420100"],
  [0x01_0203n, "c243010203"],
  [2n ** 32n - 1n, "c244ffffffff"],
  [-(2n ** 32n), "c344ffffffff"],
  [2n ** 32n, "c2450100000000"],
])("writes the bigint %s without leading zeros", (value, hex) => {
  expect(Buffer.from(encodePayload(value)).toString("hex")).toBe(hex);
  expect(decodePayload(Buffer.from(hex, "hex"))).toBe(value);
});

function roundTrip(value: unknown): unknown {
  return decodePayload(encodePayload(value));
}

describe("payloads", () => {
  it("round-trip", async () => {
    await fc.assert(
      fc.property(plainData, (value) => {
        expect(canonical(roundTrip(value))).toStrictEqual(canonical(value));
      }),
      { numRuns: 500 },
    );
  });

  it("are not overwritten by later payloads", async () => {
    await fc.assert(
      fc.property(fc.array(plainData, { maxLength: 20 }), (values) => {
        const encoded = values.map((value) => encodePayload(value));
        expect(encoded.map((bytes) => canonical(decodePayload(bytes)))).toStrictEqual(values.map(canonical));
      }),
    );
  });

  it("may be larger than any buffer", () => {
    const large = {
      text: "ż".repeat(100_000),
      bytes: new Uint8Array(200_000).fill(7),
      list: Array.from({ length: 50_000 }, (_, i) => i),
    };
    expect(canonical(roundTrip(large))).toStrictEqual(canonical(large));
  });

  it("can cross a buffer boundary at any offset", () => {
    const value = { id: "ballot", żółć: "gęś", list: ["a", "ą", 1n, 0.5], bytes: new Uint8Array(5) };
    const expected = encodePayload(value);
    let different = 0;
    for (let i = 0; i < 50_000; i++) {
      encodePayload("x".repeat((i * i) % 61)); // shifts the buffer boundary each time
      if (Buffer.compare(encodePayload(value), expected) !== 0) different++;
    }
    expect(different).toBe(0);
    expect(canonical(decodePayload(expected))).toStrictEqual(canonical(value));
  });

  it.each(
    [
      ...[
        Int8Array,
        Uint8ClampedArray,
        Int16Array,
        Uint16Array,
        Int32Array,
        Uint32Array,
        Float32Array,
        Float64Array,
      ].map((TypedArray) => new TypedArray([7, -1, 0.1, 300]).subarray(1)),
      ...[BigInt64Array, BigUint64Array].map((TypedArray) => new TypedArray([7n, -1n, 2n ** 62n]).subarray(1)),
    ].map((array) => [array.constructor.name, array] as const),
  )("may hold a view of a %s", (_, array) => {
    const bytes = encodePayload(["unaligned", array]);
    expect(decodePayload(bytes)).toStrictEqual(["unaligned", array.slice()]);
    expect([...(decodeCbor(bytes) as [string, Iterable<unknown>])[1]]).toEqual([...array]);
  });

  it("have one encoding of NaN", () => {
    const negative = new DataView(Uint8Array.of(0xff, 0xf8, 0, 0, 0, 0, 0, 1).buffer).getFloat64(0);
    expect(Buffer.from(encodePayload(negative)).toString("hex")).toBe("fb7ff8000000000000");
  });

  it("are standard CBOR", () => {
    const message = {
      id: "ballot-1",
      count: 3,
      negative: -70_000,
      big: 2n ** 70n,
      ratio: 0.5,
      list: [1, [true, null]],
      map: new Map([["a", 1]]),
    };
    expect(decodeCbor(encodePayload(message))).toEqual(message);
  });

  it("share no memory with the sent value, and can be forwarded", () => {
    const bytes = new Uint8Array([1, 2]);
    const sent = { list: [1], bytes, map: new Map([["k", { n: 1 }]]), set: new Set(["x"]) };
    const encoded = encodePayload(sent);
    sent.list.push(2);
    bytes[0] = 9;
    const received = decodePayload(encoded);
    expect(canonical(received)).toStrictEqual(
      canonical({ list: [1], bytes: new Uint8Array([1, 2]), map: new Map([["k", { n: 1 }]]), set: new Set(["x"]) }),
    );
    expect(canonical(roundTrip(received))).toStrictEqual(canonical(received));
  });

  it("arrive deeply frozen", () => {
    const received = roundTrip({ list: [{ n: 1 }], map: new Map([["k", [1]]]), set: new Set(["x"]) }) as {
      readonly list: { n: number }[];
      readonly map: Map<string, number[]>;
      readonly set: Set<string>;
    };
    expect(() => received.list.push({ n: 2 })).toThrow(TypeError);
    expect(() => Object.assign(received.list[0] ?? {}, { n: 2 })).toThrow(TypeError);
    expect(() => received.map.set("k", [])).toThrow(/must not be changed/);
    expect(() => received.map.get("k")?.push(2)).toThrow(TypeError);
    expect(() => received.set.add("y")).toThrow(/must not be changed/);
    expect(() => {
      received.set.clear();
    }).toThrow(/must not be changed/);
    expect(received.set instanceof Set && received.map instanceof Map).toBe(true);
  });
});

class Vote {
  readonly id = "v";

  print(): string {
    return this.id;
  }
}
class NamedMap extends Map<string, string> {}
class NamedList extends Array<number> {}

function nested(depth: number): unknown {
  let value: unknown = 0;
  for (let i = 0; i < depth; i++) value = [value];
  return value;
}

function cyclic(): unknown {
  const order: { items: unknown[] } = { items: [] };
  order.items.push({ order });
  return order;
}

describe("a value that is not plain data", () => {
  const refused: readonly (readonly [string, unknown, RegExp])[] = [
    ["a function", { a: { run: () => 1 } }, /payload\.a\.run is a function/],
    ["a symbol", [Symbol("s")], /payload\[0\] is a symbol/],
    [
      "a symbol as a property name",
      { a: Object.assign({}, { [Symbol("s")]: 1 }), b: Symbol("x") },
      /property named by a symbol/,
    ],
    ["a class instance", { vote: new Vote() }, /payload\.vote is an instance of Vote.*Convert it/],
    ["an object without fields", { at: new URL("http://localhost/") }, /payload\.at is an instance of URL.*Convert it/],
    ["an Error", { error: new TypeError("x") }, /payload\.error is an Error/],
    ["a subclass of Map", new NamedMap(), /payload is an instance of NamedMap/],
    ["a subclass of Array", [new NamedList()], /payload\[0\] is an instance of NamedList/],
    [
      "a DataView",
      { "odd name": new DataView(new ArrayBuffer(2)) },
      /payload\["odd name"\] is an instance of DataView/,
    ],
    ["a subclass of a typed array", [new (class Samples extends Float32Array {})(1)], /is an instance of Samples/],
    [
      "a function that a getter returns",
      {
        get now() {
          return Date.now;
        },
      },
      /payload\.now is a function/,
    ],
    ["an object as a key", { m: new Map([[{ a: 1 }, 1]]) }, /a key of payload\.m is an object/],
    ["an object as a member", new Set([[1]]), /a member of payload is an object/],
    ["a fault inside a Map", new Map([["k", { f: Math.abs }]]), /payload\.get\("k"\)\.f is a function/],
    ["a cycle", cyclic(), /payload\.items\[0\]\.order leads back/],
    ["endless nesting", nested(300), /nested more than 216 deep/],
    ["a reference to a node", { to: bound() }, /payload\.to is a reference.*Send its id: payload\.to: ref\.id/],
  ];

  it.each(refused)("is rejected with its path: %s", (_, value, message) => {
    expect(() => encodePayload(value)).toThrow(PayloadError);
    expect(() => encodePayload(value)).toThrow(message);
  });

  it("does not corrupt the next payload", () => {
    const before = encodePayload({ id: "before" });
    expect(() => encodePayload({ id: "x", run: () => 1 })).toThrow(PayloadError);
    expect([decodePayload(before), roundTrip({ id: "after" })]).toEqual([{ id: "before" }, { id: "after" }]);
  });

  it("is distinguished from literals of another realm or without a prototype", () => {
    const bare = Object.assign(Object.create(null) as object, { a: 1 });
    expect(roundTrip([bare])).toEqual([{ a: 1 }]);
  });
});

function bound(): object {
  class Reference {
    readonly id = "n";
    get [Symbol.for("riven.bound")](): true {
      return true;
    }
  }
  return new Reference();
}

describe("malformed bytes", () => {
  it.each([
    ["nothing", []],
    ["two payloads", [0x01, 0x01]],
    ["truncated text", [0x63, 0x61]],
    ["a list longer than the bytes", [0x9a, 0xff, 0xff, 0xff, 0xff]],
    ["an indefinite length", [0x9f, 0xff]],
    ["an unknown tag", [0xc4, 0x00]],
    ["a date that is no number", [0xc1, 0xc1, 0x00]],
    ["a half float", [0xf9, 0x00, 0x00]],
    ["a property name that is not text", [0xa1, 0x01, 0x01]],
    ["an object as a key", [0xd9, 0x01, 0x03, 0xa1, 0x80, 0x01]],
    ["text that is not UTF-8", [0x61, 0xff]],
    ["well-formed text tagged as WTF-8", [0xd9, 0x01, 0x11, 0x41, 0x61]],
    ["a surrogate pair written as two lone surrogates", [0xd9, 0x01, 0x11, 0x46, 0xed, 0xa0, 0x80, 0xed, 0xb0, 0x80]],
    ["a typed array that ends inside an element", [0xd8, 0x55, 0x43, 0, 0, 0]],
    ["an integer beyond 2^53", [0x1b, 0xff, 0, 0, 0, 0, 0, 0, 0]],
    ["a set tag on a non-array", [0xd9, 0x01, 0x02, 0x01]],
    ["deep nesting", new Array<number>(300).fill(0x81)],
  ])("are rejected: %s", (_, bytes) => {
    expect(() => decodePayload(Uint8Array.from(bytes))).toThrow(PayloadError);
  });

  it("either decode or throw a PayloadError", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        try {
          decodePayload(bytes);
        } catch (error) {
          expect(error).toBeInstanceOf(PayloadError);
        }
      }),
      { numRuns: 2000 },
    );
  });
});

describe("a long text", () => {
  it.each(["a", "é", "ż", "\ufeff", "\ufffd", "😀", "\ud83d"])(
    "of %j arrives, at each length of a faster path",
    (unit) => {
      for (const length of [32, 33, 48, 49, 1_023, 2_047, 2_048, 70_000]) {
        const text = `${unit}${"a".repeat(length - 2)}${unit}`;
        expect(decodePayload(encodePayload(text)) === text).toBe(true);
      }
    },
  );

  it.each([[0xff], [0xc0, 0x80], [0xed, 0xa0, 0x80], [0xe2, 0x82]])(
    "is refused if it ends with the bytes %j…",
    (...end) => {
      for (const length of [40, 4_000]) {
        const bytes = encodePayload("a".repeat(length)).slice();
        bytes.set(end, bytes.length - end.length);
        expect(() => decodePayload(bytes)).toThrow("text is not UTF-8");
      }
    },
  );
});

describe("messages", () => {
  const decodeMessage = (bytes: Uint8Array, ...compared: ValuePath[]): unknown =>
    new MessageCodec(["frozen"], compared).readMessage(encodedOf(bytes));
  const SCORES: ValuePath = ["rows", { each: "value" }, "score"];

  it.each<[unknown, ValuePath, string]>([
    [{ amount: Number.NaN }, ["amount"], "payload.amount is NaN"],
    [[1, [Number.NaN]], [], "payload[1][0] is NaN"],
    [new Map([["a", Number.NaN]]), [], 'payload.get("a") is NaN'],
    [new Set([Number.NaN]), [{ each: "key" }], "payload has the key NaN"],
    [{ rows: [{ score: 1 }, { score: Number.NaN }] }, SCORES, "payload.rows[1].score is NaN"],
    [{ due: new Date(Number.NaN) }, ["due"], "payload.due is an invalid Date"],
  ])("cannot contain NaN where a proof compares it: %j", (value, path, reason) => {
    const bytes = encodePayload(value);
    expect(() => decodeMessage(bytes)).not.toThrow();
    expect(() => decodeMessage(bytes, path)).toThrow(reason);
  });

  it("may contain NaN beside a compared column", () => {
    const value = { score: Number.NaN, rows: [{ score: 1, mean: Number.NaN }] };
    expect(decodeMessage(encodePayload(value), SCORES)).toEqual(value);
  });

  it("may contain any other number", () => {
    const value = [1, 0.5, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, -0];
    expect(decodeMessage(encodePayload(value))).toEqual(value);
  });
});

describe("instances", () => {
  it("of a class without behaviour arrive as records", () => {
    class Base {
      readonly id = "v";
    }
    class Ballot extends Base {
      readonly round = 2;
    }
    expect(decodePayload(encodePayload({ ballot: new Ballot() }))).toStrictEqual({ ballot: { id: "v", round: 2 } });
  });

  it("of Date keep every millisecond, and cannot be changed by the receiver", async () => {
    await fc.assert(
      fc.property(fc.date({ noInvalidDate: true }), (date) => {
        const received = decodePayload(encodePayload(date)) as Date;
        expect(received.getTime()).toBe(date.getTime());
        expect(() => received.setTime(0)).toThrow("cannot be changed");
      }),
    );
  });

  it("of Buffer stay distinct from those of Uint8Array", () => {
    const received = decodePayload(encodePayload([Buffer.from("ab"), Uint8Array.of(1)])) as readonly Uint8Array[];
    expect(received.map((bytes) => [Buffer.isBuffer(bytes), String(bytes)])).toEqual([
      [true, "ab"],
      [false, "1"],
    ]);
  });
});
