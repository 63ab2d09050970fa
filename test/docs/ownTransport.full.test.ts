/** Runs the guide to a node with its own transport, and follows the warning that leads there. */
import { compileProject } from "../../plugin/pipeline.ts";
import { verifySystem } from "../../tools/verify/index.ts";
import { removeScratchFolder, toChecked } from "../support/fixtures.ts";
import { loadGenerated } from "../support/generatedClients.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { blocksOf } from "./markdown.ts";

const PAGE = "docs/guides/own-transport.md";

afterAll(removeScratchFolder);

it("has a role that connects the class, whose messages then arrive", async () => {
  const blocks = blocksOf(PAGE).map(({ caption = "", text }) => [caption, text.replace("core.js", "core.ts")] as const);
  const fixture = { name: "own-transport", files: Object.fromEntries(blocks) };
  const compiled = compileProject(openInMemory(fixture.files));
  expect(compiled.diagnostics).toEqual([]);
  const { workloads, rewritten } = await loadGenerated(fixture, toChecked(compiled));
  const verified = workloads.map(({ system }) => verifySystem({ system, rewritten, seeds: 1 }));
  // Each of three nodes ticks six times, and each tick pings two nodes, which answer.
  expect(verified[0]?.reach.handlers).toContainEqual({ handler: "Node.receive", activations: 72, failures: 0 });
});

function warningsOf(members: string): readonly { help: string | undefined; fixes: readonly string[] }[] {
  const protocol = `import { On, Role } from "riven";
    interface Transport { send(to: string): void }
    @Role() export class Node { ${members} @On() receive(_m: { id: string }): void {} }`;
  return compileProject(openInMemory({ "protocol.ts": protocol }), { emit: false })
    .diagnostics.filter(({ code }) => code === "RVN111")
    .map(({ help, fixes }) => ({
      help,
      fixes: fixes.map(({ title }) => title).filter((title) => title.includes("private")),
    }));
}

it("is named for a public field that the application may connect, which no fix hides", () => {
  const warnings = warningsOf(`sendMessage: (to: string) => void = () => {};
    onSend?: (to: string) => void;
    transport: Transport | null = null;`);
  expect(warnings).toEqual(
    Array.from({ length: 3 }, () => ({ help: expect.stringContaining(PAGE) as string, fixes: [] })),
  );
});

it("is not named for data, or for a function that the role replaces itself", () => {
  const warnings = warningsOf(`votes = new Map<string, number>();
    last = { id: "" };
    next = (): number => 0;
    @On() reset(_m: { id: string }): void { this.next = () => 1; }`);
  expect(warnings.map(({ fixes }) => fixes)).toEqual(
    ["votes", "last", "next"].map((name) => [`Make \`${name}\` private`]),
  );
});
