/** The encoder and the log copy the bytes of an array of small records that has just arrived. */
import fc from "fast-check";
import { DurableState } from "../../../../runtime/durable/durability/durableState.ts";
import { createMembrane } from "../../../../runtime/membrane/createMembrane.ts";
import { FieldDependencies } from "../../../../runtime/kernel/state/fieldDependencies.ts";
import { lastRead } from "../../../../runtime/kernel/wire/codec/lastRead.ts";
import { decodePayload, DecodingSite } from "../../../../runtime/kernel/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../runtime/kernel/wire/codec/payloadEncoder.ts";
import { PayloadError } from "../../../../runtime/kernel/wire/codec/payloadError.ts";
import { MAX_NESTING } from "../../../../runtime/kernel/wire/codec/plainData.ts";

const KNOWN = [0, 1].map((n) => ({ n, inner: { text: "" } }));
const site = new DecodingSite();
for (let i = 0; i < 80; i++) decodePayload(encodePayload(KNOWN), site);

/** Returns the log record of an activation that stores a value. */
function recordOf(value: unknown): Uint8Array | undefined {
  const holder = { stored: undefined as unknown };
  const state = new DurableState(["stored"]);
  const membrane = createMembrane(holder, { durable: { state, dependencies: new FieldDependencies() } });
  state.encodeSnapshot();
  membrane.begin();
  holder.stored = value;
  return state.encodeChanges([]);
}

it("sends and logs the same bytes whether or not it copies them", () => {
  const small = fc.record({ n: fc.double({ noNaN: true }), inner: fc.record({ text: fc.string({ unit: "binary" }) }) });
  const other = fc.constantFrom<unknown>(1, null, undefined, {}, KNOWN, { n: 1, inner: { text: KNOWN } }, { m: 1 });
  let copied = 0;
  fc.assert(
    fc.property(fc.array(fc.oneof({ arbitrary: small, weight: 10 }, { arbitrary: other, weight: 1 })), (elements) => {
      const bytes = encodePayload(elements);
      const generic = recordOf(decodePayload(bytes));
      const received = decodePayload(bytes, site);
      if (lastRead.batch === received) copied++;
      expect([encodePayload(received), recordOf(received)]).toStrictEqual([bytes, generic]);
    }),
  );
  expect(copied).toBeGreaterThan(0);
});

it("encodes the current content of a byte array in an element", () => {
  const elements = (byte: number): unknown[] => [KNOWN[0], { n: 1, inner: { text: Uint8Array.of(byte) } }];
  const received = decodePayload(encodePayload(elements(1)), site) as [unknown, { inner: { text: Uint8Array } }];
  received[1].inner.text[0] = 2;
  expect(encodePayload(received)).toStrictEqual(encodePayload(elements(2)));
});

it("applies the nesting limit to a copied array", () => {
  let nested = decodePayload(encodePayload(KNOWN), site);
  for (let depth = 2; depth < MAX_NESTING; depth++) nested = [nested];
  expect(() => encodePayload(nested)).toThrow(PayloadError);
});

it("refuses a frozen record with a getter, also after many records of the same shape", () => {
  const learned = Array.from({ length: 40 }, (_, n) => Object.freeze({ n }));
  const computed = Object.freeze({
    get n() {
      return 1;
    },
  });
  expect(() => recordOf([...learned, computed])).toThrow("is an accessor");
});
