/** The application has a top-level `await`, so it runs in a process of its own, as its README starts it. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { InjectOptions } from "fastify";
import { itNightly } from "../../support/tier.ts";
import { compiled, expectCommitted } from "../describeSample.ts";

let data: string;
beforeEach(() => (data = mkdtempSync(join(tmpdir(), "riven-wiki-"))));
afterEach(() => rmSync(data, { recursive: true }));

/** Starts the application, and returns the status and the body of each response. */
function send(...requests: readonly InjectOptions[]): unknown {
  const argv = ["--import", "tsx", "test/samples/wiki/sendRequests.ts", JSON.stringify(requests)];
  const env = { ...process.env, DATA: data };
  return JSON.parse(execFileSync(process.execPath, argv, { env, encoding: "utf8", stdio: "pipe" }));
}

function save(title: string, text: string, base: number): InjectOptions {
  return { method: "PUT", url: `/pages/${title}`, payload: { text, base } };
}

describe("samples/wiki", () => {
  it("has no diagnostics, and matches its committed output", () => {
    expect(compiled("wiki").diagnostics.map(({ code, message }) => `${code}: ${message}`)).toEqual([]);
    expectCommitted(compiled("wiki"));
  });

  it("compares revisions, and gives each of the class's errors its status", () => {
    const responses = send(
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
    send(save("tea", "boil", 0));
    expect(send({ url: "/pages/tea" })).toEqual([[200, { revision: 1, text: "boil" }]]);
  });
});
