/** Each application has a top-level `await`, so it runs in a process of its own, as its README starts it. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { InjectOptions } from "fastify";
import { itNightly } from "../support/tier.ts";
import { compiled, expectCommitted } from "./describeSample.ts";

let data: string;
beforeEach(() => (data = mkdtempSync(join(tmpdir(), "riven-wiki-"))));
afterEach(() => rmSync(data, { recursive: true }));

/** Starts the application, and returns the status and the body of each response. */
function send(sample: string, ...requests: readonly InjectOptions[]): unknown {
  const argv = ["--import", "tsx", "test/samples/sendRequests.ts", sample, JSON.stringify(requests)];
  const env = { ...process.env, DATA: data };
  return JSON.parse(execFileSync(process.execPath, argv, { env, encoding: "utf8", stdio: "pipe" }));
}

function save(title: string, text: string, base: number): InjectOptions {
  return { method: "PUT", url: `/pages/${title}`, payload: { text, base } };
}

function add(workspace: string, id: string, text: string): InjectOptions {
  return { method: "POST", url: `/workspaces/${workspace}/documents`, payload: { id, title: id, text } };
}

it.each(["wiki", "search", "game"])("samples/%s has no diagnostics, and matches its committed output", (sample) => {
  expect(compiled(sample).diagnostics.map(({ code, message }) => `${code}: ${message}`)).toEqual([]);
  expectCommitted(compiled(sample));
});

describe("samples/wiki", () => {
  it("compares revisions, and gives each of the class's errors its status", () => {
    const responses = send(
      "wiki",
      save("tea", "boil\nsteep\npour", 0),
      save("tea", "boil\npour\ndrink", 1),
      { url: "/pages/tea/changes?from=1&to=2" },
      save("tea", "stale", 1),
      { url: "/pages/coffee" },
      save("coffee", "\n".repeat(1000), 0),
    );
    expect(responses).toMatchObject([
      [200, { revision: 1 }],
      [200, { revision: 2 }],
      [200, ["-steep", "+drink"]],
      [409, { latest: 2 }],
      [404, {}],
      [413, {}],
    ]);
  });

  itNightly("keeps its pages across a restart", () => {
    send("wiki", save("tea", "boil", 0));
    expect(send("wiki", { url: "/pages/tea" })).toEqual([[200, { revision: 1, text: "boil" }]]);
  });
});

describe("samples/game", () => {
  it("pushes a room's events in order, keeps the codes of errors, and saves the scores", () => {
    const file = join(data, "scores.json");
    writeFileSync(file, JSON.stringify([["u1", 4]]));
    const env = { ...process.env, DATA_FILE: file, LOG_LEVEL: "silent" };
    const argv = ["--import", "tsx", "test/samples/game/playGame.ts"];
    expect(JSON.parse(execFileSync(process.execPath, argv, { env, encoding: "utf8", stdio: "pipe" }))).toEqual({
      messages: [
        { type: "welcome" },
        { type: "ack", error: "BAD_INPUT" },
        { type: "route", user: "u1", steps: 1 },
        { type: "ack", seq: 1 },
        expect.objectContaining({ type: "tick", positions: { u1: 1 } }),
      ],
      refusals: ["NO_USER", "NO_ROOM"],
      lobby: [
        ["a", 1],
        ["b", 0],
        ["c", 0],
      ],
      leaderboard: [{ user: "u1", score: 5 }],
    });
    expect(JSON.parse(readFileSync(file, "utf8"))).toEqual([["u1", 5]]);
  });
});

describe("samples/search", () => {
  itNightly("searches each workspace apart, and counts the documents of all", () => {
    const responses = send(
      "search",
      add("kitchen", "tea", "boil the water"),
      add("garden", "roses", "water them daily"),
      add("garden", "roses", "prune them"),
      { url: "/workspaces/kitchen/search?q=water" },
      { url: "/workspaces/garden/search?q=woter" },
      { url: "/workspaces/garden/search?q=woter&fuzzy=true" },
      { url: "/stats" },
    );
    expect(responses).toMatchObject([
      [201, { id: "tea" }],
      [201, { id: "roses" }],
      [409, {}],
      [200, [{ id: "tea" }]],
      [200, []],
      [200, [{ id: "roses" }]],
      [200, { workspaces: 2, documents: 2 }],
    ]);
  });
});
