/** A server's message arrives, or the activation that sends it fails. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compileBothForms, expectAnswers, type RunFixture, type RunningFixture } from "../../support/bothForms.ts";
import { readFixture } from "../../support/fixtures.ts";
import { serverFixture } from "../../support/serverFixture.ts";

it("delivers a computed NaN that no proof compares", () =>
  expectAnswers(compileBothForms(readFixture("plan-drops-a-computed-nan")), [
    ["Sensor.close", { window: "a", samples: [] }, undefined],
    ["Server.count", undefined, 1],
    ["Server.mean", { window: "a" }, NaN],
  ]));

describe("with a receiver that sorts by a score", () => {
  const top = `// riven-disable-file RVN382 -- these tests send such values
    interface Row { id: string; score: number; mean: number; due: Date; extra?: unknown }
    const rowOf = (id: string): Row => ({ id, score: 1, mean: 1, due: new Date(0) });
    @Role() export class Sensor {
      private readonly servers = peers(() => Server);
      private send(row: Row, to = "server"): void { this.servers.at(to).put(row); }
      @Ask() mean(m: { id: string; n: number }): void { this.send({ ...rowOf(m.id), mean: m.n / m.n }); }
      @Ask() score(m: { id: string; n: number }): void { this.send({ ...rowOf(m.id), score: Math.abs(m.n) / m.n }); }
      @Ask() due(m: { id: string; text: string }): void { this.send({ ...rowOf(m.id), due: new Date(m.text) }); }
      @Ask() parse(m: { id: string; json: string }): void { this.send({ ...rowOf(m.id), mean: JSON.parse(m.json) }); }
      @Ask() nest(m: { id: string; json: string }): void { this.send({ ...rowOf(m.id), extra: JSON.parse(m.json) }); }
      @Ask() pad(m: { id: string }): void { this.send({ ...rowOf(m.id), extra: "x".repeat(2 ** 24) }); }
      @Ask() address(m: { id: string; to: string }): void { this.send(rowOf(m.id), m.to); }
      @Ask() async later(m: { id: string; to: string }): Promise<void> {
        this.send(rowOf(m.id), m.to);
        await new Promise((resolve) => setTimeout(resolve, 0));
      }
    }`;
  const members = `@Durable() private readonly rows = new Map<string, { id: string; score: number }>();
    @On() put(m: Row): void { this.rows.set(m.id, { id: m.id, score: m.score }); }
    @Ask() has(m: { id: string }): boolean { return this.rows.has(m.id); }
    @Ask() list() { return [...this.rows.values()].sort((a, b) => a.score - b.score || (a.id < b.id ? -1 : 1)); }`;
  const plan = `{ main: { by: "id", into: 2 } }`;
  let run: RunFixture;
  beforeAll(() => {
    run = compileBothForms(serverFixture(members, plan, top));
  });
  const unsent = (problem: string): unknown =>
    expect.stringMatching(new RegExp(`Sensor/sensor could not send Server.put: .*${problem}`));

  it.each<[string, object]>([
    ["mean", { n: 0 }],
    ["due", { text: "31.12.2027" }],
  ])("delivers the value that %s computes", (handler, payload) =>
    expectAnswers(run, [
      [`Sensor.${handler}`, { id: "a", ...payload }, undefined],
      ["Server.has", { id: "a" }, true],
    ]),
  );

  it.each<[string, object, string]>([
    ["parse", { json: "{}" }, "payload.mean is an object"],
    ["nest", { json: "[".repeat(205) + "]".repeat(205) }, "nested more than 200 deep"],
    ["pad", {}, "the limit is"],
    ["address", { to: "typo" }, "there is no Server/typo"],
    ["later", { to: "typo" }, "there is no Server/typo"],
  ])("rejects %s, whose message cannot arrive", (handler, payload, problem) =>
    expectAnswers(run, [
      [`Sensor.${handler}`, { id: "a", ...payload }, unsent(problem)],
      ["Server.has", { id: "a" }, false],
      ["Sensor.address", { id: "a", to: "server" }, undefined],
    ]),
  );

  it("rejects a request that computes a NaN score, and a client's NaN that would lead to one", () =>
    run("rewritten", async (running) => {
      expect(await running.ask("Sensor.score", { id: "a", n: 0 })).toEqual(unsent("payload.score is NaN"));
      expect(await running.ask("Sensor.score", { id: "a", n: NaN })).toMatch(/^NotSent.*payload.n is NaN/);
    }));

  it("lets the original store a NaN score", () =>
    run("original", async (running) => {
      await running.ask("Sensor.score", { id: "a", n: 0 });
      expect(await running.ask("Server.list")).toEqual([{ id: "a", score: NaN }]);
    }));

  it("does not start on a NaN score that an earlier version has stored", async () => {
    const data = mkdtempSync(join(tmpdir(), "riven-nan-"));
    const unsorted = members.replace(/list\(\) \{.*/, "list() { return this.rows.size; }");
    const earlier = compileBothForms(serverFixture(unsorted, plan, top));
    const store = async (running: RunningFixture): Promise<unknown> => {
      await running.ask("Sensor.score", { id: "a", n: 0 });
      return running.ask("Server.has", { id: "a" });
    };
    try {
      expect(await earlier("rewritten", store, data)).toBe(true);
      await expect(run("rewritten", store, data)).rejects.toThrow(/this.rows.get\("a"\).score is NaN.*riven migrate/);
    } finally {
      rmSync(data, { recursive: true });
    }
  });
});
