/**
 * Finds the components that a role's stages could form. Stages that share state, or call each other, stay together. This
 * follows the members that the code mentions, because the analysis counts a stage that stays as a part of its callers.
 */
import { memberOfField, type Role } from "../model/protocol.ts";
import { messageOf } from "../model/variants.ts";

export interface StageGroup {
  readonly stages: readonly string[];
  /** The methods of the message handlers that use the state of the stages, and share no other. */
  readonly handlers: readonly string[];
  readonly hasState: boolean;
}

export function groupStages({ stages = [], members, fields, handlers }: Role): readonly StageGroup[] {
  const state = new Set(fields.filter(({ is }) => is.kind === "state").map(({ name }) => memberOfField(name)));
  const usedBy = (method: string): ReadonlySet<string> => {
    const found = new Set([method]);
    for (const name of found) {
      if (name !== method && stages.includes(name)) continue;
      for (const use of members.flatMap((member) => (member.name === name ? member.uses : []))) found.add(use);
    }
    return found;
  };
  const groups = stages.reduce<readonly ReadonlySet<string>[]>((earlier, stage) => {
    const own = usedBy(stage).intersection(state.union(new Set(stages)));
    const joined = earlier.filter((group) => !group.isDisjointFrom(own));
    return [
      ...earlier.filter((group) => !joined.includes(group)),
      joined.reduce((all, group) => all.union(group), own),
    ];
  }, []);
  const methods = handlers.map((handler) => {
    const used = usedBy(messageOf(handler));
    const canMove = handler.trigger.kind === "message" && handler.body?.opaque.length === 0;
    return {
      name: messageOf(handler),
      canMove,
      fields: used.intersection(state),
      calls: used.intersection(new Set(stages)),
    };
  });
  return groups.map((group) => {
    const users = methods.filter((method) => method.canMove && !method.fields.isDisjointFrom(group));
    const joining = users.filter((user) =>
      methods.every((other) => other.name === user.name || other.fields.isDisjointFrom(user.fields.difference(group))),
    );
    const callers = methods.filter(({ name, calls }) => !stages.includes(name) && !calls.isDisjointFrom(group));
    // Some caller must stay.
    const staying = callers.every((caller) => joining.includes(caller)) ? callers : [];
    return {
      stages: stages.filter((stage) => group.has(stage)),
      handlers: [...new Set(joining.filter((user) => !staying.includes(user)).map(({ name }) => name))],
      hasState: !group.isDisjointFrom(state),
    };
  });
}

/** Lists the moves to try for a stage: alone, and with the rest of its group. */
export function stageSets(role: Role, stage: string): readonly (readonly string[])[] {
  const others = groupStages(role)
    .filter(({ stages }) => stages.includes(stage))
    .flatMap(({ stages, handlers }) => [...stages.filter((other) => other !== stage), ...handlers]);
  return others.length === 0 ? [[stage]] : [[stage], [stage, ...others]];
}
