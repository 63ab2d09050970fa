import * as fc from "fast-check";
import { decodePayload } from "../../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { type Line, LineReader } from "../../../../runtime/tcp/relay/lineReader.ts";
import { fromTaggedJson, toTaggedJson } from "../../../../runtime/tcp/relay/taggedJson.ts";

const throughJson = (payload: unknown): unknown => fromTaggedJson(JSON.parse(JSON.stringify(toTaggedJson(payload))));

describe("tagged JSON", () => {
  it.each([
    [new Uint8Array([0, 1, 255]), { $bytes: "AAH/" }],
    [12345678901234567890n, { $bigint: "12345678901234567890" }],
    [new Map([[1, "one"]]), { $map: [[1, "one"]] }],
    [new Set(["a"]), { $set: ["a"] }],
    [-Infinity, { $number: "-Infinity" }],
    [{ $set: [1] }, { $record: { $set: [1] } }],
    [
      { a: undefined, b: [undefined] },
      { a: { $undefined: true }, b: [{ $undefined: true }] },
    ],
    [
      { $a: 1, b: 2 },
      { $a: 1, b: 2 },
    ],
  ])("%p", (payload, json) => {
    expect(toTaggedJson(payload)).toEqual(json);
    expect(encodePayload(fromTaggedJson(json))).toEqual(encodePayload(payload));
  });

  it("round-trips every payload", async () => {
    const key = fc.oneof(fc.string(), fc.integer(), fc.bigInt(), fc.boolean());
    const { payload } = fc.letrec((tie) => ({
      payload: fc.oneof(
        { maxDepth: 4 },
        fc.string(),
        fc.double(),
        fc.bigInt(),
        fc.boolean(),
        fc.constantFrom(null, undefined),
        fc.uint8Array().map((bytes) => new Uint8Array(bytes)),
        fc.array(tie("payload"), { maxLength: 4 }),
        fc.array(key, { maxLength: 4 }).map((members) => new Set(members)),
        fc.array(fc.tuple(key, tie("payload")), { maxLength: 4 }).map((entries) => new Map(entries)),
        fc.dictionary(fc.oneof(fc.string(), fc.constantFrom("$map", "$record", "__proto__")), tie("payload"), {
          maxKeys: 3,
          noNullPrototype: true,
        }),
      ),
    }));
    await fc.assert(
      fc.property(payload, (value) => {
        const decoded = decodePayload(encodePayload(value));
        expect(encodePayload(throughJson(decoded))).toEqual(encodePayload(decoded));
      }),
    );
  });

  it.each([
    { $bytes: "AAH" },
    { $bytes: 1 },
    { $bigint: "1.5" },
    { $bigint: "" },
    { $number: "nan" },
    { $undefined: 1 },
    { $map: [[1]] },
    { $set: {} },
    { $record: [] },
    { $other: 1 },
  ])("refuses %j", (json) => {
    expect(() => fromTaggedJson(json)).toThrow(/^\$\w+ with /);
  });
});

describe("LineReader", () => {
  it("yields the same lines for any chunking", async () => {
    const line = fc.string({ unit: "grapheme", maxLength: 12 }).map((text) => text.replaceAll("\n", ""));
    await fc.assert(
      fc.property(fc.array(line), fc.integer({ min: 1, max: 7 }), (lines, step) => {
        const read: Line[] = [];
        const reader = new LineReader(1000, (text) => read.push(text));
        const bytes = Buffer.from(lines.map((text) => `${text}\n`).join(""));
        for (let start = 0; start < bytes.length; start += step) reader.push(bytes.subarray(start, start + step));
        expect(read).toEqual(lines.filter((text) => text.trim() !== ""));
      }),
    );
  });

  it("skips only lines that are too long or not UTF-8", () => {
    const read: string[] = [];
    const reader = new LineReader(4, (line) => read.push(typeof line === "string" ? line : `! ${line.problem}`));
    for (const part of ["one\ntoo", " long", " by far\ntwo\n", "\n"]) reader.push(Buffer.from(part));
    reader.push(Buffer.from([0xff, 0x0a]));
    reader.push(Buffer.from("end\nnever ended"));
    expect(read).toEqual(["one", "! the line is longer than 4 bytes", "two", "! the line is not UTF-8", "end"]);
  });
});
