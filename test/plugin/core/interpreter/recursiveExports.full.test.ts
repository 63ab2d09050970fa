import { codesOf } from "../../../support/serverFixture.ts";

it("trusts a recursive codec that a long exported function calls with an unknown value", () => {
  const top = `export class Codec {
      static encode(value: unknown): string { if (value === "ok") return "+"; return Array.isArray(value) ? this.list(value) : \`+\${value}\`; }
      static list(values: unknown[]): string { let text = ""; for (const one of values) text += this.encode(one); return text; }
    }
    declare function fill(words: string[]): void;
    export function reply(n: number): string { ${"n = (n * 3 + 1) % 7;".repeat(1000)} const words = ["a"]; fill(words); return Codec.encode([words[0]]) + Codec.encode(words[0]); }`;
  const members = `private texts = new Map<string, string>();
    @On() put({ id }: { id: string }): void { this.texts.set(id, Codec.encode(id)); }`;
  expect(codesOf(members, '{ main: { by: "id", into: 2 } }', top)).toEqual([]);
});
