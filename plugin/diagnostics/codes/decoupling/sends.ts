import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

/** Sends that would leave the component of their handler, and cannot. */
export const sendCodes = {
  RVN205: {
    name: "state-not-forwarded",
    severity: "error",
    group: "decoupling",
    title: "A send that is to move needs state that cannot be read in advance.",
    explanation:
      "The component that sends has no state, so the values that the send needs travel to it. Each is computed where the state is, before the " +
      "statement leaves. That is not possible for a value that depends on a variable of the statement itself, such as that of its loop, or that is " +
      "needed in a function which the statement calls. The component would read a field of its own, which nobody writes.",
    help: "Read the value into a variable before the statement.",
    example: exampleOf({
      plan: `plan(Board, { mailer: { moves: ["remind -> Member.unread"] } })`,
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Member {
            abstract posted(m: { id: string }): void;
            abstract unread(m: { posts: number }): void;
          }

          @Role()
          export class Board {
            private readonly unread = new Map<string, number>();
            private readonly members = peers(() => Member);

            @On() post(m: { id: string }, from: Ref<Member>): void {
              for (const id of this.members.ids) this.unread.set(id, (this.unread.get(id) ?? 0) + 1);
              from.posted(m);
            }

            @On() remind(_m: object): void {
              this.members.ids.forEach((id) => this.members.at(id).unread({ posts: this.unread.get(id) ?? 0 }));
            }
          }
        `,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Member {
            abstract posted(m: { id: string }): void;
            abstract unread(m: { posts: number }): void;
          }

          @Role()
          export class Board {
            private readonly unread = new Map<string, number>();
            private readonly members = peers(() => Member);

            @On() post(m: { id: string }, from: Ref<Member>): void {
              for (const id of this.members.ids) this.unread.set(id, (this.unread.get(id) ?? 0) + 1);
              from.posted(m);
            }

            @On() remind(_m: object): void {
              for (const id of this.members.ids) {
                const posts = this.unread.get(id) ?? 0;
                this.members.at(id).unread({ posts });
              }
            }
          }
        `,
      },
      run: { client: { request: `this.board.post({ id: "p" + n });`, posted: `this.board.remind({});` } },
    }),
  },
  RVN206: {
    name: "may-throw-apart",
    severity: "error",
    group: "decoupling",
    title: "Code that is to move may throw when its handler has already taken effect.",
    explanation:
      "A handler that throws undoes everything that it did. If the part that throws runs in another component, the rest has " +
      "happened already and cannot be undone: state has changed, other messages have left.",
    help: "Compute what may throw into a variable before the statement that leaves.",
    example: exampleOf({
      plan: `plan(Till, { printer: { moves: ["pay -> Printer.print"] } })`,
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Customer {
            abstract paid(m: { payments: number }): void;
          }

          @Role()
          export class Till {
            private payments = 0;
            private readonly printers = peers(() => Printer);

            @On() pay(m: { cents: string }, from: Ref<Customer>): void {
              this.payments += 1;
              from.paid({ payments: this.payments });
              this.printers.ids.forEach((id) => this.printers.at(id).print({ cents: BigInt(m.cents) }));
            }
          }

          @Role()
          export class Printer {
            @On() print(_m: { cents: bigint }): void {}
          }
        `,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Customer {
            abstract paid(m: { payments: number }): void;
          }

          @Role()
          export class Till {
            private payments = 0;
            private readonly printers = peers(() => Printer);

            @On() pay(m: { cents: string }, from: Ref<Customer>): void {
              const cents = BigInt(m.cents);
              this.payments += 1;
              from.paid({ payments: this.payments });
              for (const printer of this.printers) printer.print({ cents });
            }
          }

          @Role()
          export class Printer {
            @On() print(_m: { cents: bigint }): void {}
          }
        `,
      },
      run: { client: { request: `this.till.pay({ cents: "much" });` } },
    }),
  },
  RVN207: {
    name: "value-does-not-travel",
    severity: "error",
    group: "decoupling",
    title: "A send that is to move needs a value that cannot be sent along.",
    explanation:
      "Between components values travel as messages, so they are plain data: no functions, no iterators. " +
      "A node travels by its id where the role has `peers` of that role to find it again. What arrives is a copy, so a statement " +
      "that asks whether two objects are the same one cannot leave either: in a copy they are two.",
    help: "Let the statement use data: the id of a node, a list, a price instead of the offer that has it.",
    example: exampleOf({
      plan: `plan(Market, { crier: { moves: ["compare -> Buyer.offer"] } })`,
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Buyer {
            abstract offer(m: { price: number; best: boolean }): void;
          }

          @Role()
          export class Market {
            private readonly buyers = peers(() => Buyer);

            @On() compare(m: { offers: readonly { price: number }[] }, from: Ref<Buyer>): void {
              const best = m.offers.reduce((a, b) => (b.price < a.price ? b : a), { price: Infinity });
              for (const offer of m.offers) {
                this.buyers.at(from.id).offer({ price: offer.price, best: offer === best });
              }
            }
          }
        `,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Buyer {
            abstract offer(m: { price: number; best: boolean }): void;
          }

          @Role()
          export class Market {
            private readonly buyers = peers(() => Buyer);

            @On() compare(m: { offers: readonly { price: number }[] }, from: Ref<Buyer>): void {
              const lowest = Math.min(...m.offers.map(({ price }) => price));
              for (const { price } of m.offers) {
                this.buyers.at(from.id).offer({ price, best: price === lowest });
              }
            }
          }
        `,
      },
      run: { client: { request: `this.market.compare({ offers: [{ price: 3 }, { price: 2 }] });` } },
    }),
  },
  RVN208: {
    name: "state-in-shared-helper",
    severity: "error",
    group: "decoupling",
    title: "A send that is to move needs state that a shared helper reads.",
    explanation:
      "What a send needs of the state is read before it leaves, and travels. In a helper that several handlers call there is no place for that: " +
      "its text is the same for all of them, also for those whose sends stay.",
    help: "Read the value in the handler and pass it to the helper.",
    example: exampleOf({
      plan: `plan(Leader, { crier: { moves: ["propose -> Participant.vote"] } })`,
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Client {
            abstract raised(m: { round: number }): void;
            abstract voted(m: { round: number }): void;
          }

          @Role()
          export class Leader {
            private round = 0;
            private readonly participants = peers(() => Participant);

            @On() raise(_m: object, from: Ref<Client>): void {
              this.round += 1;
              from.raised({ round: this.round });
            }

            @On() propose(m: { id: string }, from: Ref<Client>): void {
              this.ask(m.id, from.id);
            }

            @On() proposeFor(m: { id: string; client: string }): void {
              this.ask(m.id, m.client);
            }

            private ask(id: string, client: string): void {
              for (const participant of this.participants) participant.vote({ id, client, round: this.round });
            }
          }

          @Role()
          export class Participant {
            private readonly clients = peers(() => Client);

            @On() vote(m: { id: string; client: string; round: number }): void {
              this.clients.at(m.client).voted({ round: m.round });
            }
          }
        `,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Client {
            abstract raised(m: { round: number }): void;
            abstract voted(m: { round: number }): void;
          }

          @Role()
          export class Leader {
            private round = 0;
            private readonly participants = peers(() => Participant);

            @On() raise(_m: object, from: Ref<Client>): void {
              this.round += 1;
              from.raised({ round: this.round });
            }

            @On() propose(m: { id: string }, from: Ref<Client>): void {
              this.ask(m.id, from.id, this.round);
            }

            @On() proposeFor(m: { id: string; client: string }): void {
              this.ask(m.id, m.client, this.round);
            }

            private ask(id: string, client: string, round: number): void {
              for (const participant of this.participants) participant.vote({ id, client, round });
            }
          }

          @Role()
          export class Participant {
            private readonly clients = peers(() => Client);

            @On() vote(m: { id: string; client: string; round: number }): void {
              this.clients.at(m.client).voted({ round: m.round });
            }
          }
        `,
      },
      run: { client: { request: `this.leader.raise({});`, raised: `this.leader.propose({ id: "a" });` } },
    }),
  },
  RVN209: {
    name: "entangled-statement",
    severity: "error",
    group: "decoupling",
    title: "A send that is to move shares its statement with something that stays.",
    explanation:
      "Whole statements leave a handler. One that also changes state, sets a variable that is used later, changes an object that " +
      "a local name stands for, or returns, cannot leave without taking that along.",
    help: "Put the send into a statement of its own.",
    example: exampleOf({
      plan: `plan(Office, { printer: { moves: ["open -> Visitor.ticket"] } })`,
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Visitor {
            abstract ticket(m: { n: number }): void;
            abstract drawn(m: { tickets: number }): void;
          }

          @Role()
          export class Office {
            private drawn = 0;
            private readonly visitors = peers(() => Visitor);

            @On() open(_m: object): void {
              this.visitors.ids.forEach((id) => this.visitors.at(id).ticket({ n: this.drawn++ }));
            }

            @On() ask(_m: object, from: Ref<Visitor>): void {
              from.drawn({ tickets: this.drawn });
            }
          }
        `,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Visitor {
            abstract ticket(m: { n: number }): void;
            abstract drawn(m: { tickets: number }): void;
          }

          @Role()
          export class Office {
            private drawn = 0;
            private readonly visitors = peers(() => Visitor);

            @On() open(_m: object): void {
              for (const visitor of this.visitors) {
                const n = this.drawn;
                this.drawn += 1;
                visitor.ticket({ n });
              }
            }

            @On() ask(_m: object, from: Ref<Visitor>): void {
              from.drawn({ tickets: this.drawn });
            }
          }
        `,
      },
      run: { client: { request: `this.office.open({});`, ticket: `this.office.ask({});` } },
    }),
  },
} as const satisfies { readonly [code: `RVN2${number}`]: DiagnosticEntry };
