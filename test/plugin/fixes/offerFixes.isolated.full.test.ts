import { applyEdits } from "../../../plugin/diagnostics/applyEdits.ts";
import type { Diagnostic, Fix } from "../../../plugin/diagnostics/diagnostic.ts";
import { MAX_CHECKED, offerFixes } from "../../../plugin/fixes/offerFixes.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { textsOf } from "../../../plugin/frontend/project/withEdits.ts";
import { analyseProject, reuseAnalysis } from "../../../plugin/frontend/read/analyseRoles.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import {
  removeScratchFolder,
  verifyFixture,
  checkFixture,
  printVerification,
  readFixture,
  type Fixture,
  sourcesOf,
} from "../../support/fixtures.ts";
import { serverFixture } from "../../support/serverFixture.ts";

const SEEDS = 40;
/** Enough runs for the voters to violate the assumption. */
const SEEDS_UNTIL_BROKEN = 150;

afterAll(removeScratchFolder);

function diagnosticsOf(fixture: Pick<Fixture, "files">): readonly Diagnostic[] {
  return compileProject(openInMemory(sourcesOf(fixture)), { fixes: true }).diagnostics;
}

function titles(fixture: Pick<Fixture, "files">): readonly string[] {
  return diagnosticsOf(fixture).flatMap(({ fixes }) => fixes.map(({ title }) => title));
}

function fixed(fixture: Fixture, { edits }: Fix): Fixture {
  const files = Object.entries(fixture.files).map(([path, text]) => [
    path,
    applyEdits(
      text,
      edits.filter(({ span }) => span.file === path),
    ),
  ]);
  return { ...fixture, files: Object.fromEntries(files) as Fixture["files"] };
}

/** Returns the lines that the fix added or changed. */
function newLines(before: Fixture, after: Fixture): string {
  return Object.entries(after.files)
    .flatMap(([path, text]) => {
      const old = before.files[path]?.split("\n") ?? [];
      return text.split("\n").filter((line) => !old.includes(line));
    })
    .join("\n");
}

function changed(name: string, pattern: string | RegExp, replacement: string): Fixture {
  const fixture = readFixture(name);
  const text = fixture.files["protocol.ts"] ?? "";
  const result = text.replaceAll(pattern, replacement);
  expect(result).not.toBe(text);
  return { ...fixture, files: { ...fixture.files, "protocol.ts": result } };
}

describe("an offered fix is accepted and passes the verifier", () => {
  it.each([
    ["locks-release-decoupled", "Add `hold: true` to `table` in the plan"],
    ["counter-with-two-writers", "Add `points` to `moves`"],
    ["ballot-not-forwarded", "Move only the sends of `propose`"],
    ["fanout-reads-the-term-in-a-callback", "Compute the value in a local `term` before the statement"],
    ["quorum-answers-every-time", "Send `closed` once per `m.poll`"],
    ["bid-over-the-limit-answers-each-time", "Send `overLimit` once per `m.lot`"],
    [
      "acks-without-key",
      "Add `key` to `saved` messages and nest `pending` under it (messages for one entry must agree on it)",
    ],
    [
      "acks-through-a-gateway",
      "Add `key` to `saved` messages and nest `pending` under it (messages for one entry must agree on it)",
    ],
    ["reply-without-key", "Route `carried` by `to` and the other messages by `customer`"],
    ["confirmations-by-number", "Route `confirm` by `from.id` and the other messages by `owner`"],
  ])("%s: %s", async (name, title) => {
    const fixture = readFixture(name);
    const fix = diagnosticsOf(fixture)
      .flatMap(({ fixes }) => fixes)
      .find((one) => one.title === title);
    if (fix === undefined) throw new Error(`The fix is not among those offered: ${titles(fixture).join("; ")}`);
    const after = { ...fixed(fixture, fix), name: `fixed-${name}` };
    expect(newLines(fixture, after)).toMatchSnapshot();
    const checked = checkFixture(after);
    expect(checked.errors).toEqual([]);
    expect(printVerification(await verifyFixture(after, checked, SEEDS))).toMatch(/^refines/);
  });
});

describe("does not offer", () => {
  it("a done marker if the key does not determine the payload", () => {
    const fixture = changed("quorum-answers-every-time", "closed({ poll: m.poll })", "closed({ poll: m.name })");
    expect(titles(fixture)).not.toContainEqual(expect.stringMatching(/^Send/));
  });

  it("a done marker if the condition also guards a write", () => {
    const fixture = changed(
      "quorum-answers-every-time",
      "if (names.size >= 2) for",
      "if (names.size >= 2) this.votes.set(m.poll + '!', new Set<string>());\n    if (names.size >= 2) for",
    );
    expect(titles(fixture)).not.toContainEqual(expect.stringMatching(/^Send/));
  });

  it("to hoist an expression that writes", () => {
    const fixture = changed("fanout-reads-the-term-in-a-callback", "term: this.term +", "term: (this.term += 1) +");
    expect(diagnosticsOf(fixture)).not.toEqual([]);
    expect(titles(fixture)).not.toContainEqual(expect.stringMatching(/^Compute/));
  });

  it("to hoist an expression that uses a shadowed parameter", () => {
    const fixture = changed(
      "fanout-reads-the-term-in-a-callback",
      /forEach\(\(id\) => .*\);/g,
      "forEach((m) => this.members.at(m).announced({ op: m, term: this.terms.get(m) ?? 0 }));",
    );
    const text = fixture.files["protocol.ts"]
      ?.replace("private term = 0;", "private term = 0;\n  private readonly terms = new Map<string, number>();")
      .replace("this.term += 1;", "this.term += 1;\n    this.terms.set(m.op, this.term);");
    const files = { ...fixture.files, "protocol.ts": text ?? "" };
    expect(diagnosticsOf({ files }).map(({ code }) => code)).toEqual(["RVN205"]);
    expect(titles({ files })).not.toContainEqual(expect.stringMatching(/^Compute/));
  });

  it("a new column if the state is keyed by another column", () => {
    const fixture = changed("reply-without-key", "this.open.set(m.to", "this.open.set(m.parcel");
    expect(titles(fixture)).toEqual([expect.stringMatching(/^Let .* borrow/), "Leave `main` unpartitioned"]);
  });

  it("a new column that one sender cannot provide", () => {
    const fixture = changed(
      "acks-without-key",
      "@On() save(",
      `private readonly stores = peers(() => Store);
  @On() probe(m: { seq: number }): void { for (const store of this.stores) store.saved({ op: "probe", seq: m.seq }); }
  @On() save(`,
    );
    expect(titles(fixture)).toEqual([
      "Let `write` borrow, which pauses all partitions and may be slower than no plan",
      "Leave `main` unpartitioned",
    ]);
  });

  it("a new column for a map that is also read as a whole", () => {
    const fixture = changed(
      "acks-without-key",
      "if (client !== undefined)",
      "if (client !== undefined && this.pending.size > 0)",
    );
    // There are two errors, with the same fixes.
    const fixes = [
      "Let `write` borrow, which pauses all partitions and may be slower than no plan",
      "Leave `main` unpartitioned",
    ];
    expect(titles(fixture)).toEqual([...fixes, ...fixes]);
  });

  it("`hold: true` if it does not remove the error", () => {
    expect(titles(readFixture("broker-publish-decoupled-from-subscribe"))).not.toContainEqual(
      expect.stringMatching(/hold: true/),
    );
  });

  it("to move every handler of the role", () => {
    expect(titles(readFixture("locks-acquire-decoupled-from-release"))).not.toContain("Add `acquire` to `moves`");
  });
});

describe("a `@Determines` fix", () => {
  const twoHandlers = readFixture("the-last-voter-is-told");
  const protocol = (twoHandlers.files["protocol.ts"] ?? "").replace(
    /postalVote\(.*\n.*/,
    `postalVote(m: { poll: string; name: string }, from: Ref<Voter>): void {
    if (this.announced.has(m.poll)) from.closed({ poll: m.poll, by: "post" });`,
  );
  const run = (twoHandlers.files["run.ts"] ?? "").replace(
    /this\.station\.vote\(.*/,
    '$& this.station.vote({ poll, name: "third" });',
  );
  const fixture = { ...twoHandlers, files: { ...twoHandlers.files, "protocol.ts": protocol, "run.ts": run } };

  it("is not offered for two handlers, which could satisfy it with different values", () => {
    expect(titles(twoHandlers).filter((title) => title.includes("@Determines"))).toEqual([]);
  });

  it("is marked as an assumption, which the verifier tests", async () => {
    const fix = diagnosticsOf(fixture)
      .flatMap(({ fixes }) => fixes)
      .find(({ addsAssumption }) => addsAssumption === true);
    expect(fix?.title).toBe("Declare with `@Determines` that `poll` determines `name` (the senders must guarantee it)");
    if (fix === undefined) return;
    const after = { ...fixed(fixture, fix), name: "assumed" };
    expect(newLines(fixture, after)).toMatchSnapshot();
    const checked = checkFixture(after);
    expect(checked.errors).toEqual([]);
    // The voters of this fixture violate the assumption.
    expect(printVerification(await verifyFixture(after, checked, SEEDS_UNTIL_BROKEN))).toMatch(/^counterexample/);
  });
});

test("searches for fixes only on request, and within a budget", () => {
  const open = openInMemory(sourcesOf(readFixture("balance-query-decoupled")));
  const result = compileProject(open);
  expect(result.diagnostics.flatMap(({ fixes }) => fixes)).toEqual([]);
  const many = Array.from({ length: 40 }, () => result.diagnostics).flat();
  const offered = offerFixes(open, many, result, () => []);
  expect(offered.flatMap(({ fixes }) => fixes)).toHaveLength(MAX_CHECKED);
});

test("compiles a fix once for all the diagnostics that share it", () => {
  const open = openInMemory(sourcesOf(readFixture("balance-query-decoupled")));
  const result = compileProject(open);
  const compiled: string[] = [];
  const offered = offerFixes(open, [...result.diagnostics, ...result.diagnostics], result, (edited) => {
    compiled.push([...textsOf(edited).values()].join());
    return result.diagnostics;
  });
  expect(compiled).not.toEqual([]);
  expect(compiled).toEqual([...new Set(compiled)]);
  expect(offered.flatMap(({ fixes }) => fixes)).toEqual([]);
});

it.each([
  ['"other"', "{ key: string; other: string }", true],
  ["(m) => m.other", "{ key: string; other: string }", false],
  ['"other"', '{ kind: "a"; key: string; other: string } | { kind: "b"; key: string; other: string }', false],
])("replaces the key %s of a handler for %s, and keeps the analysis: %s", (key, message, isKept) => {
  const members = `private seen = new Set<string>(); @On() put(m: ${message}): void { this.seen.add(m.key); }`;
  const open = openInMemory(serverFixture(members, `{ main: { by: ${key}, into: 3 } }`).files);
  const result = compileProject(open);
  const original = analyseProject(open);
  const kept = new Set<boolean>();
  const offered = offerFixes(open, result.diagnostics, result, (edited) => {
    reuseAnalysis(open, edited);
    kept.add(analyseProject(edited) === original);
    return compileProject(edited).diagnostics;
  });
  expect([...kept]).toEqual([isKept]);
  expect(offered.flatMap(({ fixes }) => fixes.map(({ title }) => title))).toContain('Partition with `by: "key"`');
  expect(analyseProject(open) === original).toBe(true);
});

it.each([
  ["id", 1],
  ["op", 0],
])("hoists a read under `op` out of a callback with the parameter %s in %i ways", (parameter, count) => {
  const { files } = readFixture("fanout-reads-the-term-in-a-callback");
  const protocol = (files["protocol.ts"] ?? "")
    .replace(
      "@On() elect(",
      "private readonly terms = new Map<string, number>();\n@On() raise(m: { op: string }): void { this.terms.set(m.op, 1); }\n@On() elect(",
    )
    .replace(
      /this\.members\.ids\.forEach.*/,
      `const { op } = m;\n    this.members.ids.forEach((${parameter}) => this.members.at(${parameter}).announced({ op: m.op, term: (this.terms.get(op) ?? 0) + ${parameter}.length }));`,
    );
  const offered = titles({ files: { ...files, "protocol.ts": protocol } });
  expect(offered.filter((title) => title.startsWith("Compute"))).toHaveLength(count);
});

describe("a public field that other code reads", () => {
  const fixesOf = (reader: string, body: string): readonly (readonly string[])[] => {
    const source = `import { On, Role } from "riven";
      export function read(node: Node): number { return ${reader}; }
      @Role() export class Node { first = 0; second = 0; @On() go(): void { ${body} } }`;
    return diagnosticsOf({ files: { "protocol.ts": source } }).map(({ fixes }) =>
      fixes.flatMap(({ title, suppresses }) => (suppresses === true ? [] : title)),
    );
  };

  it("gets no fix that would not compile", () =>
    expect(fixesOf("node.first", "this.first++;")).toEqual([[], ["Make `second` private"]]));

  it("is not reported if a handler runs that code", () =>
    expect(fixesOf("node.first", "this.second = read(this);")).toEqual([["Make `second` private"]]));
});
