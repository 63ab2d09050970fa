/** Each plan is accepted as it stands. The tests then mark one handler's body as a summary. */
import { exactly } from "../../../plugin/model/exact.ts";
import type { Handler } from "../../../plugin/model/protocol.ts";
import { applyPlans } from "../../../plugin/planner/applyPlans.ts";
import { freshSpan, handler, role } from "../../support/model.ts";
import { readSource } from "../../support/protocolInMemory.ts";

const TRY = { why: "a `try` statement", span: freshSpan() };

const SOURCE = `
@Role({ external: true }) export abstract class Client { abstract done(m: { id: string }): void }
@Role() export class Mirror {
  private readonly known = new Set<string>();
  private readonly clients = peers(() => Client);
  @On() load(m: { ids: readonly string[] }): void { for (const id of m.ids) this.known.add(id); }
  @On() ask(m: { id: string }): void { if (this.known.has(m.id)) this.clients.at(m.id).done(m); }
}
@Role() export class Node {
  private readonly mirror = peer(() => Mirror);
  private readonly clients = peers(() => Client);
  private readonly ids = new Set<string>();
  private readonly votes = new Set<string>();
  private epoch = 0;
  MEMBERS
}`;

function diagnose(members: string, components: string): (summary?: string) => readonly string[] {
  const { protocol, plans } = readSource(SOURCE.replace("MEMBERS", members), `plan(Node, ${components})`);
  return (summary) => {
    const mark = (one: Handler): Handler =>
      one.name === summary ? { ...one, body: one.body && { ...one.body, inexact: [TRY] } } : one;
    const roles = protocol.roles.map((one) => ({ ...one, handlers: one.handlers.map(mark) }));
    return applyPlans({ ...protocol, roles }, plans).diagnostics.map((one) =>
      one.span === TRY.span && JSON.stringify(one).includes(TRY.why) ? one.code : one.message,
    );
  };
}

const PUT = "@On() put(m: { id: string }, from: Ref<Client>): void { this.ids.add(m.id); from.done(m); }";
const VOTE = "@On() vote(m: { id: string }): void { this.votes.add(m.id); }";
const LIST = "@On() list(): void { this.epoch += 1; this.mirror.load({ ids: [...this.ids] }); }";
const RECOVER = "@OnRecover() again(): void { for (const id of this.ids) this.clients.at(id).done({ id }); }";
const NO_KEY = "cannot partition `main`: `epoch` has no key";
const PARTITION = "{ main: { into: 2 } }";

describe.each<[string, string, string, { readonly [handler: string]: readonly string[] }]>([
  ["co-hashing", PUT, PARTITION, { put: [] }],
  ["moving a whole handler", PUT + VOTE, '{ office: { moves: ["vote"] } }', { put: [], vote: [] }],
  ["moving a send", PUT + VOTE, '{ office: { moves: ["put -> Client.done"] } }', { put: ["RVN212"], vote: [] }],
  [
    "moving state",
    PUT.replace("from.done(m)", "this.votes.add(m.id)"),
    '{ office: { moves: ["votes"] } }',
    { put: ["RVN212"] },
  ],
  ["recovery on each partition", PUT + RECOVER, PARTITION, { put: [], again: ["RVN315"] }],
  ["sealing", PUT + LIST, PARTITION, { put: [], list: [NO_KEY], load: ["RVN315"], ask: ["RVN315"] }],
])("%s", (_, members, components, expected) => {
  const diagnostics = diagnose(members, components);

  it("is accepted for exact handlers", () => {
    expect(diagnostics()).toEqual([]);
  });

  it.each(Object.entries(expected))("with a summary of `%s` gives %j", (summary, codes) => {
    expect(diagnostics(summary)).toEqual(codes);
  });
});

describe("exactly", () => {
  const [exact, summary] = [handler("a", {}), handler("b", { inexact: TRY.why })];

  it("returns exact code unchanged", () => {
    expect(exactly(exact)).toBe(exact);
  });

  it("names the handler and the construct that make a role inexact", () => {
    expect(exactly(role([], [exact, summary]))).toMatchObject({ handler: "b", why: TRY.why });
    expect(exactly(handler("c", { opaque: "eval" }))).toMatchObject({ handler: "c", why: "eval" });
  });
});
