/** Follows one protocol from the compiler's result to each output format. */
import { builtPage, type BuiltPage } from "../../../tools/viz/builtPage.ts";
import { fillPage } from "../../../tools/viz/fillPage.ts";
import { computeLayout } from "../../../tools/viz/layout/computeLayout.ts";
import type { Layouts } from "../../../tools/viz/layout/layout.ts";
import { toMermaid } from "../../../tools/viz/mermaid.ts";
import type { Picture } from "../../../tools/viz/picture/picture.ts";
import { pictureOf } from "./pictureOf.ts";

let picture: Picture;
let layouts: Layouts;
let built: BuiltPage;
beforeAll(async () => {
  picture = pictureOf("voting");
  layouts = await computeLayout(picture);
  built = builtPage();
});

test("creates a card for each component, with the rules that justify it", () => {
  const cards = picture.cards.map(({ id, partitions, decoupledBy, partitionedBy }) => [
    id,
    partitions,
    decoupledBy,
    partitionedBy,
  ]);
  expect(cards).toEqual([
    ["Client.main", 1, null, null],
    ["Leader.main", 1, null, null],
    ["Leader.collector", 3, "mutually independent decoupling", "co-hashing"],
    ["Leader.broadcaster", 3, "functional decoupling", "co-hashing"],
    ["Participant.main", 3, null, "co-hashing"],
  ]);
});

test("describes each message's route before and after the rewrite", () => {
  const ways = picture.messages.map(
    ({ name, from, to, when, key }) => `${when}: ${name} ${from} > ${to} by ${String(key)}`,
  );
  expect(ways.sort()).toEqual([
    "after: sendVote Leader.main > Leader.broadcaster by id",
    "after: vote Leader.broadcaster > Participant.main by id",
    "before: vote Leader.main > Participant.main by null",
    "both: decided Leader.collector > Client.main by null",
    "both: propose Client.main > Leader.main by null",
    "both: voted Participant.main > Leader.collector by id",
  ]);
});

test("includes a handler's source, its moved lines and their generated code", () => {
  const propose = picture.roles.flatMap(({ handlers }) => handlers).find(({ name }) => name === "propose");
  const { text = "", line = 0, file } = propose?.code ?? {};
  const [moved] = propose?.moved ?? [];
  expect(file).toBe("protocol.ts");
  expect(text.split("\n").slice((moved?.from ?? 0) - line, (moved?.to ?? 0) - line + 1)).toEqual([
    "  for (const participant of this.participants) {",
    "    participant.vote({ ...m, client: from.id });",
    "  }",
  ]);
  const rows = picture.cards.find(({ id }) => id === moved?.card)?.rows;
  expect(rows).toMatchObject([{ name: "sendVote", handler: "propose", kind: "fragment", key: "id" }]);
  expect(rows?.[0]?.code).toMatchObject({ file: "rewritten/leader.broadcaster.ts" });
  expect(rows?.[0]?.code?.text).toMatch(/^sendVote\(.*participant\.vote\(.*^}$/ms);
});

test("separates applied, possible and refused steps", () => {
  const titles = (verdict: string): readonly string[] =>
    picture.steps.filter((step) => step.verdict === verdict).map(({ role, title }) => `${role}: ${title}`);
  expect(titles("done")).toContain("Leader: decouple `collector`");
  expect(titles("possible")).toContain("Participant: decouple `vote -> Leader.voted`");
  expect(titles("refused")).toContain("Leader: partition the whole role by `client`");
  expect(picture.steps.filter(({ verdict, reasons }) => (verdict === "refused") !== reasons.length > 0)).toEqual([]);
  expect(titles("possible").filter((title) => /`voted`|propose ->/.test(title))).toEqual([]);
});

test("renders the same cards and messages in Mermaid", () => {
  expect(toMermaid(picture, "before")).toBe(`flowchart LR
  c0["<b>Client</b><br>decided"]
  c1["<b>Leader</b><br>propose<br>voted"]
  c2["<b>Participant</b><br>vote"]
  c1 -->|"vote"| c2
  c1 -->|"decided"| c0
  c2 -->|"voted"| c1
  c0 -->|"propose"| c1
`);
  expect(toMermaid(picture, "after")).toContain(`  subgraph r1["Leader"]
    c1["<b>main</b><br>propose"]
    c2["<b>collector ×3</b><br>voted: id"]
    c3["<b>broadcaster ×3</b><br>sendVote: id"]
  end
`);
  expect(toMermaid(picture, "after")).toContain('c1 -.->|"sendVote"| c3');
});

test("renders a self-contained SVG", () => {
  const svg = built.renderStill(picture, layouts, "after");
  expect(svg).toMatch(/^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg" [^>]*viewBox="0 0 [\d.]+ [\d.]+"/);
  for (const name of ["collector", "broadcaster", "sendVote", "votes"]) expect(svg).toContain(`>${name}</text>`);
  expect(svg).toContain("prefers-color-scheme:dark");
  expect(svg).not.toMatch(/var\(--|href|url\((?!#)|<script/);
});

test("embeds arbitrary text safely and loads no resources", () => {
  const nasty = '</script><script>alert("$&")</script><!-- \u2028 &amp;';
  const page = fillPage(built.page, { ...picture, name: nasty }, layouts);
  const [, data = ""] = /<script type="application\/json" id="data">(.*?)<\/script>/s.exec(page) ?? [];
  expect((JSON.parse(data) as { readonly picture: Picture }).picture.name).toBe(nasty);
  expect(page.match(/<script/g)).toHaveLength(2);
  expect(page).toContain("default-src 'none'");
  expect(page).not.toMatch(/<link|src="|@import|url\((?!#)/);
});
