/** What belongs to what somebody points at. */
import type { Message, Picture } from "../../picture/picture.ts";
import type { Selection } from "../selection.ts";

/** The messages that have to do with it; undefined when that is no question. */
export function relatedMessages({ messages, roles }: Picture, selection: Selection): ReadonlySet<Message> | undefined {
  const those = (belongs: (message: Message) => boolean): ReadonlySet<Message> => new Set(messages.filter(belongs));
  switch (selection.kind) {
    case "nothing":
    case "moment":
      return undefined;
    case "card": {
      const isMeant = (card: string): boolean => card === selection.id || card.startsWith(`${selection.id}.`);
      return those(({ from, to }) => isMeant(from) || isMeant(to));
    }
    case "handler":
      return those(({ senders, receiver }) => senders.includes(selection.id) || receiver === selection.id);
    case "message":
      return new Set(messages.slice(Number(selection.id), Number(selection.id) + 1));
    case "field": {
      const [roleName = "", field = ""] = selection.id.split(".");
      const users = (roles.find(({ name }) => name === roleName)?.handlers ?? [])
        .filter(({ reads, writes }) => [...reads, ...writes].some((access) => mentions(access, field)))
        .map(({ name }) => `${roleName}.${name}`);
      return those(({ senders, receiver }) => users.includes(receiver) || senders.some((one) => users.includes(one)));
    }
  }
}

/** Whether a line such as `set votes[m.id]` is about a field. */
export function mentions(access: string, field: string): boolean {
  const [, name] =
    /^(?:(?:all of|has|set|putIfAbsent|add|delete|clear|increment|max|append|forget) )?([\w$]+)/.exec(access) ?? [];
  return name === field;
}
