/** Editor results while the code has unrelated errors or an incomplete line. */
import { Assistant } from "../../../../plugin/editor/engine/assistant.ts";
import { UNORDERED } from "../../../../plugin/model/requestedPlan.ts";
import { PASSES } from "../../../../plugin/compileOptions.ts";
import { compile } from "../../../../plugin/compile.ts";
import { Workspace } from "../lsp/editor.ts";
import type { Note } from "../../../../plugin/editor/engine/notes.ts";
import { PLAN, VOTING } from "./voting.ts";

const LEADER_ONLY = PLAN.replace(/^ {2}plan\(Participant.*\n/m, "") + UNORDERED;

/** With a counter, `Leader` cannot be partitioned. */
const countDecisions = (text: string): string =>
  text
    .replace("  private readonly clients", "  private decisions = 0;\n$&")
    .replace("      this.votes.delete", "      if (++this.decisions > 99) return;\n$&");
const countVotes = (text: string): string =>
  text
    .replace("  @On() vote(", "  private seen = 0;\n$&")
    .replace("    from.voted", "    if (++this.seen > 99) return;\n$&");

const workspace = new Workspace();
const assistant = new Assistant();
const [folder, file, planFile] = [workspace.at("v"), workspace.at("v/protocol.ts"), workspace.at("v/riven.plan.ts")];
beforeAll(() => {
  workspace.write("v/protocol.ts", VOTING);
  workspace.write("v/riven.plan.ts", PLAN);
});
afterAll(() => workspace.remove());

function type(protocol: string, plan: string): void {
  assistant.setText(file, protocol);
  assistant.setText(planFile, plan);
}

describe("a plan step", () => {
  function stepsAt(protocol: string, name: string, plan = LEADER_ONLY): readonly string[] {
    type(protocol, plan);
    return assistant.stepsAt(file, protocol.indexOf(name)).map(({ title }) => title);
  }

  it("is not offered when it is unsafe for the same reason as another role's plan", () => {
    expect(stepsAt(countDecisions(countVotes(VOTING)), "Participant {")).toEqual([]);
  });

  it("is offered when it is safe, although another role's plan is refused", () => {
    expect(stepsAt(countDecisions(VOTING), "Participant {")).toEqual(["Plan: split Participant into 3 partitions"]);
  });

  it("is not offered when an error in the role's plan keeps the rules from deciding it", () => {
    expect(stepsAt(VOTING, "Leader {", LEADER_ONLY.replace('["voted"]', '["nothing"]'))).toEqual([]);
  });

  it("is not offered while a language error invalidates the analysis", () => {
    expect(stepsAt(`${VOTING}export const wrong: number = "";`, "Participant {")).toEqual([]);
  });

  it("imports a role that is a default export", () => {
    const protocol = VOTING.replace("export class Participant", "export default class Participant");
    type(protocol, LEADER_ONLY.replace(", Participant }", " }"));
    const [step] = assistant.stepsAt(file, protocol.indexOf("Participant {"));
    expect(step?.edits.map(({ newText }) => newText)).toContain(", default as Participant");
  });

  it("has the line endings of the plan", () => {
    type(VOTING, LEADER_ONLY.replaceAll("\n", "\r\n"));
    const [step] = assistant.stepsAt(file, VOTING.indexOf("Participant {"));
    expect(step?.edits.map(({ newText }) => newText)).toEqual([
      ",\r\n  plan(Participant, {\r\n    main: { into: 3 },\r\n  })",
    ]);
  });
});

describe("a lens", () => {
  function lenses(): readonly Note[] {
    while (assistant.searchSteps(file));
    return assistant.lenses(file);
  }

  it("takes its step, and then gives way to the next", () => {
    let plan = PLAN.replace(/^ {2}plan\(Leader.*\n/m, "");
    for (const text of ["move propose to", "split propose into", "move voted -> Client.decided to"]) {
      type(VOTING, plan);
      const { action } = lenses().find((one) => one.text.startsWith(text)) ?? {};
      for (const { span, newText } of (action && assistant.takeStep(file, action)?.edits) ?? [])
        plan = plan.slice(0, span.start) + newText + plan.slice(span.end);
      type(VOTING, plan);
      expect(assistant.lenses(file).filter((one) => one.text.startsWith(text))).toEqual([]);
    }
    expect(plan).toContain('propose: { moves: ["propose"], by: "id", into: 3 },');
    expect(plan).toContain('decidedSender: { moves: ["voted -> Client.decided"] },');
  });

  it("stays until the next search, but its step is not taken once an edit has made it unsafe", () => {
    type(VOTING, LEADER_ONLY);
    const before = lenses().find(({ text }) => text.startsWith("split Participant"));
    type(countVotes(VOTING).replace("from.voted", "if (this.seen > 1) from.voted"), LEADER_ONLY);
    expect(assistant.lenses(file).map(({ text }) => text)).toContain(before?.text);
    expect(before?.action && assistant.takeStep(file, before.action)).toBeUndefined();
    expect(lenses().map(({ text }) => text)).not.toContain(before?.text);
  });
});

it("gives the right result after a cancellation in the middle of the analysis or of the search for fixes", () => {
  const obsolete = new Error("An edit came in between.");
  let [steps, limit] = [0, 0];
  const cancelled = new Assistant(() => {
    steps += 1;
    if (steps > limit) throw obsolete;
  });
  const fixesOf = (one: Assistant): unknown => {
    one.setText(file, countDecisions(VOTING));
    one.setText(planFile, PLAN);
    while (one.searchFixes(folder) !== undefined);
    return one.analyse(folder).diagnostics;
  };
  const attempt = (): unknown => {
    [steps, limit] = [0, 2 * limit + 1];
    try {
      return fixesOf(cancelled);
    } catch (error) {
      if (error === obsolete) return attempt();
      throw error;
    }
  };
  expect(attempt()).toEqual(fixesOf(assistant));
  expect(limit).toBeGreaterThan(PASSES.length);
  expect(cancelled.analyse(folder).diagnostics[0]?.fixes).not.toHaveLength(0);
});

it("marks the hints of a refused plan", () => {
  type(countDecisions(VOTING).replace("this.decisions += 1;", "if (++this.decisions > 9) return;"), PLAN);
  expect(assistant.hints(file).map(({ text }) => text)).toContain("collector × 3 (refused)");
});

describe.each([
  "const n = ",
  "if (",
  "this.votes.",
  "this.vots.clear();",
  "misspelt(m.id);",
  "const o = { idd };",
  "let t: Sett = m;",
])("the incomplete line `%s`", (line) => {
  const withLine = (text: string): string => text.replace("    const voters", `    ${line}\n$&`);

  it("produces only TypeScript's errors in riven check", () => {
    workspace.write("checked/protocol.ts", withLine(countDecisions(VOTING)));
    workspace.write("checked/riven.plan.ts", PLAN);
    const { diagnostics } = compile(workspace.at("checked"));
    expect([...new Set(diagnostics.map(({ code }) => code))]).toEqual(["RVN100"]);
  });

  it("keeps the last diagnostics and notes in the editor, at their new positions", () => {
    const shown = (text: string): readonly (readonly [string, string])[] => {
      type(text, PLAN);
      const diagnostics = assistant.check(folder).diagnostics.filter(({ code }) => code !== "RVN100");
      const notes = [...assistant.lenses(file), ...assistant.hints(file)];
      return [...diagnostics.map(({ code, span }) => ({ text: code, span })), ...notes].map(
        ({ text: reported, span }) => [reported, text.split("\n")[span.line - 1]?.slice(span.column - 1) ?? ""],
      );
    };
    const before = shown(countDecisions(VOTING));
    expect(before.map(([reported]) => reported)).toEqual(expect.arrayContaining(["RVN301", "main × 3"]));
    expect(shown(withLine(countDecisions(VOTING)))).toEqual(before);
  });
});

test("reports refusals alongside a type error if all names resolve", () => {
  workspace.write("typed/protocol.ts", `${countDecisions(VOTING)}export const wrong: number = "";`);
  workspace.write("typed/riven.plan.ts", PLAN);
  expect(compile(workspace.at("typed")).diagnostics.map(({ code }) => code)).toEqual(["RVN100", "RVN301"]);
});

test("reports a syntax error in an imported module at that module", () => {
  workspace.write("lib.ts", "export const n = (;");
  workspace.write("importing/protocol.ts", `${VOTING}export { n } from "../lib.ts";`);
  expect(compile(workspace.at("importing")).diagnostics).toMatchObject([{ code: "RVN100", span: { file: "lib.ts" } }]);
});

it("does not call a configuration field unused in its hover", () => {
  const protocol = countVotes(VOTING).replace("> 99", "> this.limit").replace("private seen", "private limit = 9; $&");
  type(protocol, LEADER_ONLY);
  expect(JSON.stringify(assistant.describe(file, protocol.indexOf("limit = 9")))).toContain("No handler changes it.");
});
