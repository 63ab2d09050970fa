/** Where everything of a role runs after the rewrite. */
import type { Component, RewrittenRole } from "../../../plugin/model/index.ts";

export interface Placement {
  /** Where the messages of a handler enter. */
  readonly ofHandler: (handler: string) => string;
  /** Where the handler is dealt with first: at a coordinator, when every partition runs it. */
  readonly ofArrival: (handler: string) => string;
  /** Where an effect of a handler happens. */
  readonly ofEffect: (handler: string, effect: number) => string;
}

/** The card of a component; it is what stands in links too. */
export function cardId(role: string, component: string): string {
  return `${role}.${component}`;
}

export function placementOf({ role, components }: RewrittenRole): Placement {
  const card = (component: Component | undefined): string => cardId(role, component?.name ?? "main");
  const entering = (handler: string): Component | undefined =>
    components.find(({ handlers }) => handlers.includes(handler));
  return {
    ofHandler: (handler) => card(entering(handler)),
    ofArrival: (handler) => {
      const component = entering(handler);
      const replication = component?.partitioning?.replication;
      return replication !== undefined && handler in replication.handlers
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
