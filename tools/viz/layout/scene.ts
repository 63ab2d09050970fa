/** Selects the protocol as written, with a card per role, or as rewritten, with a card per component. */
import type { Card, FieldPicture, Message, Picture } from "../picture/picture.ts";

export type View = "before" | "after";

export interface Scene {
  readonly cards: readonly SceneCard[];
  /** The messages that exist in this view, with their indexes in the picture. */
  readonly messages: readonly SceneMessage[];
}

export interface SceneCard extends Card {
  readonly heading: string;
  readonly external: boolean;
  /** The mutable fields that the card stores. */
  readonly state: readonly FieldPicture[];
}

export interface SceneMessage extends Message {
  readonly index: number;
}

export function sceneOf(picture: Picture, view: View): Scene {
  const messages = picture.messages
    .map((message, index) => ({ ...message, index }))
    .filter(({ when }) => when === view || when === "both");
  return view === "after" ? { cards: rewritten(picture), messages } : asWritten(picture, messages);
}

function rewritten({ cards, roles }: Picture): readonly SceneCard[] {
  return cards.map((card) => {
    const role = roles.find(({ name }) => name === card.role);
    const isOnlyOne = cards.filter((other) => other.role === card.role).length === 1;
    const state = (role?.fields ?? []).filter((field) => field.mutable && field.cards.includes(card.id));
    return { ...card, heading: isOnlyOne ? card.role : card.component, external: role?.external === true, state };
  });
}

function asWritten({ cards, roles }: Picture, messages: readonly SceneMessage[]): Scene {
  const roleOf = (id: string): string => cards.find((card) => card.id === id)?.role ?? id;
  const routes = messages.map((message) => ({ ...message, from: roleOf(message.from), to: roleOf(message.to) }));
  return {
    // Several routes of the rewritten protocol may correspond to one original route.
    messages: routes.filter(
      (route, index) =>
        !routes.slice(0, index).some(({ from, receiver }) => from === route.from && receiver === route.receiver),
    ),
    cards: roles.map(({ name, external, fields, handlers }): SceneCard => {
      const rows = cards.flatMap((card) => (card.role === name ? card.rows : []));
      return {
        ...{ id: name, role: name, component: "main", provided: false, partitions: 1, external, heading: name },
        ...{ decoupledBy: null, partitionedBy: null, proofs: [] },
        rows: handlers.flatMap((handler) => {
          const row = rows.find((one) => one.handler === handler.name && one.kind !== "fragment");
          return row === undefined ? [] : [{ ...row, name: handler.name, key: null, replicated: false }];
        }),
        state: fields.filter(({ mutable }) => mutable),
      };
    }),
  };
}
