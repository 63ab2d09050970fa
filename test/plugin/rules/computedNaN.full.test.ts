import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { serverFixture } from "../../support/serverFixture.ts";

const MEMBERS = `private readonly rows = new Map<string, Row>();
  @On() put(m: Row): void { this.rows.set(m.id, { id: m.id, score: m.score, note: m.note }); }
  @Ask() list() { return [...this.rows.values()].sort((a, b) => a.score - b.score || (a.id < b.id ? -1 : 1)); }`;

function codesOf(body: string): readonly string[] {
  const top = `interface Row { id: string; score: number; note: number }
    const divide = pure((a: number, b: number): number => a / b);
    @Role() export class Sensor {
      private readonly server = peer(() => Server);
      private last = 0;
      @On() note(m: { sum: number; count: number }): void { this.last = m.sum / m.count; }
      @On() close(m: { id: string; sum: number; count: number; text: string; list: number[] }): void {
        const put = (score: number, note = 0): void => this.server.put({ id: m.id, score, note });
        ${body}
      }
    }`;
  const { files } = serverFixture(MEMBERS, '{ main: { by: "id", into: 2 } }', top);
  return compileProject(openInMemory(files), { emit: false }).diagnostics.map(({ code }) => code);
}

it.each(["put(m.sum / m.count);", "put(Math.round(Number(m.text)) + 1);", "put(parseInt(m.text));"])(
  "refuses %s, which any client can make NaN",
  (body) => {
    expect(codesOf(body)).toContain("RVN383");
  },
);

it.each([
  "if (/^[0-9]+$/.test(m.text)) put(Number(m.text));",
  "put(this.last);",
  "put(+m.text);",
  "put(new Date(m.text).getTime());",
  "put(m.list[m.list.length - 1]! - m.list[0]!);",
  "if (Number.isInteger(m.sum)) put(m.sum / m.count);",
  "put(divide(m.sum, m.count));",
])("warns of %s", (body) => {
  expect(codesOf(body)).toContain("RVN382");
});

it.each([
  "put(m.sum / 100);",
  "if (m.count !== 0) put(m.sum / m.count);",
  "put(Number(m.text) || 0);",
  "const mean = m.sum / m.count; put(Number.isFinite(mean) ? mean : 0);",
  "if (Number.isFinite(this.last)) put(this.last);",
  "put(m.sum, m.sum / m.count);",
  "const mean = m.sum / m.count; if (!Number.isNaN(mean)) put(mean);",
])("does not warn of %s", (body) => {
  expect(codesOf(body).filter((code) => ["RVN382", "RVN383"].includes(code))).toEqual([]);
});
