/** Proposes to put the code of a component that cannot be sliced into `@Stage()` methods, and to move those instead. */
import { inferFootprint } from "../analysis/footprints/inferFootprints.ts";
import { names } from "../analysis/quote.ts";
import { catalog } from "../diagnostics/catalog.ts";
import { isError, type Diagnostic, type Edit, type Fix } from "../diagnostics/diagnostic.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { printStages, STAGE_CAUTION, type MovedCode, type PrintedStage } from "../frontend/propose/printStages.ts";
import { effectsIn, findHandler, memberOfField, type Role } from "../model/protocol.ts";
import type { RequestedComponent } from "../model/requestedPlan.ts";
import { handlersNamed } from "../model/variants.ts";
import { componentsConcerned } from "../planner/legalKeys.ts";
import { resolveMoves } from "../planner/resolveMoves.ts";
import { spanIn, type FixContext } from "./candidate.ts";

export function writeStages(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  if (catalog[diagnostic.code].group !== "decoupling" || !isError(diagnostic)) return [];
  return componentsConcerned(diagnostic, context).flatMap(
    ({ role, component }) => proposeFor(role, component, context) ?? [],
  );
}

function proposeFor(role: Role, component: RequestedComponent, context: FixContext): Fix | undefined {
  const [first, last] = [component.moves?.[0], component.moves?.at(-1)];
  const proposed = proposeStages(context.open, role, component);
  if (proposed === undefined || first === undefined || last === undefined) return undefined;
  const { stages, edits } = proposed;
  const moves = proposed.moves.map((name) => JSON.stringify(name));
  const created = names(stages.map(({ name }) => name));
  return {
    title: `Write the ${stages.length === 1 ? "stage" : "stages"} ${created} for \`${component.name}\``,
    edits: [
      ...edits,
      { span: spanIn(context, first.span.file, first.span.start, last.span.end), newText: moves.join(", ") },
      ...renameKey(component, stages, proposed.moves.slice(stages.length)),
    ],
    addsAssumption: true,
    decouples: component.span,
    help: `${stages.map(({ instruction }) => instruction).join("; ")}. Then write \`moves: [${moves.join(", ")}]\`. ${STAGE_CAUTION}`,
  };
}

/** Returns the edits of the protocol, and the `moves` that the component then has: the new stages, and its handlers. */
export function proposeStages(
  open: OpenProject,
  role: Role,
  component: RequestedComponent,
): (NonNullable<ReturnType<typeof printStages>> & { readonly moves: readonly string[] }) | undefined {
  const code = codeOf(role, component);
  const printed = printStages(open, role.name, code);
  return printed && { ...printed, moves: [...printed.stages.map(({ name }) => name), ...code.moved] };
}

/** The component owns the fields that its `moves` names, and those that its handlers write. */
function codeOf(role: Role, component: RequestedComponent): MovedCode {
  const texts = (component.moves ?? []).map(({ text }) => text);
  const moved = texts.filter((text) => handlersNamed(role, text).length > 0);
  const written = moved
    .flatMap((text) => handlersNamed(role, text))
    .flatMap((handler) => inferFootprint(role, handler).accesses)
    .filter(({ write }) => write !== undefined);
  const named = role.fields.filter(({ name }) => texts.includes(name));
  const owned = new Set(
    [...named.map(({ name }) => name), ...written.map(({ cell }) => cell.field)].map(memberOfField),
  );
  const state = role.fields.filter(({ is }) => is.kind === "state" || is.kind === "timers");
  const sends = resolveMoves(role, [component]).components.flatMap(({ sends: moves }) =>
    moves
      .filter(({ field }) => field === undefined)
      .flatMap(({ handler, effects }) => effectsIn(findHandler(role, handler)).filter(({ id }) => effects.includes(id)))
      .map(({ span }) => span),
  );
  const staying = new Set(state.map(({ name }) => memberOfField(name))).difference(owned);
  return { name: component.name, owned, staying, moved: new Set(moved), sends };
}

/** Turns `by: "key"` into `by: "command.key"` for a stage whose parameter `command` has the key. */
function renameKey(
  { by }: RequestedComponent,
  stages: readonly PrintedStage[],
  moved: readonly string[],
): readonly Edit[] {
  const [segment, second] = by?.kind === "everywhere" ? by.key : [];
  if (by === undefined || segment?.kind !== "payload" || second !== undefined) return [];
  const key = segment.path.join(".");
  const keyOf = ({ columns }: PrintedStage): string =>
    columns.includes(key) ? key : (columns.find((column) => column.endsWith(`.${key}`)) ?? key);
  const keys = [...stages.map((stage) => [stage.name, keyOf(stage)]), ...moved.map((name) => [name, key])];
  const [only, ...others] = new Set(keys.map(([, column]) => column));
  if (others.length === 0) return only === key ? [] : [{ span: by.span, newText: JSON.stringify(only) }];
  const entries = keys.map(([name = "", column]) => `${name}: ${JSON.stringify(column)}`);
  return [{ span: by.span, newText: `{ ${entries.join(", ")} }` }];
}
