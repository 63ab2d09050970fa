/**
 * Explains why an effect cannot be sliced out of its handler.
 *
 * `{ sender: { moves: ["open -> Client.got"] } }` is refused (RVN209) if the statement that sends also writes:
 *
 *     @On() open() { this.clients.ids.forEach((id) => this.clients.at(id).got({ n: this.count++ })); }
 *
 * It is accepted once the write has a statement of its own:
 *
 *     @On() open() {
 *       const first = this.count;
 *       this.count += this.clients.ids.length;
 *       this.clients.ids.forEach((id, i) => this.clients.at(id).got({ n: first + i }));
 *     }
 */
import { stepsBefore } from "../../../analysis/footprints/flows.ts";
import type { SliceBlocker, RefusedEffect } from "../../../analysis/slicing/inferSlices.ts";
import type { Code } from "../../../diagnostics/catalog.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import {
  isFieldAccess,
  type Access,
  type Effect,
  type HandlerBody,
  type LocalUse,
  type Operand,
  type Region,
  type ThrowSite,
} from "../../../model/effect.ts";
import { findHandler } from "../../../model/protocol.ts";
import type { Provenance } from "../../../model/provenance.ts";
import { hasKind, withDefaultFix } from "../../../model/reason.ts";
import { contains, type Span } from "../../../model/span.ts";
import { cellsRead } from "../../../model/term.ts";
import type { DecouplingStep, MovedFragment } from "../../rule.ts";
import { requestedAt, cannotSlice } from "../../wording.ts";
import { refuseInexactSlice } from "./opaqueCode.ts";
import { COMPUTE_BEFORE, describeLateThrow, helpForThrow } from "./separatedExceptions.ts";

interface Reason {
  readonly code: Code;
  /** The end of the headline. */
  readonly summary: string;
  readonly span: Span;
  readonly label: string;
  readonly notes: readonly string[];
  readonly help: string;
}

/** The handler that is sliced, and the component that would receive the slice. */
interface Move {
  readonly handler: string;
  readonly component: string;
}

export function refuseSlice(
  step: DecouplingStep,
  fragment: MovedFragment,
  { effect, blocker }: RefusedEffect,
): Diagnostic {
  const { component } = step;
  const { handler, field, request } = fragment;
  if (blocker.kind === "inexact") {
    const { why, span } = blocker.construct;
    const fix =
      hasKind(why, "continuation") && field !== undefined
        ? `use \`${field}\` in statements without promises or timers, and pass their result only to one resolver whose promise is returned to its asker`
        : undefined;
    return refuseInexactSlice(step, fragment, { why: withDefaultFix(why, fix), span, handler });
  }
  const { code, summary, span, label, notes, help } = reasonOf({ handler, component }, field, blocker);
  const start = effect.kind === "read" ? ", with the code that depends on it" : "";
  const moved = `this ${effect.kind} would move to \`${component}\`${start}`;
  const path = pathOfBlocker(findHandler(step.role, handler)?.body, blocker);
  // The plan has not asked for a read to move, so that read is one half of the cause.
  const toRead = [
    { what: label, span },
    { what: moved, span: effect.span },
  ];
  return createDiagnostic(code, cannotSlice(handler, component, summary), span, {
    label,
    path: path.length === 0 && effect.kind === "read" ? toRead : path,
    related: [
      ...(span === effect.span ? [] : [{ message: moved, span: effect.span }]),
      ...requestedAt(request, "the move"),
    ],
    scenario: notes,
    help,
  });
}

function reasonOf(
  move: Move,
  field: MovedFragment["field"],
  blocker: Exclude<SliceBlocker, { kind: "inexact" }>,
): Reason {
  const { handler, component } = move;
  switch (blocker.kind) {
    case "unmovable": {
      if (blocker.boundName !== undefined) return withinBinding(move, blocker.effect, blocker.boundName);
      const shared = sharedHelperAround(blocker.region, blocker.effect.id);
      if (shared !== undefined)
        return {
          code: "RVN209",
          summary: `\`${shared}\` has several callers`,
          span: blocker.effect.span,
          label: `this ${blocker.effect.kind} must stay, but other code in \`${shared}\` would move`,
          notes: ["a helper can be sliced only if handlers make all calls to it, and each handler makes at most one."],
          help: `split \`${shared}\` into one helper that stays and one that moves, and call both.`,
        };
      return {
        code: "RVN209",
        summary: "its statement has another effect",
        span: blocker.effect.span,
        label: `this ${blocker.effect.kind} must stay in \`${handler}\``,
        notes: [
          `only whole statements move, so this ${blocker.effect.kind} would also run in \`${component}\`, on the wrong state.`,
        ],
        help: contains(blocker.region.span, blocker.effect.span)
          ? "put the two effects in separate statements."
          : `put the two effects in separate statements of \`${handler}\`. If one call has both, split the function that it calls.`,
      };
    }
    case "exits":
      return {
        code: "RVN209",
        summary: "no enclosing statement can move",
        span: blocker.region.span,
        label: "this cannot be extracted as a statement",
        notes: [`the rest of \`${handler}\` depends on how this code ends, and only \`${component}\` would know that.`],
        help: "make the effect a statement of its own, in the handler or in a helper that has one caller.",
      };
    case "shared":
      return {
        code: "RVN209",
        summary: "other variants run the same statement",
        span: blocker.region.span,
        label: "several variants run this statement",
        notes: [`a forward would replace the statement for every variant, and not only for \`${handler}\`.`],
        help:
          field === undefined
            ? "move the statement into this variant's branch, or name the send without a variant to move it for all."
            : `give each variant its own copy of the statement, in its branch, or keep \`${field}\` out of \`${component}\`.`,
      };
    case "assigns":
      return {
        code: "RVN209",
        summary: `it assigns \`${blocker.name}\``,
        span: blocker.region.span,
        label: `this assigns \`${blocker.name}\`, which the rest of the handler can read`,
        notes: [
          `the assignment would happen in \`${component}\`, so \`${handler}\` would continue without the new value.`,
        ],
        help: `assign \`${blocker.name}\` in a separate statement.`,
      };
    case "conditional": {
      const reason = operandReason(move, blocker.operand, "it is evaluated only conditionally");
      const edit = isFieldAccess(blocker.operand)
        ? "read the field into a local before the moved statement, so that it is forwarded"
        : COMPUTE_BEFORE;
      return withFirstLine(blocker.region, { ...reason, help: helpForThrow(edit, blocker.operand.throws?.fix) });
    }
    case "guard":
      return operandReason(move, blocker.operand, "it decides whether the statement is reached");
    case "inner-name":
      return operandReason(move, blocker.operand, `it uses \`${blocker.name}\`, which the moved statement declares`);
    case "helper": {
      const { operand, helper } = blocker;
      // A helper without a name is described by a phrase.
      const callee = helper.includes(" ") ? helper : `the helper \`${helper}\``;
      const entry = findEntryVariable(blocker.region, operand);
      const edit =
        entry === undefined
          ? `compute the value before the moved code, with any condition that guards it, and pass it to ${callee} as a parameter`
          : `\`${entry}\` refers to an object of the state. Read this property before the moved code, with any condition that guards it, and pass its value to ${callee} instead`;
      return {
        ...withFirstLine(blocker.region, operandReason(move, operand, `it is inside ${callee}`)),
        code: "RVN208",
        summary: operand.throws === undefined ? "a helper reads state" : "a helper may throw",
        help: helpForThrow(edit, operand.throws?.fix),
      };
    }
    case "mixed":
      return {
        code: "RVN205",
        summary: `it reads \`${blocker.other}\``,
        span: blocker.operand.span,
        label: `this reads both \`${blocker.owned}\` and \`${blocker.other}\``,
        notes: [
          `\`${blocker.owned}\` moves to \`${component}\` and \`${blocker.other}\` does not, so neither component could evaluate this.`,
        ],
        help: `read \`${blocker.other}\` into a local before the moved statement, so that its value is forwarded.`,
      };
    case "owned-name":
      return {
        code: "RVN205",
        summary: `\`${blocker.name}\` is bound too early`,
        span: blocker.region.span,
        label: `this uses \`${blocker.name}\`, which depends on \`${blocker.field}\``,
        notes: [
          `\`${handler}\` would bind \`${blocker.name}\` before it forwards, but only \`${component}\` has \`${blocker.field}\`.`,
        ],
        help: `declare \`${blocker.name}\` directly before the statements that use it.`,
      };
    case "stored-copy":
      return {
        code: "RVN205",
        summary: "it stores a forwarded object",
        span: blocker.effect.span,
        label: `this stores \`${blocker.name}\` in the state`,
        notes: [
          `\`${component}\` would receive a frozen copy of \`${blocker.name}\`, so a later change to the stored object would throw.`,
        ],
        help: "create the object in the statement that stores it.",
      };
    case "no-data":
      return notSerializable(move, blocker.what, blocker.region.span);
    case "identity":
      return {
        code: "RVN205",
        summary: "it depends on object identity",
        span: blocker.span,
        label: "this compares objects by identity",
        notes: [
          `\`${component}\` would receive a separate copy for each name, so two names for one object would compare as different.`,
        ],
        help: "compare ids instead of objects, or compare before the moved statement and use the result.",
      };
    case "changed-copy":
      return {
        code: "RVN205",
        summary: "it changes a forwarded object",
        span: blocker.span,
        label: "this may change an object that the forward carries",
        notes: [`\`${component}\` would receive a frozen copy of the object, so the change would throw.`],
        help: "finish changing the object before the moved statement.",
      };
    case "reordered":
      return {
        code: "RVN209",
        summary: "its statement has another effect",
        span: blocker.operand.span,
        label: "this may change a value that the moved statement also uses",
        notes: [
          `\`${handler}\` would evaluate this before it forwards, so \`${component}\` would see the change too early.`,
        ],
        help: "evaluate this in a statement of its own.",
      };
    case "reads":
      return readsState(move, blocker.access.span, blocker.access);
    case "late-throw":
      return {
        ...mayThrow(move, blocker.site.span, blocker.site),
        label: "this may throw between the effects of the moved code",
        notes: [
          `${blocker.site.why}. The original node keeps the effects before the exception, but \`${handler}\` would evaluate this first, and forward nothing.`,
        ],
      };
    case "throws":
      return mayThrow(move, blocker.site.span, blocker.site);
  }
}

/** Explains an effect in the statement that uses a variable of the moved state, such as `old`. */
function withinBinding({ handler, component }: Move, { kind, span }: Effect, variable: string): Reason {
  return {
    code: "RVN209",
    summary: "its statement has another effect",
    span,
    label: `this ${kind} must stay in \`${handler}\``,
    notes: [
      `only \`${component}\` knows \`${variable}\`, so all statements from its declaration to its last use move, each as a whole.`,
    ],
    help: `if this ${kind} does not depend on \`${variable}\`, put it before that declaration, with any condition that guards it.`,
  };
}

/** Finds the variable through which an operand reads the state, such as the parameter `op` in `op.key`. */
function findEntryVariable(region: Region, operand: Operand): string | undefined {
  const leadsToRead = ({ value }: LocalUse): boolean =>
    operand.reads.some(({ cell }) => value.state?.includes(cell.field) === true);
  const use = region.uses.find(
    (local) => leadsToRead(local) && local.occurrences.some((at) => contains(operand.span, at)),
  );
  return (
    use?.name ?? region.children.map((child) => findEntryVariable(child, operand)).find((name) => name !== undefined)
  );
}

/** Shows the statement that leaves a region, unless it stands in its first line. */
function pathFromExit(region: Region): Provenance {
  const innermost = (outer: Region): Region => {
    const inner = outer.children.find((child) => child.exits && contains(outer.span, child.span));
    return inner === undefined ? outer : innermost(inner);
  };
  const { span } = innermost(region);
  if (span.line === region.span.line) return [];
  return [
    { what: "this skips the code that follows", span },
    { what: "this cannot be extracted as a statement", span: region.span },
  ];
}

/** Traces a variable of a statement back to the moved state that it depends on. */
function pathOfBlocker(body: HandlerBody | undefined, blocker: SliceBlocker): Provenance {
  if (blocker.kind === "exits") return pathFromExit(blocker.region);
  if (body === undefined || blocker.kind !== "owned-name") return [];
  const { name, field, region } = blocker;
  const use = region.uses.find((local) => local.name === name);
  const cells = use?.term === undefined ? [] : cellsRead(use.term);
  const read = body.reads.find(({ cell }) => cell.field === field && cells.includes(cell));
  const [occurrence] = use?.occurrences ?? [];
  if (read === undefined || occurrence === undefined) return [];
  return [
    { what: `this reads \`${field}\``, span: read.span },
    ...stepsBefore(body, read, occurrence),
    { what: `this uses \`${name}\``, span: region.span },
  ];
}

/** Returns the name of a helper with several callers that performs all effects of a statement, including `effect`. */
function sharedHelperAround({ children, effects }: Region, effect: number): string | undefined {
  return children.find(
    (child) =>
      (child.helper?.callSites ?? 0) > 1 && child.effects.includes(effect) && child.effects.length === effects.length,
  )?.helper?.name;
}

/** Explains an operand that must be hoisted out of the slice, and cannot be for the given reason. */
function operandReason(move: Move, { span, reads: [read], throws }: Operand, because: string): Reason {
  const reason = throws === undefined ? readsState(move, span, read) : mayThrow(move, span, throws);
  return {
    ...reason,
    notes: [...reason.notes, `the compiler cannot evaluate this before forwarding, because ${because}.`],
  };
}

/** Says where the moved code begins, because a local directly before the marked line would move too. */
function withFirstLine({ span: start }: Region, reason: Reason): Reason {
  if (start.line === reason.span.line) return reason;
  const note = `the moved code begins in line ${String(start.line)}, so compute the value before that line.`;
  return { ...reason, notes: [...reason.notes, note] };
}

function readsState({ handler, component }: Move, span: Span, read: Access | undefined): Reason {
  const state = read === undefined ? "mutable state" : `\`${read.cell.field}\``;
  return {
    code: "RVN205",
    summary: `it reads ${state}`,
    span,
    label: `this would read ${state} in \`${component}\``,
    notes: [
      read?.input === undefined
        ? `\`${component}\` never receives updates to ${state}, so the code from \`${handler}\` would use a stale value.`
        : `an activation takes its inputs where it begins. \`${component}\` would get another value.`,
    ],
    help: `${COMPUTE_BEFORE}.`,
  };
}

function mayThrow({ handler, component }: Move, span: Span, { why, fix }: ThrowSite): Reason {
  return {
    code: "RVN206",
    summary: "it may throw",
    span,
    label: "this may throw",
    notes: [`${why}, and ${describeLateThrow(handler, component)}`],
    help: helpForThrow(COMPUTE_BEFORE, fix),
  };
}

function notSerializable({ component }: Move, value: Operand | LocalUse, statement: Span): Reason {
  const local = "name" in value ? value : undefined;
  const { unserializable } = value.value;
  const nature = unserializable === undefined ? `has type \`${value.type}\`` : `is ${unserializable}`;
  return {
    code: "RVN205",
    summary: `${local === undefined ? "a value" : `\`${local.name}\``} is not serializable`,
    span: "name" in value ? statement : value.span,
    label: local === undefined ? `this ${nature}` : `this uses \`${local.name}\`, which ${nature}`,
    notes: [
      `\`${component}\` is another process, and a forward can carry only plain data: no functions, iterators or references.`,
    ],
    help:
      local !== undefined && unserializable === "a function"
        ? `call \`${local.name}\` before the moved statement and use its result.`
        : "use plain data in the moved statement, such as a node's id instead of a reference, or an array instead of an iterator.",
  };
}
