import * as fc from "fast-check";
import { knownMethods } from "../../../../decorators/collections.ts";
import { findRow, ROWS } from "../../../../plugin/core/library/table.ts";
import { nativeOf, rowsOf, valueAt, type Member } from "./natives.ts";
import { evaluate, isOfKind } from "./values.ts";

describe("the library table", () => {
  it("names only members that Node has", () => {
    const names = [...rowsOf("namespace"), ...rowsOf("sink"), ...rowsOf("memory")].map(([name]) => name);
    for (const name of names.filter(
      (one) => !/^(\$|new |Iterator\.|@nestjs|class-\w+#|riven#|Reflect\.\w*[mM]etadata)|\.size$/.test(one),
    ))
      expect(valueAt(name)).toBeDefined();
  });

  it.each(["Map", "Set"] as const)("describes exactly the methods of %s that the runtime knows", (owner) => {
    const members = [...ROWS.keys()].filter((name) => name.startsWith(`${owner}.prototype.`));
    expect(members.sort()).toEqual([...knownMethods(owner), "size"].map((name) => `${owner}.prototype.${name}`).sort());
  });

  it("has a row for the owner of each static member and constructor", () => {
    const names = [...ROWS.keys()].filter((name) => !name.includes("prototype.") && !name.includes("#"));
    const owners = names.map((name) => name.replace(/^new /, "").replace(/\..*/, ""));
    expect(owners.filter((owner) => !ROWS.has(owner))).toEqual([]);
  });

  it.each(["Array.prototype.toLocaleString", "Buffer.allocUnsafe", "Object.defineProperty", "toString"])(
    "leaves %s opaque",
    (name) => {
      expect(findRow(name)).toBeUndefined();
    },
  );

  it("has the values of constants", () => {
    for (const [name, { value }] of rowsOf("constant")) expect([name, value]).toEqual([name, valueAt(name)]);
  });

  it.each(rowsOf("input"))("knows the type of %s", (name, { result, applied, bits, bounded }) => {
    const native = name.includes("#") ? (valueAt(name) as Member) : nativeOf(name);
    const value = bits === "per byte" || bounded === true ? native(4) : native();
    expect(isOfKind(value, applied?.result[0] ?? result)).toBe(true);
  });

  it.each(rowsOf("rearrange").filter(([name]) => !name.startsWith("Buffer.")))(
    "knows what %s does with elements",
    async (name, row) => {
      const isBytes = name.startsWith("Uint8Array");
      const argument = fc.constantFrom("0", "1", "-1", "2", "undefined", "{}", "[1]");
      await fc.assert(
        fc.property(fc.nat(4), fc.array(argument, { maxLength: 4 }), (length, texts) => {
          const before: unknown[] = Array.from({ length }, (_, i) => (isBytes ? i : { i }));
          const receiver = isBytes ? Uint8Array.from(before as number[]) : [...before];
          const args = name.endsWith(".sort") ? [] : texts.map(evaluate);
          let result: unknown;
          try {
            result = nativeOf(name).apply(receiver, args);
          } catch {
            expect(row.copies).toBe(true);
            return;
          }
          const results = {
            receiver: result === receiver,
            element: length === 0 ? result === undefined : before.includes(result),
            removed: Array.isArray(result) && result !== receiver && result.every((one) => before.includes(one)),
            number: typeof result === "number",
            undefined: result === undefined,
          };
          expect(results[row.result]).toBe(true);
          if (isBytes) {
            expect(receiver).toHaveLength(length);
            return;
          }
          // An argument that the row requires is undefined if it is missing.
          const given = Array.from({ length: row.insertsUntil ?? args.length }, (_, i) => args[i]);
          const allowed = [...before, ...(row.inserts === undefined ? [] : given.slice(row.inserts))];
          expect([...receiver].filter((one) => !allowed.includes(one))).toEqual([]);
          const objects = [...receiver].filter((one) => typeof one === "object");
          if (row.repeats !== true) expect(new Set(objects).size).toBe(objects.length);
        }),
      );
    },
  );
});
