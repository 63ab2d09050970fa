/** A forward wakes parked messages, and finds its partition, by a key whose columns it may not carry. */
import { checkFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { expectVerified, serverFixture } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const TOP = `interface Ballot { round: number; node: string }
  const tag = ({ round, node }: Ballot): string => \`\${round}@\${node}\`;
  export function label(round: number, node: string): string { return node + String(round); }`;

/** @param pick Stores `value` in `picked`, under the value of `key`. */
function proposer(key: string, pick: string, parameter = "{ ballot, value }"): string {
  return `private readonly asked = new Set<string>();
    private readonly picked = new Map<string, string>();
    private readonly votes = new Map<string, number>();
    @On() propose(${parameter}: { ballot: Ballot; value: string; id?: string }): void {
      if (this.asked.has(${key})) return;
      this.asked.add(${key});
      ${pick}
    }
    pick(key: string, value: string): void { this.picked.set(key, value); }
    @On() vote(${parameter}: { ballot: Ballot; value: string; id?: string }, from: Ref<Client>): void {
      const key = ${key};
      const text = this.picked.get(key);
      if (text === undefined) return;
      this.votes.set(key, (this.votes.get(key) ?? 0) + 1);
      from.got({ text });
    }`;
}

/** Uses a local upstream too, so that its declaration cannot move with the write. */
function keeping(declaration: string, key: string): string {
  return `const ${declaration}; this.asked.add(${key}); this.picked.set(${key}, value);`;
}

const LABEL = "label(ballot.round, ballot.node)";
const HOLDERS = Object.entries({
  "a local": proposer("tag(ballot)", keeping("key = tag(ballot)", "key")),
  "the result of an exported function": proposer(LABEL, keeping(`key = ${LABEL}`, "key")),
  "the parameter of a helper": proposer(
    "tag(ballot)",
    "const k = tag(ballot); this.asked.add(k); this.pick(k, value);",
  ),
  "a local that is a part of the key": proposer('tag(ballot) + "!"', keeping("part = tag(ballot)", 'part + "!"')),
  "a property of a record": proposer("tag(ballot)", keeping("entry = { key: tag(ballot) }", "entry.key")),
  "a record with a column": proposer("ballot.node", keeping("entry = { ballot }", "entry.ballot.node")),
  "a tuple": proposer("ballot.node", keeping("pair = [ballot.node, 1] as const", "pair[0]")),
  "a parameter with a default": proposer("id", "this.picked.set(id, value);", '{ id = "none", value }'),
});
const PROXY = '{ proxy: { moves: ["picked", "vote"] } }';

function wakes(members: string): boolean {
  return checkFixture(serverFixture(members, PROXY, TOP)).files.some(({ text }) => text.includes("wakes: ["));
}

it.each(HOLDERS)("wakes by %s", async (_, members) => {
  expect(wakes(members)).toBe(true);
  await expectVerified(members, PROXY, TOP);
});

it.each(HOLDERS.slice(0, 5))("routes by %s", (_, members) =>
  expectVerified(members, '{ proxy: { moves: ["picked", "vote"], into: 3 } }', TOP),
);

it.each([
  ["a spread", "tag(ballot)", keeping("copy = { ...ballot }", "tag(copy)")],
  ["a list", 'ballot.node.split(":").join("/")', keeping('parts = ballot.node.split(":")', 'parts.join("/")')],
])("falls back to a rule without parking if only %s holds the key", async (_, key, pick) => {
  const members = proposer(key, pick);
  expect(wakes(members)).toBe(false);
  await expectVerified(members, PROXY, TOP);
});
