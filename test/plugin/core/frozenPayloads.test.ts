/** The warning that a handler may change a frozen payload in the state. */
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { serverFixture } from "../../support/serverFixture.ts";

it("does not warn of a frozen payload in a record of an injected store", () => {
  const store = `export interface Store { add(view: number, id: string): void }
    export class Votes implements Store { private votes: { [view: number]: string[] } = {};
      add(view: number, id: string): void { if (this.votes[view] === undefined) this.votes[view] = [id]; else this.votes[view].push(id); } }`;
  const protocol = `import { On, Role } from "riven"; ${store}
    @Role({ external: true }) export abstract class Web {}
    @Role() export class Replica { constructor(private readonly config: { store: Store }) {}
      @On() vote(m: { view: number; id: string }): void { this.config.store.add(m.view, m.id); } }`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": protocol }), { emit: false });
  expect(diagnostics.map(({ code }) => code)).not.toContain("RVN136");
});

it("marks the store by which a frozen payload enters the state, and not one that moves it", () => {
  const { files } = serverFixture(
    `private readonly rooms = new Map<string, { players: { name: string; ready: boolean }[] }>();
    @On() leave(m: { id: string; name: string }): void {
      const room = this.rooms.get(m.id);
      if (room) room.players = room.players.filter((one) => one.name !== m.name);
    }
    @On() open(m: { id: string; players: { name: string; ready: boolean }[]; tags: string[] }): void { this.rooms.set(m.id, { ...m }); }
    @On() ready(m: { id: string }): void { for (const one of this.rooms.get(m.id)?.players ?? []) one.ready = true; }`,
    "{}",
  );
  const source = files["protocol.ts"] ?? "";
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": source }));
  const stores = diagnostics.filter(({ code }) => code === "RVN136").flatMap(({ related }) => related);
  expect(stores.map(({ span }) => source.slice(span.start, span.end))).toEqual([expect.stringContaining("{ ...m }")]);
});
