import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { acceptor, ACCEPTOR_PLAN, ACCEPTOR_RUN } from "../../examples/protocols/acceptor.ts";
import { ts } from "../../examples/ts.ts";

const START = ts`
  @OnStart() open(): void {
    this.epoch = 7;
  }

  @On()
`;

/** RVN33x: why state of which the node has one may not have a copy on every partition, beside what is spread. */
export const copyCodes = {
  RVN330: {
    name: "writes-a-copy-by-key",
    severity: "error",
    group: "partitioning",
    title: "A message for one key also changes state that every partition would have a copy of.",
    explanation:
      "State without a key can have a copy on every partition if it is rarely written: whatever writes it runs on all of them, one " +
      "message after the other, while the partitions stand still. A handler that also touches the entry of one key would " +
      "have every such message run everywhere, and nothing would be spread any more.",
    help:
      "Change it in a handler of its own, which touches no single entry, and only compare with it where there is a key. An " +
      "acceptor need not promise when it accepts: the strict form ignores lower ballots, and answers higher ones with a rejection.",
    example: exampleOf({
      plan: ACCEPTOR_PLAN,
      wrong: {
        protocol: acceptor({
          accept: ts`
            if (m.ballot < this.ballot) return from.rejected({ ballot: this.ballot });
            this.ballot = m.ballot;
            this.log.set(m.slot, m);
            from.accepted({ slot: m.slot });
          `,
        }),
      },
      right: { protocol: acceptor({}) },
      run: {
        client: {
          request: `if (n % 2 === 0) this.acceptor.prepare({ ballot: n + 1 }); else this.acceptor.accept({ slot: 5, ballot: n + 1 });`,
        },
      },
    }),
  },
  RVN331: {
    name: "copy-depends-on-entries",
    severity: "error",
    group: "partitioning",
    title: "State that every partition would have a copy of is computed from entries that are spread.",
    explanation:
      "All copies have to stay the same. Each partition sees its own entries only, so a value that is computed from them, or a " +
      "change that happens if there are any, would be another one on each.",
    help: "Compute it from the message and from other state of which there are copies, or keep it per key.",
    example: exampleOf({
      plan: ACCEPTOR_PLAN,
      wrong: {
        protocol: acceptor({
          prepare: ts`
            if (m.ballot <= this.ballot) return from.rejected({ ballot: this.ballot });
            this.ballot = Math.max(m.ballot, ...this.log.keys());
            from.promised({ log: [...this.log.values()].sort((a, b) => a.slot - b.slot) });
          `,
        }),
      },
      right: { protocol: acceptor({}) },
      run: ACCEPTOR_RUN,
    }),
  },
  RVN332: {
    name: "seal-not-a-union",
    severity: "error",
    group: "partitioning",
    title: "A message sums up all entries, and each partition knows only its own.",
    explanation:
      "A list, a map, a set or a record of all entries can be sent in parts, which the receiver's runtime puts together. A size, a " +
      "sum, a maximum, or the first entry cannot: each partition knows it of its own entries only.",
    help: "Send the entries, and let the receiver count; or leave the handler and the state in one instance.",
    example: exampleOf({
      plan: ACCEPTOR_PLAN,
      wrong: { protocol: acceptor({ columns: "accepted: number", promise: "accepted: this.log.size" }) },
      right: { protocol: acceptor({}) },
      run: ACCEPTOR_RUN,
    }),
  },
  RVN333: {
    name: "sent-by-entries",
    severity: "error",
    group: "partitioning",
    title: "Whether a message is sent, or to whom, depends on all entries together.",
    explanation:
      "Each partition sees its own entries only. One of them would find the condition true, and another one not.",
    help: "Send in any case, and let the receiver see whether there is something in it; or send for each entry in a loop over all.",
    example: exampleOf({
      plan: ACCEPTOR_PLAN,
      wrong: {
        protocol: acceptor({
          prepare: ts`
            if (m.ballot <= this.ballot) return from.rejected({ ballot: this.ballot });
            this.ballot = m.ballot;
            const log = [...this.log.values()].sort((a, b) => a.slot - b.slot);
            if (log.length > 0) from.promised({ log });
          `,
        }),
      },
      right: { protocol: acceptor({}) },
      run: ACCEPTOR_RUN,
    }),
  },
  RVN334: {
    name: "entries-not-apart",
    severity: "error",
    group: "partitioning",
    title: "A loop over all entries does something that is not about its own entry.",
    explanation:
      "Every partition goes through its own entries. What a turn changes, and what it looks at, has to belong to its own entry, to the message, or to " +
      "what every partition has a copy of; nothing may be carried from turn to turn.",
    help: "Use in each turn only what is kept under the key of its entry.",
    example: exampleOf({
      plan: ACCEPTOR_PLAN,
      wrong: { protocol: acceptor({ prepare: forgetting("this.log.delete(slot - 1)") }) },
      right: { protocol: acceptor({ prepare: forgetting("this.log.delete(slot)") }) },
      run: ACCEPTOR_RUN,
    }),
  },
  RVN335: {
    name: "sealed-order-seen",
    severity: "error",
    group: "partitioning",
    title: "A receiver depends on the order of a list that is put together from partitions.",
    explanation:
      "The parts of the list come one after another, in the order of the partitions, and not in the order in which the entries were " +
      "made. Who takes the first, numbers them, keeps the list, or lets later elements overwrite earlier ones would do what it never did before. " +
      "An external role can also observe the iteration order of a `Map`, a `Set` or a record.",
    help:
      "Sort the list by the key of the entries where it is sent (`.sort((a, b) => a.slot - b.slot)`), and build a map, set or record " +
      "from the sorted list. If the receiver is not external, you can also send a map, or let each turn of " +
      "the receiver's loop touch only what is kept under the key of its element.",
    example: exampleOf({
      plan: ACCEPTOR_PLAN,
      wrong: { protocol: acceptor({ promise: "log: [...this.log.values()]" }) },
      right: { protocol: acceptor({}) },
      run: ACCEPTOR_RUN,
    }),
  },
  RVN336: {
    name: "mixed-durability",
    severity: "error",
    group: "partitioning",
    title: "Some of the state survives a crash and some does not, where partitions have copies.",
    explanation:
      "What all partitions do is written down once, and repeated where it is missing when the node comes back. Repeated on state of which a " +
      "part survived and a part did not, it would come to something else than before.",
    help: "Make all state of the component `@Durable()`, or none; or move what differs to a component of its own.",
    example: exampleOf({
      plan: `plan(Marks, { main: { by: "key", into: 2 } })`,
      wrong: { protocol: marks("private epoch = 0;") },
      right: { protocol: marks("@Durable() private epoch = 0;") },
      run: { client: { request: `this.marks.begin({});` }, faults: true },
    }),
  },
  RVN337: {
    name: "throws-by-entry",
    severity: "error",
    group: "partitioning",
    title: "A handler that runs on every partition may throw on some of them only.",
    explanation:
      "A handler that throws is undone. Undone on one partition, and done on the others, the copies would differ.",
    help: "Throw before anything depends on entries, or send a message that says what is wrong.",
    example: exampleOf({
      plan: ACCEPTOR_PLAN,
      wrong: {
        protocol: acceptor({
          prepare: ts`
            this.ballot = m.ballot;
            for (const entry of this.log.values()) if (entry.ballot < m.ballot) throw new Error("not chosen yet");
          `,
        }),
      },
      right: { protocol: acceptor({}) },
      run: ACCEPTOR_RUN,
    }),
  },
  RVN338: {
    name: "runs-once",
    severity: "error",
    group: "partitioning",
    title: "Something that a node does once would be done by every partition.",
    explanation:
      "A handler that changes a copy, or concerns all entries, runs on every partition. What it does at the start of the node, a record in a journal, a " +
      "one-shot timer without a key, or a forward to another component would come from each of them.",
    help: "Do it in a handler that runs on one partition, or leave the handler in a component that is not partitioned.",
    example: exampleOf({
      plan: `plan(Marks, { main: { by: "key", into: 2 } })`,
      wrong: { protocol: marks("private epoch = 0;", "", START) },
      right: { protocol: marks("private epoch = 7;", "") },
      run: {
        client: { request: `if (n % 3 === 2) this.marks.begin({}); else this.marks.put({ key: "k" + (n % 2) });` },
      },
    }),
  },
  RVN339: {
    name: "sent-both-ways",
    severity: "error",
    group: "partitioning",
    title: "One message is sent by one partition in one place, and by all of them in another.",
    explanation:
      "Whether one partition sends a message or all of them is known by the name of the message. Under one name, the receiver could not tell " +
      "a message from a part of one.",
    help: "Give the two messages different names.",
    example: exampleOf({
      plan: ACCEPTOR_PLAN,
      wrong: {
        protocol: acceptor({
          prepare: ts`
            if (m.ballot <= this.ballot) return from.promised({ log: [{ slot: 0, ballot: this.ballot }] });
            this.ballot = m.ballot;
            from.promised({ log: [...this.log.values()].sort((a, b) => a.slot - b.slot) });
          `,
        }),
      },
      right: { protocol: acceptor({}) },
      run: { client: { request: `this.acceptor.prepare({ ballot: n });` } },
    }),
  },
  RVN340: {
    name: "entries-from-the-start",
    severity: "error",
    group: "partitioning",
    title: "A collection that is spread and used as a whole does not start empty.",
    explanation:
      "Every partition starts with what the class says. Entries that are there from the start would be on all of them, and be listed once for each.",
    help: "Start empty, and put the entries in with messages.",
    example: exampleOf({
      plan: ACCEPTOR_PLAN,
      wrong: {
        protocol: acceptor({
          log: "private readonly log = new Map<number, Entry>([[0, { slot: 0, ballot: 0 }]]);",
        }),
      },
      right: { protocol: acceptor({}) },
      run: ACCEPTOR_RUN,
    }),
  },
} as const satisfies { readonly [code: `RVN33${number}` | `RVN34${number}`]: DiagnosticEntry };

function forgetting(forget: string): string {
  return ts`
    if (m.ballot <= this.ballot) return from.rejected({ ballot: this.ballot });
    this.ballot = m.ballot;
    for (const [slot, entry] of this.log) if (entry.ballot < m.ballot) ${forget};
    from.promised({ log: [...this.log.values()].sort((a, b) => a.slot - b.slot) });
  `;
}

/** Rows are marked with the epoch, of which there is one. */
function marks(epoch: string, durable = "@Durable() ", start = "@On()"): string {
  return ts`
    @Role({ external: true })
    export abstract class Client {
      abstract marked(m: { epoch: number }): void;
    }

    @Role()
    export class Marks {
      ${epoch}
      ${durable}private readonly rows = new Map<string, number>();

      ${start} put(m: { key: string }, from: Ref<Client>): void {
        this.rows.set(m.key, this.epoch);
        from.marked({ epoch: this.epoch });
      }

      @On() begin(_m: object, from: Ref<Client>): void {
        this.epoch += 1;
        from.marked({ epoch: this.epoch });
      }
    }
  `;
}
