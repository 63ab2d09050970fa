import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

const PLACE = "export const place = injective((slot: number, ballot: number): string => `${slot}/${ballot}`);\n\n";

/** Keys that are computed from the columns of a message. */
export const keyFunctionCodes = {
  RVN306: {
    name: "derived-key",
    severity: "error",
    group: "partitioning",
    title: "The state is kept under something that is computed from the message.",
    explanation:
      "Two messages may differ in the column and have one key: `Anna` and `anna` are one entry. Routed by the column they go to two partitions. " +
      "What can be routed by is the function itself, if senders can compute it.",
    help: "Partition by the function (`by: (m) => m.name.toLowerCase()`), or let the message carry the key as a column.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Guest {
          abstract visits(m: { n: number }): void;
        }

        @Role()
        export class Door {
          private readonly visits = new Map<string, number>();

          @On() enter(m: { name: string }, from: Ref<Guest>): void {
            const name = m.name.toLowerCase();
            const n = (this.visits.get(name) ?? 0) + 1;
            this.visits.set(name, n);
            from.visits({ n });
          }
        }
      `,
      wrong: { plan: `plan(Door, { main: { by: "name", into: 2 } })` },
      right: { plan: `plan(Door, { main: { by: (m) => m.name.toLowerCase(), into: 2 } })` },
      run: { client: { request: `this.door.enter({ name: ["Anna", "anna", "ANNA"][n % 3] });` } },
    }),
  },
  RVN320: {
    name: "senders-cannot-compute",
    severity: "error",
    group: "partitioning",
    title: "Senders cannot compute what the messages would be routed by.",
    explanation:
      "The sender of a message chooses its partition, so it has to evaluate the function that the state is keyed by: an exported one, of columns that " +
      "are strings, numbers, bigints or booleans, which has a result for all of them. If it threw, the sender would fail where the receiver would have.",
    help: "Export the function, let it have a result for every argument, or let the message carry the result as a column.",
    scenario: {
      participants: ["sender", "receiver"],
      steps: [
        {
          at: "sender",
          notes: [
            "computes the key of a message",
            "the function throws for this one",
            "everything that the handler did is undone",
          ],
        },
        { from: "sender", to: "receiver", message: "the message, which never leaves" },
      ],
      outcome:
        "That is with a function that can throw. As the protocol is written, the receiver fails, and what the sender has done stands.",
    },
    notShown:
      "No run of the example below shows anything wrong: its function has a result for every text, and the senders get the same as the receiver. The compiler " +
      "knows that of some operations only, and a list's length is not among them.",
    example: exampleOf({
      wrong: {
        protocol: titles("m: { title: string }", 'm.title.split(" ").length'),
        plan: `plan(Titles, { main: { by: (m) => m.title.split(" ").length, into: 2 } })`,
      },
      right: {
        protocol: titles("m: { title: string; words: number }", "m.words"),
        plan: `plan(Titles, { main: { by: "words", into: 2 } })`,
      },
    }),
  },
  RVN321: {
    name: "composite-key",
    severity: "error",
    group: "partitioning",
    title: "A part of a composite key cannot be told from the key.",
    explanation:
      "State under a key that is put together from parts can be spread by one part, if the key tells what the part was. Two texts that are joined do not " +
      'tell where the first one ends: "a" and "bc" give the same key as "ab" and "c". Nor do numbers without anything between them.',
    help: "Use nested maps, `JSON.stringify([a, b])` for texts, or a separator that no number has.",
    example: exampleOf({
      plan: `plan(Quotas, { main: { by: "tenant", into: 2 } })`,
      wrong: { protocol: quotas("\`\${m.tenant}\${m.user}\`") },
      right: { protocol: quotas("JSON.stringify([m.tenant, m.user])") },
      run: {
        client: {
          request: `this.quotas.use(n % 2 === 0 ? { tenant: "a", user: "bc" } : { tenant: "ab", user: "c" });`,
        },
      },
    }),
  },
  RVN322: {
    name: "another-function",
    severity: "error",
    group: "partitioning",
    title: "State is kept under one function of the message, and would be routed by another one.",
    explanation:
      "Messages that touch one entry have to go to one partition. That two functions have equal results, or that one function has equal results for two " +
      "columns, does not follow from the code.",
    help: "Key all that a message touches by the same function of the same columns.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Client {
          abstract counted(m: { texts: number }): void;
        }

        @Role()
        export class Texts {
          private readonly byLength = new Map<number, number>();

          @On() count(m: { text: string }, from: Ref<Client>): void {
            const texts = (this.byLength.get(m.text.length) ?? 0) + 1;
            this.byLength.set(m.text.length, texts);
            from.counted({ texts });
          }
        }
      `,
      wrong: { plan: `plan(Texts, { main: { by: (m) => m.text.charCodeAt(0), into: 2 } })` },
      right: { plan: `plan(Texts, { main: { by: (m) => m.text.length, into: 2 } })` },
      run: { client: { request: `this.texts.count({ text: ["ab", "bc", "cd"][n % 3] });` } },
    }),
  },
  RVN323: {
    name: "unproved-dependency",
    severity: "error",
    group: "partitioning",
    title: "Not every sender sees to it that one column is a function of another.",
    explanation:
      "A column may stand for a function of other columns when every statement that sends the message computes it so, or passes on what was computed so. " +
      "Clients may send anything, and what was read from state was put there by other messages.",
    help: "Compute the column wherever the message is sent, or compute the key at the receiver and partition by the function.",
    example: exampleOf({
      plan: `plan(Library, { main: { by: "letter", into: 2 } })`,
      wrong: { protocol: library("m: { title: string; letter: string }", "m.letter") },
      right: { protocol: library("m: { title: string }", "firstLetter(m.title)") },
      run: { client: { request: `this.importer.load({ title: "Emma", letter: "abc"[n % 3] });` } },
    }),
  },
  RVN324: {
    name: "dependency-rests-on-component",
    severity: "error",
    group: "partitioning",
    title: "A promised dependency may hold only while the component is one process.",
    explanation:
      "`@Determines` says that the senders see to it. When they can do so only because the component always answers the same (the first writer wins), then " +
      "partitions, each of which has a first writer, would make it false: the promise cannot be used to make them.",
    help: "Partition by the column that determines the other one.",
    scenario: {
      participants: ["client-1", "register, partition 0", "client-2", "register, partition 1"],
      steps: [
        { from: "client-1", to: "register, partition 0", message: 'claim({ slot: 1, value: "a" })' },
        { at: "register, partition 0", notes: ['sets first[1] to "a"'] },
        { from: "register, partition 0", to: "client-1", message: 'granted({ slot: 1, value: "a" })' },
        { from: "client-2", to: "register, partition 1", message: 'claim({ slot: 1, value: "b" })' },
        { at: "register, partition 1", notes: ["first[1] is undefined", 'sets first[1] to "b"'] },
        { from: "register, partition 1", to: "client-2", message: 'granted({ slot: 1, value: "b" })' },
      ],
      outcome:
        'As it is written, the protocol grants "a" to both: clients that count on that to agree on a value no longer do.',
    },
    notShown:
      "No run shows it: for partitions to go wrong it takes two messages with one slot and two values, and these break the promise in the protocol as it is " +
      "written, too. The proof is what fails: the partitions would be right if the promise held, and it would hold if they were right.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Client {
          abstract granted(m: { slot: number; value: string }): void;
        }

        @Role()
        export class Register {
          private readonly first = new Map<number, string>();

          @On() @Determines("slot", "value") claim(m: { slot: number; value: string }, from: Ref<Client>): void {
            const value = this.first.get(m.slot) ?? m.value;
            this.first.set(m.slot, value);
            from.granted({ slot: m.slot, value });
          }
        }
      `,
      wrong: { plan: `plan(Register, { main: { by: "value", into: 2 } })` },
      right: { plan: `plan(Register, { main: { by: "slot", into: 2 } })` },
    }),
  },
  RVN325: {
    name: "owner-unknown",
    severity: "error",
    group: "partitioning",
    title: "The partition of a durable entry could not be found from its key.",
    explanation:
      "Data on storage has to be moved when the number of partitions changes. Which partition an entry belongs to must follow from its key, by something " +
      "that can be computed: a part of a template can be read again, the arguments of an `injective` function cannot.",
    help: "Keep the state in nested maps, first by what it is spread by.",
    scenario: {
      participants: ["client-1", "log, partition 1", "log, partition 2"],
      steps: [
        { from: "client-1", to: "log, partition 1", message: 'accept({ slot: 5, ballot: 1, value: "a" })' },
        { at: "log, partition 1", notes: ['stores "a" under place(5, 1)'] },
        { from: "log, partition 1", to: "client-1", message: "accepted({ slot: 5 })" },
        {
          at: "log, partition 1",
          notes: ["starts again, as one of three partitions", "cannot tell the slot of the entry from its key"],
        },
        { at: "log, partition 2", notes: ["gets the messages about slot 5 now", "has no entry for it"] },
      ],
      outcome: "What was accepted is not where it would be looked for.",
    },
    notShown:
      "No run shows it, because the number of partitions does not change while the system runs: it goes wrong when the files of two partitions are given to three.",
    example: exampleOf({
      plan: `plan(Log, { main: { by: "slot", into: 2 } })`,
      wrong: { protocol: log("new Map<string, string>()", "this.log.set(place(m.slot, m.ballot), m.value);", PLACE) },
      right: {
        protocol: log(
          "new Map<number, Map<number, string>>()",
          ts`
            const ballots = this.log.get(m.slot) ?? new Map<number, string>();
            this.log.set(m.slot, ballots.set(m.ballot, m.value));
          `,
          "",
        ),
      },
    }),
  },
} as const satisfies { readonly [code: `RVN3${number}`]: DiagnosticEntry };

function titles(message: string, words: string): string {
  return ts`
    @Role({ external: true })
    export abstract class Reader {
      abstract counted(m: { titles: number }): void;
    }

    @Role()
    export class Titles {
      private readonly byWords = new Map<number, number>();

      @On() count(${message}, from: Ref<Reader>): void {
        const words = ${words};
        const titles = (this.byWords.get(words) ?? 0) + 1;
        this.byWords.set(words, titles);
        from.counted({ titles });
      }
    }
  `;
}

function quotas(key: string): string {
  return ts`
    @Role({ external: true })
    export abstract class Client {
      abstract used(m: { times: number }): void;
    }

    @Role()
    export class Quotas {
      private readonly used = new Map<string, number>();

      @On() use(m: { tenant: string; user: string }, from: Ref<Client>): void {
        const key = ${key};
        const times = (this.used.get(key) ?? 0) + 1;
        this.used.set(key, times);
        from.used({ times });
      }
    }
  `;
}

function library(loaded: string, letter: string): string {
  return ts`
    export function firstLetter(title: string): string {
      return title.slice(0, 1).toLowerCase();
    }

    @Role({ external: true })
    export abstract class Client {
      abstract kept(m: { books: number }): void;
    }

    @Role()
    export class Editor {
      private readonly library = peer(() => Library);

      @On() write(m: { title: string }, from: Ref<Client>): void {
        this.library.keep({ client: from.id, title: m.title, letter: firstLetter(m.title) });
      }
    }

    @Role()
    export class Importer {
      private readonly library = peer(() => Library);

      @On() load(${loaded}, from: Ref<Client>): void {
        this.library.keep({ client: from.id, title: m.title, letter: ${letter} });
      }
    }

    @Role()
    export class Library {
      private readonly books = new Map<string, number>();
      private readonly clients = peers(() => Client);

      @On() keep(m: { client: string; title: string; letter: string }, _from: Ref<Editor | Importer>): void {
        const books = (this.books.get(firstLetter(m.title)) ?? 0) + 1;
        this.books.set(firstLetter(m.title), books);
        this.clients.at(m.client).kept({ books });
      }
    }
  `;
}

function log(container: string, write: string, before: string): string {
  return (
    before +
    ts`
    @Role({ external: true })
    export abstract class Client {
      abstract accepted(m: { slot: number }): void;
    }

    @Role()
    export class Log {
      @Durable() private readonly log = ${container};

      @On() accept(m: { slot: number; ballot: number; value: string }, from: Ref<Client>): void {
        ${write}
        from.accepted({ slot: m.slot });
      }
    }
  `
  );
}
