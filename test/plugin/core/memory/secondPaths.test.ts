/** A refusal for an object with two paths marks the store that gives it the second, and shows the way to the access. */
import { placesOf } from "../../../../plugin/diagnostics/diagnostic.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { openInMemory } from "../../../support/openInMemory.ts";

function protocolWith(members: string): string {
  return `import { On, Role, type Ref } from "riven";
@Role({ external: true }) export abstract class Client { abstract told(m: { id: string; list: number[] }): void; }
@Role() export class Node {
  ${members}
}`;
}

/** Returns the code at each step of the only error, with `^` before the marked one, and the texts that its fixes insert. */
function refusalOf(members: string, components: string): { steps: readonly string[]; inserted: readonly string[] } {
  const text = protocolWith(members);
  const plan = `import { plan } from "riven"; import { Node } from "./protocol.ts";
    export const network = "unordered"; export default plan(Node, ${components});`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": text, "riven.plan.ts": plan }), { fixes: true });
  const [error, ...others] = diagnostics.filter(({ severity }) => severity === "error");
  expect(others).toEqual([]);
  if (error === undefined) return { steps: [], inserted: [] };
  const steps = placesOf(error)
    .filter(({ step }) => step !== undefined)
    .map(({ span, isMarked }) => `${isMarked ? "^" : ""}${text.slice(span.start, span.end)}`);
  const copies = error.fixes.filter(({ addsAssumption }) => addsAssumption === true);

  return { steps, inserted: copies.flatMap(({ edits }) => edits.map(({ newText }) => newText)) };
}

const SEND = '{ sender: { moves: ["tell -> Client.told"] } }';
const LOG = `private log: number[] = [];
  private readonly reports = new Map<string, { log: number[] }>();
  @On() report(m: { id: string; log: number[] }): void { this.reports.set(m.id, m); }
  @On() elect(m: { id: string }): void { const best = this.reports.get(m.id); if (best) this.enter(best.log); }
  private enter(log: number[]): void { this.log = log; }`;

it("shows both stores, the call between them, the change and the read", () => {
  const tell = `@On() add(m: { n: number }): void { this.log.push(m.n); }
    @On() tell(m: { id: string }, from: Ref<Client>): void { from.told({ id: m.id, list: this.log }); }`;
  expect(refusalOf(`${LOG} ${tell}`, SEND)).toEqual({
    steps: ["m", "this.enter(best.log)", "^log", "this.log.push(m.n)", "this.log"],
    inserted: ["[...log]"],
  });
});

it("moves a send that does not use the object", () => {
  const tell = `@On() tell(m: { id: string }, from: Ref<Client>): void {
    const length = this.log.push(1);
    from.told({ id: m.id, list: [length] });
  }`;
  expect(refusalOf(`${LOG} ${tell}`, SEND).steps).toEqual([]);
});

it("marks the second field of an object that the constructor stores twice", () => {
  const members = `private readonly seen: number[] = [1];
    private readonly same = this.seen;
    @On() tell(m: { id: string }, from: Ref<Client>): void { this.same.push(2); from.told({ id: m.id, list: this.seen }); }`;
  expect(refusalOf(members, SEND)).toEqual({
    steps: ["[1]", "^this.seen", "this.same.push(2)", "this.seen"],
    inserted: [],
  });
});

it("offers the copy of a shorthand property, when a partitioning is refused", () => {
  const members = `private readonly blank: number[] = [];
    private readonly users = new Map<string, { list: number[] }>();
    @On() join(m: { id: string }): void { const list = this.blank; this.users.set(m.id, { list }); }
    @On() hit(m: { id: string }): void { this.users.get(m.id)?.list.push(1); }`;
  expect(refusalOf(members, '{ main: { by: "id", into: 2 } }')).toEqual({
    steps: ["[]", "^list", "this.users.get(m.id)?.list.push(1)"],
    inserted: ["list: [...list]"],
  });
});
