import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

/** The classes of roles and their members. */
export const roleCodes = {
  RVN106: {
    name: "static-state",
    severity: "error",
    group: "language",
    title: "A role has static state.",
    explanation:
      "A static field exists once per process: all nodes in one process share it, and nodes in different " +
      "processes do not. The same protocol would behave differently in a simulation and in production.",
    help: "Make it a private field, or a constant at the top of the module when it never changes.",
    scenario: {
      participants: ["client-1", "leader-1", "leader-2"],
      steps: [
        { from: "client-1", to: "leader-1", message: 'propose({ id: "a" })' },
        { at: "leader-1", notes: ["Leader.count is 0", "sets Leader.count to 1"] },
        { from: "client-1", to: "leader-2", message: 'propose({ id: "b" })' },
        {
          at: "leader-2",
          notes: ["Leader.count is 1 in the process of leader-1", "Leader.count is 0 in any other process"],
        },
      ],
      outcome: "What leader-2 does depends on where it runs.",
    },
    example: exampleOf({
      wrong: {
        members: ts`
          private static count = 0;

          @On() propose(m: { id: string }): void {
            Leader.count += m.id.length;
          }
        `,
      },
      right: {
        members: ts`
          private count = 0;

          @On() propose(m: { id: string }): void {
            this.count += m.id.length;
          }
        `,
      },
    }),
  },
  RVN107: {
    name: "static-member",
    severity: "warning",
    group: "language",
    title: "A role has a static constant or a static method.",
    explanation:
      "It runs, but each component of a rewritten role is a class of its own, and a static member belongs to " +
      "one class. So the role is not rewritten.",
    help: "Move it to the top of the module: constants and pure functions there are fine.",
    example: exampleOf({
      wrong: {
        members: ts`
          private static readonly LIMIT = 3;

          @On() propose(m: { id: string }, from: Ref<Client>): void {
            if (m.id.length < Leader.LIMIT) from.decided(m);
          }
        `,
      },
      right: {
        members: ts`
          private readonly limit = 3;

          @On() propose(m: { id: string }, from: Ref<Client>): void {
            if (m.id.length < this.limit) from.decided(m);
          }
        `,
      },
    }),
  },
  RVN109: {
    name: "hash-private",
    severity: "error",
    group: "language",
    title: "A member is private by `#`.",
    explanation:
      "The recorder, on which the checks of a rewrite rely, stands between a handler and the fields of its " +
      "node. JavaScript lets nothing stand between a class and its `#` members: the recorder would not see " +
      "them, and the verdict of a check would be void.",
    help: "Declare it `private` instead.",
    example: exampleOf({
      wrong: {
        members: ts`
          #round = 0;

          @On() propose(m: { id: string }): void {
            this.#round += m.id.length;
          }
        `,
      },
      right: {
        members: ts`
          private round = 0;

          @On() propose(m: { id: string }): void {
            this.round += m.id.length;
          }
        `,
      },
    }),
  },
  RVN110: {
    name: "public-helper",
    severity: "error",
    group: "language",
    title: "A public method is neither a handler nor a timer.",
    explanation:
      "The public methods of a role are what other roles can send to it. A helper that is public can be called " +
      "on a `Ref`, type-checks, and is a message that nobody handles.",
    help: "Make it private, or mark it with `@On()` if it is meant to be a message.",
    example: exampleOf({
      wrong: {
        members: ts`
          isReady(): boolean {
            return true;
          }
        `,
      },
      right: {
        members: ts`
          private isReady(): boolean {
            return true;
          }
        `,
      },
    }),
  },
  RVN111: {
    name: "public-field",
    severity: "warning",
    group: "language",
    title: "A field that changes is public.",
    explanation:
      "State belongs to one node, and only its handlers change it. A public field invites others to change it " +
      "without a message, which neither a transport nor a rewrite would carry out.",
    help: "Make it private.",
    example: exampleOf({
      wrong: { members: "round = 0;" },
      right: { members: "private round = 0;" },
    }),
  },
  RVN119: {
    name: "computed-decorator",
    severity: "error",
    group: "language",
    title: "An argument of a decorator is computed.",
    explanation:
      "The compiler reads decorators from the source and does not run them. A value that has to be evaluated is " +
      "not known to it, and the rewritten protocol would not be the one that runs.",
    help: "Write the value out.",
    example: exampleOf({
      wrong: { members: "@Every(10 * 60) tick(): void {}" },
      right: { members: "@Every(600) tick(): void {}" },
    }),
  },
  RVN120: {
    name: "decorator-misused",
    severity: "error",
    group: "language",
    title: "Decorators contradict each other, or have values that make no sense.",
    explanation:
      "A method is started by messages, by a timer, or by the start or the recovery of its node: by one of them. `@Fifo` orders " +
      "messages, so it belongs to a handler, and a timer needs a period greater than zero.",
    help: "Keep the decorator that is meant; share code between two triggers in a private method.",
    example: exampleOf({
      wrong: { members: "@On() @Every(100) tick(): void {}" },
      right: { members: "@Every(100) tick(): void {}" },
    }),
  },
  RVN130: {
    name: "role-not-exported",
    severity: "warning",
    group: "language",
    title: "A role is not exported.",
    explanation:
      "The generated components, and the routing table, refer to the classes of the protocol. They can only " +
      "import what is exported.",
    help: "Export the class.",
    example: exampleOf({
      wrong: {
        classes: ts`
          @Role()
          class Observer {
            @On() seen(m: { id: string }, from: Ref<Client>): void {
              from.decided(m);
            }
          }
        `,
      },
      right: {
        classes: ts`
          @Role()
          export class Observer {
            @On() seen(m: { id: string }, from: Ref<Client>): void {
              from.decided(m);
            }
          }
        `,
      },
    }),
  },
  RVN131: {
    name: "external-role-shape",
    severity: "error",
    group: "language",
    title: "An external role has more than abstract methods.",
    explanation:
      "An external role stands for what is outside the system: the application supplies what happens there. Its " +
      "class says which messages it receives, as abstract methods, and nothing else; what else it declared " +
      "would be taken for part of the protocol.",
    help:
      "Make the class and its methods abstract, and put the rest into the class of the application that extends " +
      "it.",
    example: exampleOf({
      wrong: {
        classes: ts`
          @Role({ external: true })
          export abstract class User {
            private seen = 0;
            abstract answer(m: { id: string }): void;
          }
        `,
      },
      right: {
        classes: ts`
          @Role({ external: true })
          export abstract class User {
            abstract answer(m: { id: string }): void;
          }
        `,
      },
    }),
  },
  RVN133: {
    name: "role-name",
    severity: "error",
    group: "language",
    title: "A role has no name of its own.",
    explanation:
      "Messages are addressed by the name of the role, and generated files are called after it. Roles are named " +
      "after their classes.",
    help: "Give the class a name that no other role of the protocol has.",
    example: exampleOf({
      wrong: {
        classes: ts`
          @Role()
          export default class {
            @On() seen(m: { id: string }, from: Ref<Client>): void {
              from.decided(m);
            }
          }
        `,
      },
      right: {
        classes: ts`
          @Role()
          export default class Observer {
            @On() seen(m: { id: string }, from: Ref<Client>): void {
              from.decided(m);
            }
          }
        `,
      },
    }),
  },
  RVN134: {
    name: "abstract-role",
    severity: "error",
    group: "language",
    title: "A role is abstract, but not external.",
    explanation: "The runtime constructs a node of every role. An abstract class cannot be constructed.",
    help:
      "Write `@Role({ external: true })` if it is outside the system. If it is a base class of several roles, " +
      "take `@Role()` away from it and mark the classes that extend it.",
    example: exampleOf({
      wrong: {
        classes: ts`
          @Role()
          export abstract class Server {
            @On() ping(m: { id: string }, from: Ref<Client>): void {
              from.decided(m);
            }
          }
        `,
      },
      right: {
        classes: ts`
          export abstract class Server {
            @On() ping(m: { id: string }, from: Ref<Client>): void {
              from.decided(m);
            }
          }

          @Role()
          export class Replica extends Server {}
        `,
      },
    }),
  },
  RVN138: {
    name: "foreign-base",
    severity: "warning",
    group: "language",
    title: "A role extends a class whose source is not in the project.",
    explanation:
      "What the base class does with the state, and which handlers it brings along, cannot be seen. The class " +
      "runs, but is not rewritten.",
    help: "Extend a class of the project, or use the other class as a helper outside of the role.",
    example: exampleOf({
      wrong: {
        classes: ts`
          declare const Base: new () => object;

          @Role()
          export class Observer extends Base {}
        `,
      },
      right: {
        classes: ts`
          abstract class Base {}

          @Role()
          export class Observer extends Base {}
        `,
      },
    }),
  },
  RVN160: {
    name: "foreign-decorator",
    severity: "error",
    group: "language",
    title: "A plan rewrites a role that has a decorator from outside Riven.",
    explanation:
      "A decorator can replace a method, initialise a field or wrap the whole class, and the compiler does not analyse what it does. " +
      "A decorator that counts calls, for example, would count separately in each partition. The compiler therefore refuses every " +
      "rewrite of a role with such a decorator on the class, a base class, a member or a parameter. Without a plan, the role runs as written.",
    help: "Write the decorator's logic in the handler or in a helper method, or remove the role from the plan.",
    example: exampleOf({
      plan: `plan(Leader, { main: { by: "id", into: 2 } })`,
      wrong: {
        classes: ts`
          function AdminOnly<This, From>(handler: (this: This, m: { id: string; user: string }, from: From) => void, _: unknown) {
            return function (this: This, m: { id: string; user: string }, from: From): void {
              if (m.user === "admin") handler.call(this, m, from);
            };
          }

          @Role()
          export class Leader {
            private readonly erased = new Set<string>();

            @On() @AdminOnly erase(m: { id: string; user: string }, from: Ref<Client>): void {
              this.erased.add(m.id);
              from.decided({ id: m.id });
            }
          }
        `,
      },
      right: {
        members: ts`
          private readonly erased = new Set<string>();

          @On() erase(m: { id: string; user: string }, from: Ref<Client>): void {
            if (m.user !== "admin") return;
            this.erased.add(m.id);
            from.decided({ id: m.id });
          }
        `,
      },
    }),
  },
} as const satisfies { readonly [code: `RVN1${number}`]: DiagnosticEntry };
