import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { poll, POLL_RUN, pollPlan } from "../../examples/protocols/poll.ts";
import { ts } from "../../examples/ts.ts";

/** What a component does with what it hears of in any order, and perhaps twice. */
export const orderOfArrivalCodes = {
  RVN217: {
    name: "edge-triggered",
    severity: "error",
    group: "decoupling",
    title: "A condition is tested in one handler and made true in another one.",
    explanation:
      "An `if` is tested when its handler runs, and not again. In one node the two halves of a condition arrive in some order, and the last one finds " +
      "it true. If one half is forwarded and comes late, the handler that tests has been and gone, and nobody acts.",
    help: "Test the condition in every handler that can make it true.",
    example: exampleOf({
      plan: `plan(Hotel, { reception: { moves: ["booked", "came", "welcomed", "arrive"] } })`,
      wrong: { protocol: hotel({}) },
      right: { protocol: hotel({ book: "this.welcome(m.room);" }) },
      run: { client: { request: `this.hotel.book({ room: "7" });`, confirmed: `this.hotel.arrive(m);` } },
    }),
  },
  RVN218: {
    name: "counts-repetitions",
    severity: "error",
    group: "decoupling",
    title: "A number is counted up by something that may arrive twice.",
    explanation:
      "What is forwarded is sent again until it is acknowledged, so it may come twice. A set does not mind. A counter counts twice, and a threshold is " +
      "reached with too few.",
    help: "Keep who was counted, in a set, and ask for its size.",
    example: exampleOf({
      plan: pollPlan("votes", "closed"),
      wrong: {
        protocol: poll({
          votes: "private readonly votes = new Map<string, number>();",
          count: ts`
            const votes = (this.votes.get(m.poll) ?? 0) + 1;
            this.votes.set(m.poll, votes);
            if (votes >= 2 && !this.closed.has(m.poll)) {
              this.closed.add(m.poll);
              for (const voter of this.voters) voter.closed({ poll: m.poll });
            }
          `,
        }),
      },
      right: { protocol: poll({}) },
      run: POLL_RUN,
    }),
  },
  RVN219: {
    name: "not-a-join",
    severity: "error",
    group: "decoupling",
    title: "What is written depends on the order in which messages arrive.",
    explanation:
      "The component hears of things in any order. A value that the last writer sets, or that the first one keeps, would be another one. Adding to a " +
      "set, a maximum, creating an empty entry: these come to the same in any order.",
    help: "Write what only grows, such as a set or a maximum; or hold messages back until the component has heard of the change (`hold: true`).",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Clerk {
          abstract noted(m: { approvals: number }): void;
          abstract settled(m: { claim: string; approved: boolean }): void;
        }

        @Role()
        export class Claims {
          private approvals = 0;
          private readonly settled = new Set<string>();
          private readonly clerks = peers(() => Clerk);

          @On() approve(m: { claim: string }, from: Ref<Clerk>): void {
            this.approvals += 1;
            from.noted({ approvals: this.approvals });
            if (this.settled.has(m.claim)) return;
            this.settled.add(m.claim);
            for (const clerk of this.clerks) clerk.settled({ claim: m.claim, approved: true });
          }

          @On() reject(m: { claim: string }): void {
            if (this.settled.has(m.claim)) return;
            this.settled.add(m.claim);
            for (const clerk of this.clerks) clerk.settled({ claim: m.claim, approved: false });
          }
        }
      `,
      wrong: { plan: `plan(Claims, { book: { moves: ["settled", "reject"] } })` },
      right: { plan: `plan(Claims, { book: { moves: ["settled", "reject"], hold: true } })` },
      run: {
        client: { request: `this.claims.approve({ claim: "c" });`, noted: `this.claims.reject({ claim: "c" });` },
      },
    }),
  },
  RVN220: {
    name: "not-up-closed",
    severity: "error",
    group: "decoupling",
    title: "Something happens because something else has not arrived yet.",
    explanation:
      "`!this.blocked.has(caller)` is true as long as the component has not heard of it: a call is put through after its caller was told to be blocked. " +
      "Conditions that stay true once they are true can only be late. Conditions that become false can be wrong.",
    help: "Hold messages back until the component has heard of the change (`hold: true`), or ask for what has arrived instead of what has not.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Subscriber {
          abstract blocked(m: { caller: string; entries: number }): void;
          abstract ringing(m: { caller: string }): void;
        }

        @Role()
        export class Exchange {
          private entries = 0;
          private readonly blocked = new Set<string>();

          @On() block(m: { caller: string }, from: Ref<Subscriber>): void {
            this.entries += 1;
            this.blocked.add(m.caller);
            from.blocked({ caller: m.caller, entries: this.entries });
          }

          @On() call(m: { caller: string }, from: Ref<Subscriber>): void {
            if (!this.blocked.has(m.caller)) from.ringing(m);
          }
        }
      `,
      wrong: { plan: `plan(Exchange, { switchboard: { moves: ["call"] } })` },
      right: { plan: `plan(Exchange, { switchboard: { moves: ["call"], hold: true } })` },
      run: {
        client: {
          request: `this.exchange.block({ caller: "ann" });`,
          blocked: `this.exchange.call({ caller: m.caller });`,
        },
      },
    }),
  },
  RVN221: {
    name: "state-in-output",
    severity: "error",
    group: "decoupling",
    title: "A message would carry what a component happens to know at that moment.",
    explanation:
      "What a component has heard of by then is not what one node would have known. So it may decide that something is sent, once enough is there, but " +
      "it may not show in what is sent, nor in where it goes to.",
    help: "Send what was received, or what follows from the key; or leave the state where the message is handled.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Voter {
          abstract noted(m: { turnout: number }): void;
          abstract closed(m: { votes: number }): void;
        }

        @Role()
        export class Station {
          private turnout = 0;
          private readonly votes = new Map<string, Set<string>>();
          private readonly done = new Set<string>();
          private readonly voters = peers(() => Voter);

          @On() vote(m: { poll: string; name: string }, from: Ref<Voter>): void {
            this.turnout += 1;
            from.noted({ turnout: this.turnout });
            const names = this.votes.get(m.poll) ?? new Set<string>();
            this.votes.set(m.poll, names.add(m.name));
          }

          @On() close(m: { poll: string }): void {
            const names = this.votes.get(m.poll) ?? new Set<string>();
            this.votes.set(m.poll, names);
            if (this.done.has(m.poll)) return;
            this.done.add(m.poll);
            for (const voter of this.voters) voter.closed({ votes: names.size });
          }
        }
      `,
      wrong: { plan: `plan(Station, { tally: { moves: ["votes", "done", "close"] } })` },
      right: { plan: `plan(Station, { tally: { moves: ["votes", "done", "close"], hold: true } })` },
      run: {
        client: {
          request: `this.station.vote({ poll: "p", name: "ann" });`,
          noted: `this.station.close({ poll: "p" });`,
        },
      },
    }),
  },
  RVN222: {
    name: "fires-again",
    severity: "error",
    group: "decoupling",
    title: "Something that is to happen once would happen again.",
    explanation:
      "A threshold stays reached. What comes after it, or comes twice, finds it reached again, and the result is announced again.",
    help: "Guard it by a set of what is done, and add to the set in the same handler.",
    example: exampleOf({
      wrong: {
        plan: pollPlan("votes"),
        protocol: poll({
          count: ts`
            const names = this.votes.get(m.poll) ?? new Set<string>();
            this.votes.set(m.poll, names.add(m.name));
            if (names.size >= 2) for (const voter of this.voters) voter.closed({ poll: m.poll });
          `,
          closed: "",
        }),
      },
      right: { plan: pollPlan("votes", "closed"), protocol: poll({}) },
      run: POLL_RUN,
    }),
  },
  RVN223: {
    name: "forgotten-too-early",
    severity: "error",
    group: "decoupling",
    title: "An entry is deleted that something still under way has to find.",
    explanation:
      "When everything arrives at one node, an entry may be deleted as soon as it has served. When a part arrives by another way, it may come later: it " +
      "starts a new entry, is lost, or sets off again what had been done.",
    help: "Keep a small mark of what is done, such as the key in a set, and ask for it before the entry is used.",
    example: exampleOf({
      wrong: {
        plan: pollPlan("votes"),
        protocol: poll({
          count: ts`
            const names = this.votes.get(m.poll) ?? new Set<string>();
            this.votes.set(m.poll, names.add(m.name));
            if (names.size >= 2) {
              this.votes.delete(m.poll);
              for (const voter of this.voters) voter.closed({ poll: m.poll });
            }
          `,
          closed: "",
        }),
      },
      right: { plan: pollPlan("votes", "closed"), protocol: poll({}) },
      run: POLL_RUN,
    }),
  },
  RVN224: {
    name: "output-not-of-key",
    severity: "error",
    group: "decoupling",
    title: "What is sent once for a key depends on which message comes last.",
    explanation:
      "The last message that was needed sets it off, and which one that is depends on the order of arrival. So what is sent, and to whom, must be the " +
      "same for all of them.",
    help: "Make what differs a part of the key, or leave it out.",
    example: exampleOf({
      plan: pollPlan("votes", "closed"),
      wrong: { protocol: poll({ result: "{ poll: m.poll, last: m.name }", columns: "poll: string; last: string" }) },
      right: { protocol: poll({}) },
      run: POLL_RUN,
    }),
  },
  RVN225: {
    name: "order-observed",
    severity: "error",
    group: "decoupling",
    title: "A result depends on the order in which messages arrive.",
    explanation:
      "Collections are gone through in the order in which they were filled. In a component that hears of things in any order this is another order: " +
      "the first entry is not the first.",
    help: "Sort by something in the entries, or treat them all alike.",
    example: exampleOf({
      plan: pollPlan("votes", "closed"),
      wrong: {
        protocol: poll({
          result: "{ poll: m.poll, names: [...names] }",
          columns: "poll: string; names: readonly string[]",
        }),
      },
      right: { protocol: poll({}) },
      run: POLL_RUN,
    }),
  },
} as const satisfies { readonly [code: `RVN2${number}`]: DiagnosticEntry };

/** Guests are welcomed when they are booked and have come. */
function hotel({ book = "" }: { readonly book?: string }): string {
  const test = book === "" ? "" : `\n    ${book}`;
  return ts`
    @Role({ external: true })
    export abstract class Guest {
      abstract confirmed(m: { room: string; bookings: number }): void;
      abstract welcome(m: { room: string }): void;
    }

    @Role()
    export class Hotel {
      private bookings = 0;
      private readonly booked = new Set<string>();
      private readonly came = new Set<string>();
      private readonly welcomed = new Set<string>();
      private readonly guests = peers(() => Guest);

      @On() book(m: { room: string }, from: Ref<Guest>): void {
        this.bookings += 1;
        from.confirmed({ room: m.room, bookings: this.bookings });
        this.booked.add(m.room);${test}
      }

      @On() arrive(m: { room: string }): void {
        this.came.add(m.room);
        this.welcome(m.room);
      }

      private welcome(room: string): void {
        if (this.booked.has(room) && this.came.has(room) && !this.welcomed.has(room)) {
          this.welcomed.add(room);
          for (const guest of this.guests) guest.welcome({ room });
        }
      }
    }
  `;
}
