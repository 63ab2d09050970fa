import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { type Term } from "../../../../plugin/model/term.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { readPlans, type PlansRead } from "../../../../plugin/frontend/read/readPlans.ts";
import { roleDeclarations } from "../../../../plugin/frontend/syntax/riven/roleDeclarations.ts";

const protocol = readFileSync(resolve(__dirname, "../../../../samples/voting/protocol.ts"), "utf8");
const header = `import { plan } from "riven";\nimport { Client, Leader, Participant } from "./protocol.ts";\n`;

function read(plan: string | undefined): PlansRead & { readonly text: string } {
  const text = plan === undefined ? "" : header + plan;
  const open = openInMemory(
    plan === undefined ? { "protocol.ts": protocol } : { "protocol.ts": protocol, "riven.plan.ts": text },
  );
  return { ...readPlans(open, roleDeclarations(open.sources)), text };
}

function column(...path: readonly string[]): Term {
  return { kind: "payload", path };
}

describe("readPlans", () => {
  it("returns no plans without a plan file", () => {
    expect(read(undefined)).toMatchObject({ plans: [], diagnostics: [] });
  });

  it("reads the plan of the voting sample, with spans", () => {
    const sample = readFileSync(resolve(__dirname, "../../../../samples/voting/riven.plan.ts"), "utf8");
    const { plans, diagnostics, text } = read(sample.replace(/^import.*$/gm, ""));
    expect(diagnostics).toEqual([]);
    expect(plans.map(({ role }) => role)).toEqual(["Leader", "Participant"]);
    const [collector, broadcaster] = plans[0]?.components ?? [];
    expect(collector).toMatchObject({
      name: "collector",
      moves: [{ text: "voted" }],
      by: { kind: "everywhere", key: [column("id")] },
      into: { partitions: 3 },
    });
    const move = broadcaster?.moves?.[0];
    expect(move?.text).toBe("propose -> Participant.vote");
    expect(text.slice(move?.span.start, move?.span.end)).toBe(`"propose -> Participant.vote"`);
    expect(plans[1]?.components).toMatchObject([{ moves: undefined, into: { partitions: 3 } }]);
  });

  it.each([
    ["a tuple", `["id", "from.id"]`, { kind: "everywhere", key: [column("id"), { kind: "sender" }] }],
    ["a nested column", `\`order.sku\``, { kind: "everywhere", key: [column("order", "sku")] }],
    [
      "a key per handler",
      `{ voted: "id", "propose": ["order.sku", "id"] }`,
      { kind: "perHandler", keys: { voted: [column("id")], propose: [column("order", "sku"), column("id")] } },
    ],
  ])("reads %s as a key", (_, by, expected) => {
    const { plans, diagnostics } = read(
      `export default plan(Leader, { a: { moves: ["voted"], by: ${by}, into: 1_0 } });`,
    );
    expect(diagnostics).toEqual([]);
    expect(plans[0]?.components[0]?.by).toMatchObject(expected);
    expect(plans[0]?.components[0]?.into?.partitions).toBe(10);
  });

  it("looks through assertions, namespaces and aliases", () => {
    const open = openInMemory({
      "protocol.ts": protocol,
      "index.ts": `export { Leader as Chief } from "./protocol.ts";`,
      "riven.plan.ts":
        `import { plan as p } from "riven";\nimport * as all from "./protocol.ts";\nimport { Chief } from "./index.ts";\n` +
        `export default ([p(Chief, { a: { moves: ["voted"] as const } } satisfies object), p(all.Participant, ({ b: {} }))] as const);`,
    });
    const { plans, diagnostics } = readPlans(open, roleDeclarations(open.sources));
    expect(diagnostics).toEqual([]);
    expect(plans.map(({ role }) => role)).toEqual(["Leader", "Participant"]);
  });

  // [a part of the headline, the underlined text, the plan file]
  const wrong: readonly (readonly [string, string, string])[] = [
    ["no default export", "import", `export const leader = plan(Leader, { a: { moves: ["voted"] } });`],
    ["must be a call of `plan`", "{ role: Leader }", `export default { role: Leader };`],
    [
      "must be a call of `plan`",
      "other",
      `const other = 1;\nexport default [plan(Leader, { a: { moves: ["voted"] } }), other];`,
    ],
    ["`name: value`", "moves", `const moves = ["voted"];\nexport default plan(Leader, { a: { moves } });`],
    ["an object literal", "steps()", `declare function steps(): {};\nexport default plan(Leader, steps());`],
    [
      "`name: value`",
      "...rest",
      `const rest = {};\nexport default plan(Leader, { a: { moves: ["voted"], ...rest } });`,
    ],
    [
      "a number literal",
      "n * 2",
      `const n = 2;\nexport default plan(Leader, { a: { moves: ["voted"], into: n * 2 } });`,
    ],
    ["a string literal", "`vot${1}`", "export default plan(Leader, { a: { moves: [`vot${1}`] } });"],
    [
      "`name: value`",
      `["x" + 1]: { moves: ["voted"] }`,
      `export default plan(Leader, { ["x" + 1]: { moves: ["voted"] }, b: {} });`,
    ],
    ["unknown component property", "move", `export default plan(Leader, { a: { move: ["voted"] } });`],
    [
      "unknown component property",
      "partitions",
      `export default plan(Leader, { a: { moves: ["voted"], partitions: 3 } });`,
    ],
    ["an array of names", `"voted"`, `export default plan(Leader, { a: { moves: "voted" } });`],
    [
      "must name a handler",
      `"propose => Participant.vote"`,
      `export default plan(Leader, { a: { moves: ["propose => Participant.vote"] } });`,
    ],
    ["from 1 to 256", "1e9", `export default plan(Leader, { a: { moves: ["voted"], into: 1e9 } });`],
    ["from 1 to 256", "0", `export default plan(Leader, { a: { moves: ["voted"], into: 0 } });`],
    ["from 1 to 256", "2.5", `export default plan(Leader, { a: { moves: ["voted"], into: 2.5 } });`],
    ["a column path", `"m..id"`, `export default plan(Leader, { a: { moves: ["voted"], by: "m..id" } });`],
    ["at least one column", "[]", `export default plan(Leader, { a: { moves: ["voted"], by: [] } });`],
    ["no handler a key", "{}", `export default plan(Leader, { a: { moves: ["voted"], by: {} } });`],
    ["must be an object", "3", `export default plan(Leader, { a: 3 });`],
    ["must name a role class", `"Leader"`, `export default plan("Leader", { a: { moves: ["voted"] } });`],
    [
      "is not a role",
      "Participants",
      `class Participants {}\nexport default plan(Participants, { a: { moves: ["voted"] } });`,
    ],
    ["external role", "Client", `export default plan(Client, { a: { moves: ["decided"] } });`],
    ["two plans", "plan(Leader, { b: {} })", `export default [plan(Leader, { a: {} }), plan(Leader, { b: {} })];`],
    ["empty list", "[]", `export default [];`],
    ["no components", "{}", `export default plan(Leader, {});`],
    ["moves nothing", "[]", `export default plan(Leader, { a: { moves: [] } });`],
    [
      "not a valid component name",
      `"vote-collector"`,
      `export default plan(Leader, { "vote-collector": { moves: ["voted"] } });`,
    ],
    [
      "two components named",
      "voteR",
      `export default plan(Leader, { voter: { moves: ["voted"] }, voteR: { moves: ["votes"] } });`,
    ],
    ["cannot be named `main`", "main", `export default plan(Leader, { main: { moves: ["voted"] } });`],
    ["more than one component", "b", `export default plan(Leader, { a: { by: "id" }, b: { by: "id" } });`],
  ];

  it.each(wrong)("%s at %s", (headline, place, plan) => {
    const { diagnostics, text } = read(plan);
    expect(diagnostics.map((diagnostic) => diagnostic.code)).toEqual(["RVN410"]);
    expect(diagnostics[0]?.message).toContain(headline);
    const span = diagnostics[0]?.span;
    if (span === undefined) throw new Error("no diagnostic");
    expect(text.slice(span.start, span.end).startsWith(place)).toBe(true);
    expect(span.file).toBe("riven.plan.ts");
  });

  it("suggests the nearest name", () => {
    expect(read(`export default plan(Leader, { a: { move: ["voted"] } });`).diagnostics[0]?.help).toContain(
      "did you mean `moves`?",
    );
    expect(read(`class Laeder {}\nexport default plan(Laeder, { a: {} });`).diagnostics[0]?.help).toContain(
      "did you mean `Leader`?",
    );
    expect(read(`class Bus {}\nexport default plan(Bus, { a: {} });`).diagnostics[0]?.help).toContain(
      "`Leader`, `Participant`.",
    );
  });
});
