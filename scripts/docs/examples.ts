/** Takes the playground's examples from the samples and from the pages of the diagnostics. */
import { existsSync, readFileSync } from "node:fs";
import type { Files } from "../../docs/playground/engine/api.ts";
import { PLAN, PROTOCOL, type Example } from "../../docs/playground/page/session/example.ts";
import { catalog, type Code } from "../../plugin/diagnostics/catalog.ts";
import { readPage } from "../../plugin/diagnostics/readPage.ts";
import { menuHeadingOf } from "./playgroundLinks.ts";

const STARTER = `import { Ask, Role } from "riven";

@Role({ external: true })
export abstract class Client {}

@Role()
export class Store {
  private readonly values = new Map<string, string>();

  @Ask() put(m: { key: string; value: string }): void {
    this.values.set(m.key, m.value);
  }

  @Ask() get(m: { key: string }): string | undefined {
    return this.values.get(m.key);
  }
}
`;

export function readExamples(): readonly Example[] {
  const samples = sampleExamples().map((example) => ({ ...example, group: "Protocols" }));
  return [...samples, ...(Object.keys(catalog) as Code[]).flatMap(diagnosticExamples)];
}

function sampleExamples(): readonly Example[] {
  const voting = readSample("voting");
  return [
    {
      id: "voting-counter",
      title: "Voting with a counter (refused)",
      about: "This leader numbers its decisions. Split by ballot, it would give two of them the same `serial`.",
      next: { id: "voting", text: "See it accepted without the counter" },
      files: withCounter(voting),
    },
    {
      id: "voting",
      title: "Voting",
      about:
        "The plan moves the leader's work to broadcasters and collectors. Click a component to read why that is safe.",
      next: { id: "voting-unplanned", text: "Build a plan yourself" },
      files: voting,
    },
    {
      id: "voting-unplanned",
      title: "Voting without a plan",
      about: "The leader handles every message. List the legal rewrites, and add them to the plan one at a time.",
      files: { ...voting, [PLAN]: "" },
    },
    {
      id: "twopc",
      title: "Two-phase commit",
      about: "Votes and decisions are logged. The plan decouples the phases, and partitions them by transaction.",
      files: readSample("twopc"),
    },
    {
      id: "paxos",
      title: "Paxos with await",
      about: "Textbook Paxos. The plan hands the second phase to proxy leaders, and partitions the acceptors by slot.",
      files: readSample("paxos-textbook"),
    },
    {
      id: "durable-service",
      title: "A durable service",
      about: "Named counters that survive a crash. The plan partitions them by name.",
      files: readProtocol("test/fixtures/counter"),
    },
    {
      id: "new",
      title: "Your own protocol",
      about:
        "Replace this class with yours, and list its legal rewrites. The verifier generates clients from your types.",
      files: { [PROTOCOL]: STARTER, [PLAN]: "" },
    },
  ];
}

function readSample(name: string): Files {
  return readProtocol(`samples/${name}`);
}

function readProtocol(folder: string): Files {
  const pathOf = (name: string): URL => new URL(`../../${folder}/${name}`, import.meta.url);
  const names = [PROTOCOL, PLAN, "run.ts", "invariants.ts"].filter((name) => existsSync(pathOf(name)));
  return Object.fromEntries(names.map((name) => [name, readFileSync(pathOf(name), "utf8")]));
}

/** Also shortens the plan and drops a participant, so that the counterexample fits on the screen. */
function withCounter(voting: Files): Files {
  const edits = [
    [PROTOCOL, "decided(m: { id: string", "$&; serial: number"],
    [PROTOCOL, "  private readonly clients", "  private decisions = 0;\n$&"],
    [PROTOCOL, "      this.clients.at(", "      const serial = ++this.decisions;\n$&"],
    [PROTOCOL, "decided({ id: m.id", "$&, serial"],
    [PLAN, ", Participant }", " }"],
    [PLAN, /\[\n.*\n +(collector.*)[^]*\]/, "plan(Leader, {\n  $1\n})"],
    ["run.ts", "three participants", "two participants"],
    ["run.ts", "(Participant, 3)", "(Participant, 2)"],
  ] as const;
  return edits.reduce((files, [name, old, replacement]): Files => {
    const text = files[name]?.replace(old, replacement);
    if (text === undefined || text === files[name]) throw new Error(`samples/voting/${name} lacks ${String(old)}.`);
    return { ...files, [name]: text };
  }, voting);
}

function diagnosticExamples(code: Code): readonly Example[] {
  const group = menuHeadingOf(code);
  if (group === undefined) return [];
  const { title, wrong, right, markdown } = readPage(code);
  const [whyNotShown] = /^The simulator finds no counterexample.*/m.exec(markdown) ?? [];
  const fixed = `${code}-fixed`;
  return [
    {
      id: code,
      title: `${code} ${catalog[code].name}`,
      group,
      about: whyNotShown === undefined ? title : `${title} ${whyNotShown}`,
      next: { id: fixed, text: "See it fixed" },
      files: wrong.files,
    },
    {
      id: fixed,
      title: `${code}, fixed`,
      about: `This version avoids ${code} ${catalog[code].name}.`,
      next: { id: code, text: "See the problem" },
      files: right.files,
    },
  ];
}
