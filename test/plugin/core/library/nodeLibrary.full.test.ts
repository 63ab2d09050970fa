import { transformSync } from "@swc/core";
import * as fc from "fast-check";
import { isDeepStrictEqual } from "node:util";
import { ASSERT_ROWS, INHERITED_BY_BUFFER, NODE_MODELS } from "../../../../plugin/core/library/nodeLibrary.ts";
import { printGraph } from "../../../support/printGraph.ts";
import { byTier } from "../../../support/tier.ts";
import { analysed, bodyOf } from "../analysed.ts";
import { nativeOf, rowsOf, type Member } from "./natives.ts";
import { evaluate, isOfKind, operandOf, VALUES } from "./values.ts";

const numRuns = byTier({ standard: 150, nightly: 3000 });
const texts = fc.array(fc.constantFrom(...VALUES), { maxLength: 3 });

function outcomeOf(call: () => unknown): { readonly result?: unknown; readonly error?: unknown } {
  try {
    return { result: call() };
  } catch (error) {
    return { error };
  }
}

describe("the models of assertions", () => {
  const { code } = transformSync(NODE_MODELS, { jsc: { target: "es2022", parser: { syntax: "typescript" } } });
  const create = evaluate(
    `($isDeepStrictEqual, $printed = () => {}) => { ${code}; const { $assertionError } = nodeModels; return nodeModels; }`,
  );
  const models = (create as Member)(isDeepStrictEqual) as Readonly<Record<string, Member>>;

  it.each(ASSERT_ROWS.filter(([name]) => name.includes("#")))("throw when %s does in Node", async (name) => {
    const arity = name.endsWith("fail") ? 0 : /#(ok)?$/.test(name) ? 1 : 2;
    const value = fc.constantFrom(...VALUES.filter((text) => !/toString|create\(null/.test(text)));
    const pair = fc.oneof(
      fc.tuple(value, value),
      value.map((one) => [one, one]),
    );
    const describe = (member: Member, operands: readonly string[]): unknown => {
      const { error } = outcomeOf(() => member(...operands.slice(0, arity).map(evaluate), "why"));
      const { name: kind, code: id } = Object(error) as Partial<NodeJS.ErrnoException>;
      return [kind, id];
    };
    await fc.assert(
      fc.property(pair, (operands) => {
        expect(describe(models[name] as Member, operands)).toEqual(describe(nativeOf(name), operands));
      }),
      { numRuns },
    );
  });
});

describe("the rows of hashes", () => {
  const RECEIVERS: Readonly<Record<string, string>> = {
    Hash: 'crypto.createHash("sha1").update("a")',
    Hmac: 'crypto.createHmac("sha1", "k")',
    Verify: 'crypto.createVerify("sha256")',
  };

  it.each(rowsOf("digest"))("describe %s as Node implements it", async (name, { step, call }) => {
    const self = RECEIVERS[name.split(".")[0] ?? ""] ?? "undefined";
    const finish = (hash: unknown): unknown => outcomeOf(() => (hash as { digest(): unknown }).digest()).result;
    await fc.assert(
      fc.property(texts, (given) => {
        const [receiver, args] = [evaluate(self), given.map(evaluate)];
        const operands = [{ types: new Set(["Hash"]), isOpen: true }, args.map(operandOf)] as const;
        const before = printGraph(args);
        const { result, error } = outcomeOf(() => nativeOf(name).apply(receiver, args));
        expect(printGraph(args)).toBe(before);
        if (call.total?.(...operands) === true) expect(error).toBeUndefined();
        if (error !== undefined) return;
        const again = nativeOf(name).apply(evaluate(self), given.map(evaluate));
        expect(result === receiver).toBe(step === "update");
        if (step !== "finish") expect(finish(result)).toEqual(finish(again));
        else {
          expect(result).toEqual(again);
          expect((call.narrow?.(...operands) ?? call.result).some((kind) => isOfKind(result, kind))).toBe(true);
        }
      }),
      { numRuns, examples: [[[]], [['"sha256"']], [['"hex"']], [['"sha256"', '"a"']]] },
    );
  });
});

describe("the rows of buffers", () => {
  it.each(rowsOf("rearrange").filter(([name]) => name.startsWith("Buffer.")))(
    "know what %s changes",
    async (name, row) => {
      const examples: [string[]][] = [[["1", "0", "1"]], [["5n"]], [['"a"']], [['Buffer.from("ab")']]];
      let returned = 0;
      await fc.assert(
        fc.property(texts, (given) => {
          const [receiver, args] = [Buffer.alloc(9, 7), given.map(evaluate)];
          const others = row.into === true ? [receiver, ...args.slice(1)] : args;
          const before = printGraph(others);
          const { result, error } = outcomeOf(() => nativeOf(name).apply(receiver, args));
          expect(printGraph(others)).toBe(before);
          if (error !== undefined) return;
          returned += 1;
          expect(row.result === "receiver" ? result === receiver : typeof result === row.result).toBe(true);
        }),
        { examples, numRuns: examples.length + byTier({ standard: 10, nightly: 500 }) },
      );
      expect(returned).toBeGreaterThan(0);
    },
  );

  it("inherit only what Buffer does not override", () => {
    expect(INHERITED_BY_BUFFER.filter((name) => Object.hasOwn(Buffer.prototype as object, name))).toEqual([]);
  });
});

describe("a handler", () => {
  const IMPORTS = 'import assert from "node:assert"; import { createHash, createHmac, sign } from "node:crypto";';
  const handler = (code: string): string => `
    private readonly pages = new Map<string, Buffer>();
    @On() h(m: { id: string; n?: number; all: string[]; page: Uint8Array }): void { ${code} }`;
  const send = (value: string): string => `this.only.take({ id: m.id, value: ${value} });`;

  it.each([
    send('createHash("sha256").update(m.id).update(m.page).digest("hex")'),
    send('createHmac("sha256", "key").update(m.id).digest().subarray(0, 8).toString("base64")'),
    send('Buffer.from(m.id, "utf8").equals(m.page)'),
    send("globalThis.Math.abs(1)"),
  ])("is exact and cannot throw with %s", (code) => {
    expect(bodyOf(handler(code), IMPORTS)).toMatchObject({ opaque: [], inexact: [], throws: [] });
  });

  it("knows that a digest depends on every update", () => {
    const code = 'const hash = createHash("sha1"); for (const one of m.all) hash.update(one); hash.update(m.id);';
    const [effect] = analysed(handler(`${code} this.only.take({ id: hash.digest("hex") });`), IMPORTS);
    expect(effect).toMatch(/m\.all.*m\.id|m\.id.*m\.all/);
  });

  it("may throw when it uses a finished hash", () => {
    const code = 'const hash = createHash("sha1"); if (m.n) hash.digest(); hash.update(m.id);';
    expect(analysed(handler(code), IMPORTS)).toEqual(["may throw: `update` throws for some arguments"]);
  });

  it.each(["page.subarray(1).writeUInt32BE(1);", "Buffer.from(m.id).copy(page);"])("writes its state by %s", (code) => {
    const stored = "this.pages.set(m.id, Buffer.alloc(8)); const page = this.pages.get(m.all[0] ?? ''); if (page)";
    const writes = analysed(handler(`${stored} ${code}`), IMPORTS).filter((line) => /^(set|clear) /.test(line));
    expect(writes).toHaveLength(2);
  });

  it("continues after an assertion only if it holds", () => {
    expect(analysed(handler(`assert(m.n !== undefined); ${send("m.n.toFixed()")}`), IMPORTS)).toEqual([
      expect.stringMatching(/^send .* when not ===\(m\.n, undefined\)$/),
      "may throw: this method throws for some arguments",
    ]);
  });

  it("is opaque if a signature may be random", () => {
    expect(bodyOf(handler(send("sign(null, m.page, m.id)")), IMPORTS).opaque).toHaveLength(1);
  });
});
