/** Takes a small protocol through each main command, in this process and without mocks. */
import { inFolder, json } from "./echoProject.ts";

test("check reports no problems in a valid protocol", async () => {
  expect(await inFolder("check")).toEqual({
    exitCode: 0,
    out: "2 roles and 1 plan in .: no problems found.\n",
    err: "",
  });
  expect(json(await inFolder("check", "--json"))).toEqual({
    command: "check",
    ok: true,
    exitCode: 0,
    error: null,
    diagnostics: [],
    result: { folder: ".", roles: ["Client", "Server"], plans: ["Server"] },
  });
});

test("explain prints the roles, the possible rewrites and the plan", async () => {
  const { exitCode, out } = await inFolder("explain");
  expect(exitCode).toBe(0);
  expect(out).toContain(`Server  protocol.ts:9:14
  state         counts: Map<string, number>
  on say(m: { id: string }) from Client
    reads       counts[m.id]
    writes      set counts[m.id]
    sends       say -> Client.echoed
`);
  expect(out).toContain(`  yes  partition Server by id  (co-hashing)
  no   partition Server by from.id
`);
  expect(out).toContain(`Plan for Server
  component main (2 partitions)
    runs: say
    routes: say by id
    partitioned state: counts
    safe by co-hashing: `);
});

test("build verifies and writes a rewrite, and run executes it over TCP", async () => {
  const built = await inFolder("build");
  expect(built).toMatchObject({ exitCode: 0, out: expect.stringMatching(/^verified: /) as string });
  expect(built.out).toContain("wrote   rewritten/server.main.ts\n");
  const run = await inFolder("run", "--transport", "tcp", "--seconds", "0.1", "--warm-up", "0.05", "--json");
  expect(json(run)).toMatchObject({ ok: true, result: { rewritten: true, protocolProcesses: 2 } });
});
