/** Takes the playground's examples from the samples and from the pages of the diagnostics. */
import { existsSync, readFileSync } from "node:fs";
import type { Files } from "../../docs/playground/engine/api.ts";
import { PLAN, PROTOCOL, type Example } from "../../docs/playground/page/session/example.ts";
import { catalog, type Code } from "../../plugin/diagnostics/catalog.ts";
import { readPage } from "../../plugin/diagnostics/readPage.ts";
import { menuHeadingOf } from "./playgroundLinks.ts";
import { printRunFile } from "./printRunFile.ts";
import { WORKLOADS } from "./workloads.ts";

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

const SERVICE = `import { createHash, randomUUID } from "node:crypto";
import { Ask, Service } from "riven";

// A real service would use a slow hash, which is what makes more cores pay.
function hash(password: string, salt: string): string {
  return createHash("sha256").update(salt).update(password).digest("hex");
}

@Service()
export class Accounts {
  private readonly users = new Map<string, { id: string; salt: string; hash: string }>();

  @Ask() register(name: string, password: string): string | undefined {
    if (this.users.has(name)) return undefined;
    const id = \`user-\${randomUUID()}\`;
    const salt = randomUUID();
    this.users.set(name, { id, salt, hash: hash(password, salt) });
    return id;
  }

  @Ask() login(name: string, password: string): boolean {
    const user = this.users.get(name);
    return user !== undefined && user.hash === hash(password, user.salt);
  }
}
`;

const IN_PLACE = `import { verify, type KeyObject } from "node:crypto";
import { Ahead, pure } from "riven";

export interface Vote {
  voter: number;
  block: string;
  signature: Buffer;
}

const isSigned = pure((key: KeyObject, vote: Vote): boolean =>
  verify("sha256", Buffer.from(vote.block), key, vote.signature),
);

export class Tally {
  private readonly votes = new Map<number, string>();

  constructor(private readonly keys: readonly KeyObject[]) {}

  // The predictor names the pure calls that the method will make.
  @Ahead(function (vote) {
    const key = this.keys[vote.voter];
    if (key !== undefined) isSigned(key, vote);
  })
  onVote(vote: Vote): void {
    const key = this.keys[vote.voter];
    if (key !== undefined && isSigned(key, vote)) this.votes.set(vote.voter, vote.block);
  }

  @Ahead()
  async count(): Promise<number> {
    return this.votes.size;
  }
}
`;

const ON_THREADS: readonly Example[] = [
  {
    id: "in-place",
    title: "Existing code in place",
    about:
      "Workers check the signatures, and the class stays on its thread. Call `Date.now()` in `isSigned` to see a refusal.",
    files: { [PROTOCOL]: IN_PLACE },
  },
  {
    id: "service",
    title: "A service",
    about:
      "Riven finds the key by which threads can share these users. Number the ids with a counter to see a refusal.",
    files: { [PROTOCOL]: SERVICE },
  },
];

export function readExamples(): readonly Example[] {
  const samples = sampleExamples().map((example) => ({ ...example, group: "Protocols" }));
  const onThreads = ON_THREADS.map((example) => ({ ...example, group: "On the cores of one machine" }));
  return [...samples, ...onThreads, ...(Object.keys(catalog) as Code[]).flatMap(diagnosticExamples)];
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
      title: "Durable counters",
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
  // Generated clients seldom send the very messages of the page's scenario.
  const workload = WORKLOADS[code];
  const fixed = `${code}-fixed`;
  return [
    {
      id: code,
      title: `${code} ${catalog[code].name}`,
      group,
      about: whyNotShown === undefined ? title : `${title} ${whyNotShown}`,
      next: { id: fixed, text: "See it fixed" },
      files: workload === undefined ? wrong.files : { ...wrong.files, "run.ts": printRunFile(wrong.files, workload) },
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
