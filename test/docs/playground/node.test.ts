import * as crypto from "node:crypto";
import * as util from "node:util";
import * as zlib from "node:zlib";
import * as fc from "fast-check";
import { Buffer as BrowserBuffer } from "../../../docs/playground/engine/node/buffer.ts";
import { crc32, createHash } from "../../../docs/playground/engine/node/crypto.ts";
import { isDeepStrictEqual, RecordingProxy, types } from "../../../docs/playground/engine/node/util.ts";
import { linkModules } from "../../../docs/playground/engine/verifier/linkModules.ts";

describe("the playground's substitutes behave like Node", () => {
  it("in hashes and checksums", async () => {
    const algorithms = fc.constantFrom("md5", "sha1", "sha256", "sha512", "shake256");
    await fc.assert(
      fc.property(algorithms, fc.string({ unit: "binary" }), fc.uint8Array(), (name, text, bytes) => {
        const options = name === "shake256" ? { outputLength: 5 } : {};
        const expected = crypto.createHash(name, options).update(text).update(bytes).digest("hex");
        expect(createHash(name, options).update(text).update(bytes).digest("hex")).toBe(expected);
        expect(crc32(bytes)).toBe(zlib.crc32(bytes));
      }),
    );
  });

  it.each(["base64url", "base64", "hex", "latin1", "utf8"] as const)("in the encoding %s", async (encoding) => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 20 }), (bytes) => {
        const text = Buffer.from(bytes).toString(encoding);
        expect(BrowserBuffer.from(bytes).toString(encoding)).toBe(text);
        expect(BrowserBuffer.from(text, encoding).equals(Buffer.from(text, encoding))).toBe(true);
      }),
    );
  });

  it.each(Object.keys(types) as (keyof typeof types)[])("in %s, also for proxies and imitations", (name) => {
    const objects = [new Map(), new Set(), new Date(), new RangeError(), Promise.resolve(), [], {}];
    const imitations = [Map, Set, Date, Error].map(({ prototype }): unknown => Object.create(prototype));
    const values = [
      null,
      undefined,
      1,
      ...objects,
      ...imitations,
      ...objects.map((one) => new RecordingProxy(one, {})),
    ];
    expect(values.map((value) => types[name](value))).toEqual(values.map((value) => util.types[name](value)));
  });

  it("in deep equality", () => {
    const create = (): unknown[] => [
      ...[0, -0, NaN, null, {}, { a: undefined }, { b: undefined }, { a: [0] }, { a: [-0] }, [], Array(1), [undefined]],
      ...[new Date(0), new Date(1), new Set([1, 2]), new Set([2, 1]), new Map([[1, {}]]), new Map([[1, []]])],
    ];
    const table = (equal: typeof isDeepStrictEqual): unknown => create().map((a) => create().map((b) => equal(a, b)));
    expect(table(isDeepStrictEqual)).toEqual(table(util.isDeepStrictEqual));
  });

  it("in loading a module once for each process", () => {
    const evaluate = linkModules({
      "/p/state.ts": "exports.default = new Map();",
      "/p/rewritten/index.ts": 'exports.default = require("../state.js").default;',
    });
    const [first, second] = [evaluate(), evaluate()];
    const state = first("/p/state.ts").require?.().default;
    expect(first("/p/rewritten/index.ts").require?.().default).toBe(state);
    expect(second("/p/state.ts").require?.().default).not.toBe(state);
  });
});
