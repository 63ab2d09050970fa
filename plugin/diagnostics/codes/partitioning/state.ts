import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

/** State that cannot be told apart by key. */
export const spreadStateCodes = {
  RVN301: {
    name: "state-without-key",
    severity: "error",
    group: "partitioning",
    title: "State without a key would exist once for each partition.",
    explanation:
      "A counter, a limit, a current leader: state of which the node has one. Each partition would have its own, so " +
      "two tickets would carry number 1, and a limit of three would admit three on each partition.",
    help: "Keep it per key, or leave the handlers that use it in a component that is not partitioned.",
    example: exampleOf({
      plan: `plan(BoxOffice, { main: { by: "event", into: 2 } })`,
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Visitor {
            abstract ticket(m: { event: string; serial: number }): void;
          }

          @Role()
          export class BoxOffice {
            private sold = 0;

            @On() buy(m: { event: string }, from: Ref<Visitor>): void {
              this.sold += 1;
              from.ticket({ event: m.event, serial: this.sold });
            }
          }
        `,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Visitor {
            abstract ticket(m: { event: string; serial: number }): void;
          }

          @Role()
          export class BoxOffice {
            private readonly sold = new Map<string, number>();

            @On() buy(m: { event: string }, from: Ref<Visitor>): void {
              const serial = (this.sold.get(m.event) ?? 0) + 1;
              this.sold.set(m.event, serial);
              from.ticket({ event: m.event, serial });
            }
          }
        `,
      },
      run: { client: { request: `this.boxOffice.buy({ event: n % 2 === 0 ? "opera" : "circus" });` } },
    }),
  },
  RVN302: {
    name: "whole-collection",
    severity: "error",
    group: "partitioning",
    title: "A collection that would be spread is used as a whole.",
    explanation:
      "Its size, its entries, clearing it or replacing it concern all partitions at once. Asked on one partition, the answer is about " +
      "a part; put together from all of them, it would be about no moment that ever was.",
    help: "Ask for single entries by key, or move the handler and the collection to a component that is not partitioned.",
    example: exampleOf({
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Client {
            abstract granted(m: { lock: string; yes: boolean }): void;
            abstract held(m: { locks: number }): void;
          }

          @Role()
          export class LockServer {
            private readonly owners = new Map<string, string>();

            @On() acquire(m: { lock: string }, from: Ref<Client>): void {
              const yes = !this.owners.has(m.lock);
              if (yes) this.owners.set(m.lock, from.id);
              from.granted({ lock: m.lock, yes });
            }

            @On() count(m: { request: string }, from: Ref<Client>): void {
              from.held({ locks: this.owners.size });
            }
          }
        `,
        plan: `plan(LockServer, { main: { by: { acquire: "lock", count: "request" }, into: 2 } })`,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Client {
            abstract granted(m: { lock: string; yes: boolean }): void;
            abstract held(m: { yes: boolean }): void;
          }

          @Role()
          export class LockServer {
            private readonly owners = new Map<string, string>();

            @On() acquire(m: { lock: string }, from: Ref<Client>): void {
              const yes = !this.owners.has(m.lock);
              if (yes) this.owners.set(m.lock, from.id);
              from.granted({ lock: m.lock, yes });
            }

            @On() ask(m: { lock: string }, from: Ref<Client>): void {
              from.held({ yes: this.owners.has(m.lock) });
            }
          }
        `,
        plan: `plan(LockServer, { main: { by: "lock", into: 2 } })`,
      },
      run: {
        client: {
          request: `this.lockServer.acquire({ lock: "l" + n });`,
          granted: `this.lockServer.count({ request: "a" });`,
        },
        rightClient: { request: `this.lockServer.acquire({ lock: "l" + n });`, granted: `this.lockServer.ask(m);` },
      },
    }),
  },
  RVN303: {
    name: "two-keys",
    severity: "error",
    group: "partitioning",
    title: "One handler touches the state of two keys.",
    explanation:
      "A message goes to one partition. The state of its other key is on another one, and what the handler does to it " +
      "would be done to a copy.",
    help: "Key everything that a message touches by one column, or send one message for each key.",
    example: exampleOf({
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Customer {
            abstract balance(m: { cents: number }): void;
          }

          @Role()
          export class Bank {
            private readonly balances = new Map<string, number>();

            @On() transfer(m: { from: string; to: string; cents: number }, from: Ref<Customer>): void {
              this.balances.set(m.from, (this.balances.get(m.from) ?? 0) - m.cents);
              const cents = (this.balances.get(m.to) ?? 0) + m.cents;
              this.balances.set(m.to, cents);
              from.balance({ cents });
            }
          }
        `,
        plan: `plan(Bank, { main: { by: "from", into: 2 } })`,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Customer {
            abstract balance(m: { cents: number }): void;
          }

          @Role()
          export class Bank {
            private readonly balances = new Map<string, number>();

            @On() deposit(m: { account: string; cents: number }, from: Ref<Customer>): void {
              const cents = (this.balances.get(m.account) ?? 0) + m.cents;
              this.balances.set(m.account, cents);
              from.balance({ cents });
            }

            @On() withdraw(m: { account: string; cents: number }, from: Ref<Customer>): void {
              const cents = (this.balances.get(m.account) ?? 0) - m.cents;
              this.balances.set(m.account, cents);
              from.balance({ cents });
            }
          }
        `,
        plan: `plan(Bank, { main: { by: "account", into: 2 } })`,
      },
      run: {
        client: { request: `this.bank.transfer({ from: "abcd"[n % 4], to: "abcd"[(n + 1) % 4], cents: 5 });` },
        rightClient: { request: `this.bank.deposit({ account: "abcd"[n % 4], cents: 5 });` },
      },
    }),
  },
  RVN308: {
    name: "key-per-element",
    severity: "error",
    group: "partitioning",
    title: "One message touches an entry for each element of a list.",
    explanation:
      "The entries are on several partitions and the message goes to one. Two orders that name the same two articles in different " +
      "order would both take the last of each.",
    help: "Send one message for each element, where they need not succeed together.",
    example: exampleOf({
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Customer {
            abstract taken(m: { article: string; sold: number }): void;
          }

          @Role()
          export class Shop {
            private readonly sold = new Map<string, number>();

            @On() order(m: { first: string; articles: readonly string[] }, from: Ref<Customer>): void {
              for (const article of m.articles) {
                const sold = (this.sold.get(article) ?? 0) + 1;
                this.sold.set(article, sold);
                from.taken({ article, sold });
              }
            }
          }
        `,
        plan: `plan(Shop, { main: { by: "first", into: 2 } })`,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Customer {
            abstract taken(m: { article: string; sold: number }): void;
          }

          @Role()
          export class Shop {
            private readonly sold = new Map<string, number>();

            @On() order(m: { article: string }, from: Ref<Customer>): void {
              const sold = (this.sold.get(m.article) ?? 0) + 1;
              this.sold.set(m.article, sold);
              from.taken({ article: m.article, sold });
            }
          }
        `,
        plan: `plan(Shop, { main: { by: "article", into: 2 } })`,
      },
      run: {
        client: {
          request: `this.shop.order(n % 2 === 0 ? { first: "pen", articles: ["pen", "ink"] } : { first: "ink", articles: ["ink", "pen"] });`,
        },
        rightClient: { request: `this.shop.order({ article: n % 2 === 0 ? "pen" : "ink" });` },
      },
    }),
  },
  RVN315: {
    name: "not-understood-spread",
    severity: "error",
    group: "partitioning",
    title: "What the analysis does not understand cannot be partitioned.",
    explanation:
      "An expression that the analysis does not follow may touch the state of any key, so it is not known which partition has it.",
    help: "Write the expression in a way that can be followed; `riven explain` on the folder lists what is not.",
    example: exampleOf({
      plan: `plan(Store, { main: { by: "to", into: 2 } })`,
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Client {
            abstract stored(m: { count: number }): void;
          }

          @Role()
          export class Store {
            private readonly boxes = new Map<string, { count: number }>();

            @On() move(m: { from: string; to: string }, from: Ref<Client>): void {
              const box = this.boxes.get(m.from) ?? { count: 0 };
              box.count += 1;
              this.boxes.set(m.to, box);
              from.stored({ count: box.count });
            }
          }
        `,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Client {
            abstract stored(m: { count: number }): void;
          }

          @Role()
          export class Store {
            private readonly boxes = new Map<string, { count: number }>();

            @On() put(m: { to: string }, from: Ref<Client>): void {
              const box = this.boxes.get(m.to) ?? { count: 0 };
              const count = box.count + 1;
              this.boxes.set(m.to, { count });
              from.stored({ count });
            }
          }
        `,
      },
      run: {
        client: { request: `this.store.move({ from: "abcd"[n % 4], to: "abcd"[(n + 1) % 4] });` },
        rightClient: { request: `this.store.put({ to: "abcd"[n % 4] });` },
      },
    }),
  },
} as const satisfies { readonly [code: `RVN3${number}`]: DiagnosticEntry };
