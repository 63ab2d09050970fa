import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

/** Handlers of one state that would run in two components. */
export const sharedStateCodes = {
  RVN201: {
    name: "two-writers",
    severity: "error",
    group: "decoupling",
    title: "Handlers that write the same state would run in different components.",
    explanation:
      "Components of a node are processes without common memory. A field that two of them write would exist twice. Each component would build on " +
      "its own copy, and what the other one has written would be lost.",
    help: "Keep all handlers that write the field in one component. If one process is too small for them, spread the field by its key instead.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Player {
          abstract points(m: { left: number }): void;
        }

        @Role()
        export class Bank {
          private readonly points = new Map<string, number>();

          @On() win(m: { player: string }, from: Ref<Player>): void {
            const left = (this.points.get(m.player) ?? 0) + 3;
            this.points.set(m.player, left);
            from.points({ left });
          }

          @On() spend(m: { player: string }, from: Ref<Player>): void {
            const left = (this.points.get(m.player) ?? 0) - 1;
            this.points.set(m.player, left);
            from.points({ left });
          }
        }
      `,
      wrong: { plan: `plan(Bank, { spending: { moves: ["spend"] } })` },
      right: { plan: `plan(Bank, { main: { by: "player", into: 3 } })` },
      run: {
        client: {
          request: `if (n % 2 === 0) this.bank.win({ player: "ann" }); else this.bank.spend({ player: "ann" });`,
        },
      },
    }),
  },
  RVN202: {
    name: "stale-read",
    severity: "error",
    group: "decoupling",
    title: "A handler would read state that another component writes.",
    explanation:
      "That a handler only reads does not make it safe to move. In a component of its own it would read a copy that nobody writes: it answers that " +
      "there are three pens left after the last one was sold.",
    help: "Keep the handlers that read a field and those that write it in one component, or spread the field by its key.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Customer {
          abstract stock(m: { left: number }): void;
        }

        @Role()
        export class Shop {
          private readonly sold = new Map<string, number>();

          @On() buy(m: { article: string }, from: Ref<Customer>): void {
            const sold = (this.sold.get(m.article) ?? 0) + 1;
            this.sold.set(m.article, sold);
            from.stock({ left: 3 - sold });
          }

          @On() ask(m: { article: string }, from: Ref<Customer>): void {
            from.stock({ left: 3 - (this.sold.get(m.article) ?? 0) });
          }
        }
      `,
      wrong: { plan: `plan(Shop, { information: { moves: ["ask"] } })` },
      right: { plan: `plan(Shop, { main: { by: "article", into: 3 } })` },
      run: {
        client: {
          request: `this.shop.buy({ article: "pen" });`,
          stock: `if (m.left === 2) this.shop.ask({ article: "pen" });`,
        },
      },
    }),
  },
  RVN203: {
    name: "timer-apart",
    severity: "error",
    group: "decoupling",
    title: "A timer would run in another component than the state that it decides by.",
    explanation:
      "A timer that expires, retries or gives up decides by state. Apart from the handlers that keep this state up to date it decides " +
      "by an old one: a lease that has just been renewed is given to somebody else. That a one-shot timer is armed is state as well: " +
      "what arms it, what disarms it, and its `@After` handler belong together.",
    help: "Leave the timer in the component of the handlers that use the same state, and move or spread all of them together.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Tenant {
          abstract granted(m: { lease: string }): void;
          abstract taken(m: { lease: string }): void;
        }

        @Role()
        export class LeaseServer {
          private readonly age = new Map<string, number>();

          @On() acquire(m: { lease: string }, from: Ref<Tenant>): void {
            if (this.age.has(m.lease)) return from.taken(m);
            this.age.set(m.lease, 0);
            from.granted(m);
          }

          @Every(500) expire(): void {
            for (const [lease, age] of this.age) {
              if (age > 0) this.age.delete(lease);
              else this.age.set(lease, age + 1);
            }
          }
        }
      `,
      wrong: { plan: `plan(LeaseServer, { sweeper: { moves: ["expire"] } })` },
      right: { plan: `plan(LeaseServer, { main: { by: "lease", into: 3 } })` },
      run: { client: { request: `this.leaseServer.acquire({ lease: "flat 7" });` } },
    }),
  },
  RVN212: {
    name: "not-understood-apart",
    severity: "error",
    group: "decoupling",
    title: "A handler that the analysis cannot follow would be separated from state of its class.",
    explanation:
      "An expression that the analysis does not follow may read or write any field. So the handler around it has to stay in one component with every " +
      "handler that uses a field, also where people see at a glance that the two have nothing to do with each other.",
    help: "Write the expression in a way that can be followed; `riven explain` on the folder lists what is not.",
    example: exampleOf({
      wrong: {
        protocol: house({ alias: "\nprivate readonly everybody = this.guests;", guests: "everybody" }),
        plan: `plan(House, { reception: { moves: ["ask"] } })`,
      },
      right: {
        protocol: house({ alias: "", guests: "guests" }),
        plan: `plan(House, { reception: { moves: ["ask", "enter"] } })`,
      },
      run: { client: { request: `this.house.enter({ name: "ann" });`, entered: `this.house.ask({});` } },
    }),
  },
} as const satisfies { readonly [code: `RVN2${number}`]: DiagnosticEntry };

function house({ alias, guests }: { readonly alias: string; readonly guests: string }): string {
  return ts`
    @Role({ external: true })
    export abstract class Guest {
      abstract entered(m: { name: string }): void;
      abstract inside(m: { guests: number }): void;
      abstract rung(m: { times: number }): void;
    }

    @Role()
    export class House {
      private readonly guests = new Set<string>();${alias}
      private times = 0;

      @On() enter(m: { name: string }, from: Ref<Guest>): void {
        this.${guests}.add(m.name);
        from.entered(m);
      }

      @On() ask(_m: object, from: Ref<Guest>): void {
        from.inside({ guests: this.guests.size });
      }

      @On() ring(_m: object, from: Ref<Guest>): void {
        this.times += 1;
        from.rung({ times: this.times });
      }
    }
  `;
}
