import { Packing, type PackedError } from "../../../runtime/system/packing.ts";
import { copyPayload } from "../../../runtime/wire/codec/copyPayload.ts";

class Money {
  constructor(readonly cents: number) {}
}

class Known extends Error {}

class Socket {
  readonly address = "here";
  close(): void {}
}

const packing = new Packing([Money, Known, undefined]);
const copyOf = <T>(value: T, unknown?: "flatten"): T => packing.unpack(packing.pack(value, unknown)) as T;

it("packs only a value that holds an error or an instance of a known class", () => {
  const forms = [{ list: [1, new Date(0)] }, new Map([[1, [new Money(1)]]]), [new TypeError("no")]].map((value) =>
    Object.keys(packing.wrap(value)),
  );
  expect(forms).toEqual([["data"], ["packed"], ["packed"]]);
});

it.each([0, 23, 24, 100])("packs a value that holds one object twice, with %i others between", (count) => {
  const [shared, others] = [{ wins: 0 }, Array.from({ length: count }, () => ({}))];
  expect([packing.isNeededFor([shared, others]), packing.isNeededFor([shared, others, { shared }])]).toEqual([
    false,
    true,
  ]);
});

it("keeps prototypes, shared parts and a key called __proto__", () => {
  const money = new Money(5);
  const copy = copyOf({ pair: [money, money], parsed: JSON.parse('{ "__proto__": { "a": 1 } }') as object });
  expect([copy.pair[0] instanceof Money, copy.pair[0] === copy.pair[1]]).toEqual([true, true]);
  expect([Object.keys(copy.parsed), "a" in copy.parsed]).toEqual([["__proto__"], false]);
});

it("keeps a missing prototype, and the class of a key", () => {
  expect(Reflect.getPrototypeOf(copyOf(Object.create(null) as object))).toBeNull();
  const prices = packing.unwrap(packing.wrap(new Map([[new Money(1), "tea"]]))) as Map<Money, string>;
  expect([...prices.keys()]).toStrictEqual([new Money(1)]);
});

it("refuses what no thread can restore, but gives a logger its data", () => {
  class Secret {
    readonly password = "hunter2";
    toJSON = (): string => "hidden";
  }
  expect(() => packing.pack([new Socket()])).toThrow(/An instance of Socket cannot be copied/);
  expect(() => packing.pack({ run: () => 1 })).toThrow(/A function cannot be copied/);
  expect(copyOf([new Socket(), new Secret()], "flatten")).toEqual([{ address: "here" }, "hidden"]);
});

it("copies an error with its hidden properties and its cycle of causes, but not its socket", () => {
  const marks = Object.assign(Object.create({}) as object, { traits: new Set(["known"]) });
  const error = Object.assign(new Known("outer"), { code: 7, socket: new Socket() });
  Object.defineProperty(error, "marks", { get: () => marks });
  error.cause = new RangeError("inner", { cause: error });
  const copy = copyOf(error);
  const cause = copy.cause as Error;
  expect([copy instanceof Known, Error.isError(copy), cause instanceof RangeError]).toEqual([true, true, true]);
  expect([copy.message, Object.keys(copy), cause.cause === copy]).toEqual(["outer", ["code", "cause"], true]);
  expect([...(Reflect.get(copy, "marks") as typeof marks).traits]).toEqual(["known"]);
});

it.each([
  ["a flat error", Object.assign(new Known("flat"), { code: 7, hint: undefined, ratio: NaN, id: 1n })],
  ["a hidden cause and a key called __proto__", withProto(new RangeError("flat", { cause: "text" }))],
  ["an error with an object", new AggregateError([new Known("inner")], "outer")],
])("sends %s through the codec as it would pack it", (_, error) => {
  const describe = (copy: Error): unknown[] => [
    Reflect.getPrototypeOf(copy),
    Error.isError(copy),
    Object.entries(Object.getOwnPropertyDescriptors(copy)),
  ];
  const packed = packing.packError(error);
  expect(Array.isArray(packed)).toBe(!(error instanceof AggregateError));
  expect(describe(packing.unpackError(copyPayload(packed) as PackedError))).toEqual(describe(copyOf(error)));
});

function withProto(error: Error): Error {
  return Object.defineProperty(error, "__proto__", { value: 1, enumerable: true });
}

it("shows no data of an unknown class that chooses what a serialiser sees", () => {
  class Denied extends Known {
    readonly password = "hunter2";
    toJSON(): string {
      return "denied";
    }
  }
  const copy = copyOf(new Denied());
  expect([copy instanceof Known, copy.password, JSON.stringify(copy)]).toEqual([true, "hunter2", "{}"]);
});
