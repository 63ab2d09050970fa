import { findDivergence } from "../../../../plugin/analysis/reordering/findDivergence.ts";
import { componentsOf } from "../monotonicity/support/component.ts";

const FIELDS = `private a = new Set<string>(); private b = new Set<string>(); private done = new Set<string>();
  private owners = new Map<string, string>(); private votes = new Map<string, Set<string>>(); private count = 0;`;
const HEAD = "(m: { id: string; other: string; kind: string }, from: Ref<Other>)";
const once = (test: string, id = "m.id", key = "m.id"): string =>
  `if (${test} && !this.done.has(${key})) { this.done.add(${key}); this.only.take({ id: ${id} }); }`;
const BOTH = once("this.a.has(m.id) && this.b.has(m.id)");
const VOTE = "const v = this.votes.get(m.id) ?? new Set<string>(); v.add(from.id); this.votes.set(m.id, v);";

/** The bodies of handlers that tolerate any order, and a near twin that does not. */
const TWINS: { readonly [name: string]: readonly [readonly string[], readonly string[]] } = {
  "a count in an output": [
    ["if (++this.count === 2) this.only.take({ id: 'x' });"],
    ["this.only.take({ id: m.id + String(++this.count) });"],
  ],
  "a lost wake-up": [
    [`this.a.add(m.id); ${BOTH}`, `this.b.add(m.id); ${BOTH}`],
    [`this.a.add(m.id); ${BOTH}`, "this.b.add(m.id);"],
  ],
  "a test before the write": [
    [`this.a.add(m.id); const had = this.a.size; ${once("had >= 2", '"x"', '"x"')}`],
    [`const had = this.a.size; this.a.add(m.id); ${once("had >= 2", '"x"', '"x"')}`],
  ],
  "a large threshold on a set that is written back": [
    [`${VOTE} ${once("v.size >= 100")}`],
    [`${VOTE} ${once("v.size >= 100", "from.id")}`],
  ],
  "a particular value of a column": [[once('m.kind === "commit"')], [once('m.kind === "commit"', "m.other")]],
  "an ambiguous compound key": [
    [once("true", "m.id", "JSON.stringify([m.id, m.other])")],
    [once("true", "m.id", "`${m.id}/${m.other}`")],
  ],
  "a mark inside a loop over peers": [
    ["if (!this.done.has(m.id)) { this.done.add(m.id); for (const o of this.others) o.take({ id: m.id }); }"],
    [
      "for (const o of this.others) if (o.id !== m.other && !this.done.has(m.id)) { this.done.add(m.id); o.take({ id: m.id }); }",
    ],
  ],
  "the order of a set": [
    [`this.a.add(m.id); ${once("this.a.size >= 2", '"x"', '"x"')}`],
    [`this.a.add(m.id); ${once("this.a.size >= 2", '[...this.a].join("")', '"x"')}`],
  ],
  "a test that an exception skips": [
    [`decodeURI(m.id); this.a.add(m.id); ${once("this.a.size >= 2", '"x"', '"x"')}`],
    [`this.a.add(m.id); decodeURI(m.id); ${once("this.a.size >= 2", '"x"', '"x"')}`],
  ],
  "a write that throws": [
    [`${VOTE} this.votes.get(m.id)!.add(m.id); ${once("true")}`],
    [`this.votes.get(m.id)!.add(m.id); ${once("true")}`, VOTE],
  ],
};

const print = (bodies: readonly string[], decorator = ""): string =>
  FIELDS + bodies.map((body, i) => `\n@On() ${decorator} h${String(i)}${HEAD} { ${body} }`).join("");

const roles = componentsOf([
  ...Object.values(TWINS).flatMap((twins) => twins.map((bodies) => print(bodies))),
  print(["this.a.add(m.id);", "if (this.a.has(m.id)) from.take({ id: m.id });"]),
  print(["this.a.add(m.id);", "from.take({ id: String(this.a.has(m.id)) });"]),
]).map(({ role }) => role);

function kindOf(i: number, delivery: Partial<Parameters<typeof findDivergence>[1]> = {}): string | undefined {
  const role = roles.at(i);
  if (role === undefined) throw new Error("No such role.");
  return findDivergence(role, { parks: {}, ...delivery })?.kind;
}

test.each(Object.keys(TWINS).map((name, i) => [name, i] as const))("finds %s, but not in its safe twin", (_, i) => {
  expect([kindOf(2 * i), kindOf(2 * i + 1)]).toEqual([undefined, "outputs"]);
});

describe("a parked message", () => {
  const parks = { h1: { field: "a", key: { kind: "payload", path: ["id"] } } } as const;

  it("waits for its entry", () => {
    expect([kindOf(-2), kindOf(-2, { parks })]).toEqual(["outputs", undefined]);
  });

  it("must have no output without its entry", () => {
    expect(kindOf(-1, { parks })).toBe("outputs");
  });
});
