import type { Message, Picture } from "../../picture/picture.ts";
import type { Selection } from "../selection.ts";

/** Returns the messages related to the selection, or undefined if no diagram element is selected. */
export function relatedMessages({ messages, roles }: Picture, selection: Selection): ReadonlySet<Message> | undefined {
  const select = (belongs: (message: Message) => boolean): ReadonlySet<Message> => new Set(messages.filter(belongs));
  switch (selection.kind) {
    case "nothing":
    case "moment":
      return undefined;
    case "card": {
      const isSelected = (card: string): boolean => card === selection.id || card.startsWith(`${selection.id}.`);
      return select(({ from, to }) => isSelected(from) || isSelected(to));
    }
    case "handler":
      return select(({ senders, receiver }) => senders.includes(selection.id) || receiver === selection.id);
    case "message":
      return new Set(messages.slice(Number(selection.id), Number(selection.id) + 1));
    case "field": {
      const [roleName = "", field = ""] = selection.id.split(".");
      const users = (roles.find(({ name }) => name === roleName)?.handlers ?? [])
        .filter(({ reads, writes }) => [...reads, ...writes].some((access) => mentions(access, field)))
        .map(({ name }) => `${roleName}.${name}`);
      return select(({ senders, receiver }) => users.includes(receiver) || senders.some((one) => users.includes(one)));
    }
  }
}

/** Tests whether an access such as `set votes[m.id]` refers to `field`. */
export function mentions(access: string, field: string): boolean {
  const [, name] =
    /^(?:(?:all of|has|set|putIfAbsent|add|delete|clear|increment|max|append) )?([\w$]+)/.exec(access) ?? [];
  return name === field;
}
