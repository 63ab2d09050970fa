import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

/** Signatures of handlers and timers. */
export const handlerCodes = {
  RVN112: {
    name: "handler-parameters",
    severity: "error",
    group: "language",
    title: "A handler has parameters besides a payload and a sender.",
    explanation:
      "A message carries one payload, and the runtime adds who sent it. More parameters, optional ones and type " +
      "parameters have nothing to be filled from.",
    help:
      "Put all of it into one payload object; make properties of the payload optional where something may be " +
      "missing.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() voted(m: { id: string }, from: Ref<Client>, round: number): void {
            from.decided({ id: m.id + round });
          }
        `,
      },
      right: {
        members: ts`
          @On() voted(m: { id: string; round: number }, from: Ref<Client>): void {
            from.decided({ id: m.id + m.round });
          }
        `,
      },
    }),
  },
  RVN113: {
    name: "handler-payload",
    severity: "error",
    group: "language",
    title: "The payload of a handler is not an object.",
    explanation:
      "Messages are routed by named columns of their payload, and grow columns when a rewrite needs to forward " +
      "a value. Both need an object with named properties. The sender is always the second parameter.",
    help:
      "Wrap the value: `{ id: string }` instead of `string`. A handler that needs the sender only takes `_m: " +
      "object` first.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() voted(id: string): void {
            this.last = id;
          }

          private last = "";
        `,
      },
      right: {
        members: ts`
          @On() voted(m: { id: string }): void {
            this.last = m.id;
          }

          private last = "";
        `,
      },
    }),
  },
  RVN114: {
    name: "handler-sender",
    severity: "error",
    group: "language",
    title: "The second parameter of a handler is not a Ref of a role.",
    explanation: "The runtime hands over the sender as a `Ref` of its role: something with an id that can be sent to.",
    help: "Declare it as `from: Ref<Sender>`, or `from: Ref<A | B>` when several roles send the message.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() voted(m: { id: string }, from: string): void {
            this.last = m.id + from;
          }

          private last = "";
        `,
      },
      right: {
        members: ts`
          @On() voted(m: { id: string }, from: Ref<Participant>): void {
            this.last = m.id + from.id;
          }

          private last = "";
        `,
      },
    }),
  },
  RVN115: {
    name: "handler-result",
    severity: "error",
    group: "language",
    title: "A handler or timer returns a value.",
    explanation:
      "A send is one way and has no result: when the handler runs, the activation that sent the message is " +
      "over. What is returned would be lost.",
    help: "Send the answer: `from.answer({ ... })`.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() ask(m: { id: string }): boolean {
            return m.id !== "";
          }
        `,
      },
      right: {
        members: ts`
          @On() ask(m: { id: string }, from: Ref<Client>): void {
            if (m.id !== "") from.decided(m);
          }
        `,
      },
    }),
  },
  RVN116: {
    name: "handler-overloads",
    severity: "error",
    group: "language",
    title: "A handler has overloads.",
    explanation: "A message of one name has one payload type: routing, and the type of `Ref`, know only one.",
    help: "Use a union, told apart by a property, or two messages.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() ask(m: { id: string }): void;
          @On() ask(m: { id: string; deep: boolean }): void;
          @On() ask(m: { id: string; deep?: boolean }): void {
            this.last = m.id;
          }

          private last = "";
        `,
      },
      right: {
        members: ts`
          @On() ask(m: { id: string; deep?: boolean }): void {
            this.last = m.id;
          }

          private last = "";
        `,
      },
    }),
  },
  RVN117: {
    name: "handler-not-public",
    severity: "error",
    group: "language",
    title: "A handler or timer is private, protected, static or abstract.",
    explanation:
      "Handlers are the public methods of an instance: others could not send to a private one, a static one " +
      "belongs to no node, and TypeScript allows no decorator on an abstract one. The abstract methods of an " +
      "external role need none.",
    help: "Remove the modifier, or the decorator.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() private voted(m: { id: string }, from: Ref<Client>): void {
            from.decided(m);
          }
        `,
      },
      right: {
        members: ts`
          @On() voted(m: { id: string }, from: Ref<Client>): void {
            from.decided(m);
          }
        `,
      },
    }),
  },
  RVN118: {
    name: "timer-parameters",
    severity: "error",
    group: "language",
    title: "A timer, or what runs at the start, has parameters.",
    explanation:
      "Nothing is sent when a timer fires or a node starts, so there is neither a payload nor a sender. Only `@After` hands " +
      "something over: the key that its timer was armed with.",
    help: "Remove the parameters. The node itself is `private readonly self = self();`.",
    example: exampleOf({
      wrong: {
        members: ts`
          @Every(100) tick(m: { id: string }): void {
            this.last = m.id;
          }

          private last = "";
        `,
      },
      right: {
        members: ts`
          @Every(100) tick(): void {
            this.last = "";
          }

          private last = "";
        `,
      },
    }),
  },
  RVN139: {
    name: "handler-name",
    severity: "error",
    group: "language",
    title: "A handler cannot have this name.",
    explanation:
      "A `Ref` has an `id` and one function per handler, and is an object. A handler called `id` would " +
      "contradict that; `then` would make a promise of it. Names that are not identifiers cannot be written in " +
      "plans and generated code.",
    help: "Choose another name.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() then(m: { id: string }, from: Ref<Client>): void {
            from.decided(m);
          }
        `,
      },
      right: {
        members: ts`
          @On() next(m: { id: string }, from: Ref<Client>): void {
            from.decided(m);
          }
        `,
      },
    }),
  },
  RVN170: {
    name: "sender-not-accepted",
    severity: "error",
    group: "language",
    title: "A role sends a message to a handler whose `from` does not name that role.",
    explanation:
      "A handler accepts messages only from the roles that the type of its `from` parameter names, so the runtime would " +
      "reject this message. The compiler relies on that type to know where replies go. TypeScript does not check it, " +
      "because a send statement does not mention the sender.",
    help: "Name the sending role in the type of `from`, as in `Ref<Client | Leader>`, or send to another handler.",
    example: exampleOf({
      wrong: {
        members: ts`
          private readonly leaders = peers(() => Leader);

          @On() propose(m: { id: string }): void {
            for (const leader of this.leaders.others) leader.note(m);
          }

          @On() note(m: { id: string }, from: Ref<Client>): void {
            this.last = from.id + m.id;
          }

          private last = "";
        `,
      },
      right: {
        members: ts`
          private readonly leaders = peers(() => Leader);

          @On() propose(m: { id: string }): void {
            for (const leader of this.leaders.others) leader.note(m);
          }

          @On() note(m: { id: string }, from: Ref<Client | Leader>): void {
            this.last = from.id + m.id;
          }

          private last = "";
        `,
      },
    }),
  },
} as const satisfies { readonly [code: `RVN1${number}`]: DiagnosticEntry };
