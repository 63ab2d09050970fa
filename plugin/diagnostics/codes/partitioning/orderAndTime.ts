import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

/** Orders, timers and recoveries, of which a node has one. */
export const orderAndTimeCodes = {
  RVN312: {
    name: "fifo-handler-spread",
    severity: "error",
    group: "partitioning",
    title: "The messages of one sender to a @Fifo handler would go to several partitions.",
    explanation: "Order exists on one channel between two processes. Messages to two partitions overtake each other.",
    help: "Partition by `from.id`, or drop `@Fifo` where the order does not matter.",
    example: exampleOf({
      plan: `plan(Screen, { main: { by: "picture", into: 2 } })`,
      wrong: { protocol: screen("@On() @Fifo() draw") },
      right: { protocol: screen("@On() draw") },
      run: { client: { request: `this.screen.draw({ picture: "sun" }); this.screen.draw({ picture: "moon" });` } },
    }),
  },
  RVN313: {
    name: "fifo-sender-spread",
    severity: "error",
    group: "partitioning",
    title: "Messages to a @Fifo handler would leave from several partitions.",
    explanation:
      "The receiver relies on the order in which the node sends. Partitions of the node send independently of each other.",
    help: "Leave the handler that sends in a component that is not partitioned, or drop `@Fifo` at the receiver.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Client {
          abstract accepted(m: { item: string }): void;
          abstract mirrored(m: { item: string; after: string }): void;
        }

        @Role()
        export class Source {
          private readonly mirror = peer(() => Mirror);
          private readonly versions = new Map<string, number>();

          @On() put(m: { item: string }, from: Ref<Client>): void {
            this.versions.set(m.item, (this.versions.get(m.item) ?? 0) + 1);
            this.mirror.apply({ item: m.item, client: from.id });
            from.accepted(m);
          }
        }

        @Role()
        export class Mirror {
          private last = "nothing";
          private readonly clients = peers(() => Client);

          @On() @Fifo() apply(m: { item: string; client: string }): void {
            this.clients.at(m.client).mirrored({ item: m.item, after: this.last });
            this.last = m.item;
          }
        }
      `,
      wrong: { plan: `plan(Source, { main: { by: "item", into: 2 } })` },
      right: { plan: `plan(Source, { main: {} })` },
      run: { client: { request: `this.source.put({ item: "abcd"[n % 4] });` } },
    }),
  },
  RVN314: {
    name: "timer-without-key",
    severity: "error",
    group: "partitioning",
    title: "A timer or a start handler shares state with handlers that would be spread.",
    explanation:
      "It has no message, so it has no key; it runs once per node, on the first partition, and there it sees only a part of the state.",
    help: "Let it deal with each entry by itself, in a loop over all of them; or leave it and the handlers that share its state in a component that is not partitioned.",
    example: exampleOf({
      plan: `plan(Sessions, { main: { by: "session", into: 3 } })`,
      wrong: { protocol: sessions("if (this.visits.size > 2) this.visits.clear();") },
      right: {
        protocol: sessions("for (const [session, visits] of this.visits) if (visits > 2) this.visits.delete(session);"),
      },
      run: { client: { request: `this.sessions.touch({ session: "s" + n });` } },
    }),
  },
  RVN317: {
    name: "timer-not-keyed",
    severity: "error",
    group: "partitioning",
    title: "A one-shot timer without a key is used by handlers that would be spread.",
    explanation:
      "The node has one such timer, and each partition would have its own: armed on one, it cannot be disarmed on another, and it " +
      "fires once for each. A timer that is armed with the key of the message belongs to the partition of that key.",
    help: "Arm the timer with the key, and let its handler take the key as its parameter.",
    example: exampleOf({
      plan: `plan(Depot, { main: { by: "city", into: 2 } })`,
      wrong: {
        protocol: depot(
          "this.timers.departure.set(500);",
          ts`
            @After("departure") sendOff(): void {
              for (const [city, parcels] of this.waiting) for (const shop of this.shops) shop.shipped({ city, parcels });
              this.waiting.clear();
            }
          `,
        ),
      },
      right: {
        protocol: depot(
          "this.timers.departure.set(500, m.city);",
          ts`
            @After("departure") sendOff(city: string): void {
              const parcels = this.waiting.get(city) ?? 0;
              this.waiting.delete(city);
              for (const shop of this.shops) shop.shipped({ city, parcels });
            }
          `,
        ),
      },
      run: { client: { request: `this.depot.bring({ city: ["Rome", "Oslo", "Lima"][n % 3] });` } },
    }),
  },
  RVN318: {
    name: "recovery-spread",
    severity: "error",
    group: "partitioning",
    title: "A recovery handler does more than treat each entry by itself.",
    explanation:
      "When a node comes back, every partition runs `@OnRecover` with the part of the state that it has. That amounts to what one node would have done " +
      "only if the handler consists of loops over the collections that are spread, and each turn touches, arms and sends only what " +
      "belongs to its own entry: nothing outside of the loops, nothing gathered from turn to turn, no pairs of entries, no exceptions.",
    help: "Loop over the collections that are spread and treat each entry by itself, or do not partition.",
    example: exampleOf({
      plan: `plan(League, { main: { by: "team", into: 2 } })`,
      wrong: {
        protocol: league(ts`
          for (const [first, club] of this.teams) {
            for (const second of this.teams.keys()) {
              if (first < second) this.clubs.at(club).match({ teams: first + " and " + second });
            }
          }
        `),
      },
      right: { protocol: league("for (const [team, club] of this.teams) this.clubs.at(club).match({ teams: team });") },
      run: { client: { request: `this.league.enter({ team: "t" + n });` }, faults: true },
    }),
  },
  RVN319: {
    name: "sequence-spread",
    severity: "error",
    group: "partitioning",
    title: "A component that follows the order of another one would be spread.",
    explanation:
      "What is forwarded in order, or waited for, is in order between one instance that sends and one that receives. Several senders have no order among " +
      "themselves; of several receivers one may be behind the others, and whoever hears of the one may write to the other.",
    help: "Leave the sender in one instance, and spread the receiver only when no message of its own can be caused by what either sends; or spread both by the same columns.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Customer {
          abstract accepted(m: { number: number }): void;
          abstract balance(m: { cents: number }): void;
        }

        @Role()
        export class Bank {
          private readonly numbers = new Map<string, number>();
          private readonly balances = new Map<string, number>();

          @On() deposit(m: { user: string; account: string; cents: number }, from: Ref<Customer>): void {
            const number = (this.numbers.get(m.user) ?? 0) + 1;
            this.numbers.set(m.user, number);
            from.accepted({ number });
            const cents = (this.balances.get(m.account) ?? 0) * 2 + m.cents;
            this.balances.set(m.account, cents);
            from.balance({ cents });
          }
        }
      `,
      wrong: { plan: `plan(Bank, { main: { by: "user", into: 2 }, ledger: { moves: ["balances"] } })` },
      right: { plan: `plan(Bank, { ledger: { moves: ["balances"], by: "account", into: 2 } })` },
      run: {
        client: { request: `this.bank.deposit({ user: ["ann", "bob"][n % 2], account: "rent", cents: n + 1 });` },
      },
    }),
  },
} as const satisfies { readonly [code: `RVN3${number}`]: DiagnosticEntry };

function screen(draw: string): string {
  return ts`
    @Role({ external: true })
    export abstract class Painter {
      abstract drawn(m: { strokes: number }): void;
    }

    @Role()
    export class Screen {
      private readonly strokes = new Map<string, number>();

      ${draw}(m: { picture: string }, from: Ref<Painter>): void {
        const strokes = (this.strokes.get(m.picture) ?? 0) + 1;
        this.strokes.set(m.picture, strokes);
        from.drawn({ strokes });
      }
    }
  `;
}

function sessions(sweep: string): string {
  return ts`
    @Role({ external: true })
    export abstract class User {
      abstract welcome(m: { visits: number }): void;
    }

    @Role()
    export class Sessions {
      private readonly visits = new Map<string, number>();

      @On() touch(m: { session: string }, from: Ref<User>): void {
        const visits = (this.visits.get(m.session) ?? 0) + 1;
        this.visits.set(m.session, visits);
        from.welcome({ visits });
      }

      @Every(1000) sweep(): void {
        ${sweep}
      }
    }
  `;
}

/** Parcels for a city wait a while for others, and then leave together. */
function depot(arm: string, after: string): string {
  return ts`
    @Role({ external: true })
    export abstract class Shop {
      abstract shipped(m: { city: string; parcels: number }): void;
    }

    @Role()
    export class Depot {
      private readonly waiting = new Map<string, number>();
      private readonly shops = peers(() => Shop);
      private readonly timers = timers<"departure">();

      @On() bring(m: { city: string }): void {
        this.waiting.set(m.city, (this.waiting.get(m.city) ?? 0) + 1);
        ${arm}
      }

      ${after}
    }
  `;
}

function league(pair: string): string {
  return ts`
    @Role({ external: true })
    export abstract class Club {
      abstract entered(m: { team: string }): void;
      abstract match(m: { teams: string }): void;
    }

    @Role()
    export class League {
      @Durable() private readonly teams = new Map<string, string>();
      private readonly clubs = peers(() => Club);

      @On() enter(m: { team: string }, from: Ref<Club>): void {
        this.teams.set(m.team, from.id);
        from.entered(m);
      }

      @OnRecover() resume(): void {
        ${pair}
      }
    }
  `;
}
