/** Maps the code of a role to the cards that run it after the rewrite. */
import { componentOf, type Component, type RewrittenRole } from "../../../plugin/model/index.ts";

export interface Placement {
  /** Returns the card that runs the start of a handler. */
  readonly ofHandler: (handler: string) => string;
  /** Returns the card that first receives a handler's messages. That may be a front or a coordinator. */
  readonly ofArrival: (handler: string) => string;
  /** Returns the card that performs an effect of a handler. */
  readonly ofEffect: (handler: string, effect: number) => string;
}

/** Returns the id of a component's card, which also appears in links. */
export function cardId(role: string, component: string): string {
  return `${role}.${component}`;
}

export function placementOf({ role, components }: RewrittenRole): Placement {
  const card = (component: Component | undefined): string => cardId(role, component?.name ?? "main");
  const entering = (handler: string): Component | undefined => componentOf(components, handler);
  return {
    ofHandler: (handler) => card(entering(handler)),
    ofArrival: (handler) => {
      const component = components.find(({ ahead }) => ahead?.handlers.includes(handler)) ?? entering(handler);
      const replication = component?.partitioning?.replication;
      const borrowing = replication?.borrowing?.handlers[handler];
      const alwaysBorrows = borrowing !== undefined && borrowing.escalates === undefined;
      return replication !== undefined && (handler in replication.handlers || alwaysBorrows)
        ? cardId(role, replication.coordinator)
        : card(component);
    },
    ofEffect: (handler, effect) =>
      card(
        components.find(({ forwards }) =>
          forwards.some((forward) => forward.handler === handler && forward.effects.includes(effect)),
        ) ?? entering(handler),
      ),
  };
}
