/**
 * Explains why a handler that counts votes cannot become a collector, and names the edit that lets it.
 *
 * `{ collector: { moves: ["vote"] } }` is refused (RVN201) here, because `vote` also uses `view`, which `main` needs:
 *
 *     @Ask() next() { return ++this.view; }
 *     @On() vote(m: { view: number }, from: Ref<Client>) {
 *       if (m.view !== this.view) return;
 *       const votes = this.votes.get(m.view) ?? new Set<string>();
 *       this.votes.set(m.view, votes.add(from.id));
 *       if (votes.size >= 2) this.view++;
 *     }
 *
 * It is accepted once `vote` only counts, and tells its own node of the quorum:
 *
 *     @On() vote(m: { view: number }, from: Ref<Client>) {
 *       const votes = this.votes.get(m.view) ?? new Set<string>();
 *       this.votes.set(m.view, votes.add(from.id));
 *       if (votes.size >= 2) this.server.decide(m);
 *     }
 *     @On() decide(m: { view: number }) { if (m.view === this.view) this.view++; }
 */
import { inferFootprint, type StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { spansOf } from "../../../analysis/footprints/regionReads.ts";
import { findQuorum, findTies, isKeyed, onlyUpdates, type Quorum } from "../../../analysis/footprints/ties.ts";
import { names } from "../../../analysis/quote.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Related } from "../../../diagnostics/diagnostic.ts";
import { guideTo } from "../../../diagnostics/guideTo.ts";
import type { HandlerBody, Region } from "../../../model/effect.ts";
import { distinctBy } from "../../../model/lists.ts";
import type { Handler, Role } from "../../../model/protocol.ts";
import type { RequestedComponent } from "../../../model/requestedPlan.ts";
import { contains, keyOf, spanning, type Span } from "../../../model/span.ts";
import { argumentsOf, cellsRead, termsWithin } from "../../../model/term.ts";
import { cannotMove, printColumn, requestedAt, verbOf } from "../../wording.ts";

/** A handler that counts votes, and also uses state of the node as a whole, such as its view. */
export interface TiedCollector {
  readonly handler: Handler;
  readonly quorum: Quorum;
  /** Its accesses to shared state other than the votes, apart from those in `decisions`. */
  readonly tests: readonly StateAccess[];
  /** An access of another handler to the first of those fields. */
  readonly rival: StateAccess | undefined;
  /** The statements that run at the quorum, with their accesses to that state. */
  readonly decisions: readonly { readonly statement: Region; readonly accesses: readonly StateAccess[] }[];
  /** The accesses to the votes that would run in the other component after the edit. */
  readonly cleanups: readonly StateAccess[];
}

/** @param staying The handlers that the plan does not move with this one. */
export function findTiedCollector(
  role: Role,
  handler: Handler,
  staying: readonly Handler[],
): TiedCollector | undefined {
  const quorum = findQuorum(handler);
  if (quorum === undefined || handler.body === undefined) return undefined;
  const own = inferFootprint(role, handler);
  const others = staying.map((other) => inferFootprint(role, other));
  const isVote = ({ cell }: StateAccess): boolean => cell.field === quorum.votes.field;
  const statements = statementsAt(handler.body, quorum, handler.body.root);
  const isIn = (statement: Region, { span }: StateAccess): boolean =>
    spansOf(statement).some((part) => contains(part, span));
  const isAtQuorum = (access: StateAccess): boolean => statements.some((statement) => isIn(statement, access));
  const ties = findTies([own], others);
  const tied = own.accesses
    .filter((access) => !isVote(access) && ties.some(({ moved }) => moved.cell.field === access.cell.field))
    .filter((access) => isAtQuorum(access) || !onlyUpdates(handler, access.cell.field));
  // Other rules can move the entries that belong to one vote, such as its proposal.
  if (tied.every(({ cell }) => isKeyed(cell))) return undefined;
  const accessesIn = (statement: Region): readonly StateAccess[] =>
    own.accesses.filter((access) => isIn(statement, access));
  const late = statements.filter((statement) => tied.some((access) => isIn(statement, access))).flatMap(accessesIn);
  // A field that only this handler uses must follow the statements that use it together with shared state.
  const following = fieldsOf(late.filter((access) => !isVote(access)));
  const cleanups = [...late, ...others.flatMap(({ accesses }) => accesses)].filter(isVote);
  // State of the node as a whole comes first, because no other rule can move it.
  const tests = tied
    .filter((access) => !isAtQuorum(access))
    .toSorted((a, b) => Number(isKeyed(a.cell)) - Number(isKeyed(b.cell)));
  return {
    handler,
    quorum,
    tests,
    rival: ties.find(({ moved }) => moved.cell.field === (tests[0] ?? tied[0])?.cell.field)?.staying,
    decisions: statements
      .map((statement) => ({
        statement,
        accesses: accessesIn(statement).filter(({ cell }) => following.includes(cell.field)),
      }))
      .filter(({ accesses }) => accesses.length > 0),
    cleanups: distinctBy(cleanups, ({ span }) => keyOf(span)),
  };
}

/** Finds the outermost statements all of whose effects wait for the quorum. */
function statementsAt(body: HandlerBody, quorum: Quorum, region: Region): readonly Region[] {
  const { term, span } = quorum.condition;
  const waits = (id: number): boolean => body.effects[id]?.guard.some((condition) => condition.term === term) === true;
  if (!region.effects.some(waits)) return [];
  const hasTest = spansOf(region).some((part) => contains(part, span));
  if (region.effects.every(waits) && !hasTest) return [region];
  return region.children.flatMap((child) => statementsAt(body, quorum, child));
}

/** More spans of one kind would only repeat the first ones. */
const MAX_SPANS = 3;

export function refuseTiedCollector(request: RequestedComponent, main: string, collector: TiedCollector): Diagnostic {
  const { handler, quorum, tests, rival, decisions, cleanups } = collector;
  const { field } = quorum.votes;
  const spans = [
    ...byLine(tests).map(({ span, accesses }) => ({ span, message: `\`${handler.name}\` ${describe(accesses)}` })),
    ...decisions.slice(0, MAX_SPANS).map(({ statement, accesses }) => ({
      span: statement.span,
      message: `at the quorum, ${calleeOf(statement)} ${describe(accesses)}`,
    })),
  ];
  const [marked = { span: handler.nameSpan, message: "" }, ...others] = spans;
  const removals = cleanups.slice(0, MAX_SPANS).map((access): Related => ({
    span: access.span,
    message: `this ${verbOf(access)} \`${field}\` too, and would stay in \`${main}\``,
  }));
  const columns = comparedColumns(collector);
  const key = columns.length === 0 ? "" : `, under a key that includes ${names(columns)}`;
  const work = decisions.slice(0, MAX_SPANS).map(({ statement, accesses }) => {
    const helper = helperOf(statement);
    return helper === undefined ? describe(accesses) : `calls \`${helper}\``;
  });
  const steps = [...(tests.length === 0 ? [] : [describe(tests)]), ...new Set(work)];
  return createDiagnostic(
    "RVN201",
    cannotMove(handler.name, request.name, "it does more than count votes"),
    marked.span,
    {
      path: [
        ...(rival === undefined
          ? []
          : [{ what: `\`${rival.handler}\` ${describe([rival])} in \`${main}\``, span: rival.span }]),
        { what: `${marked.message}, which \`${main}\` needs too`, span: marked.span },
        ...removals
          .filter((_, i) => cleanups[i]?.handler !== handler.name)
          .slice(0, 1)
          .map(({ message, span }) => ({ what: message, span })),
      ],
      label: `${marked.message}, which \`${main}\` needs too`,
      related: [...others, ...removals, ...requestedAt(request.nameSpan, `\`${request.name}\``)],
      scenario: [
        `a field lives in one component, so \`${request.name}\` could neither see nor change the state of \`${main}\`.`,
      ],
      help: [
        `let \`${handler.name}\` only count in \`${field}\`${key}.`,
        `At the quorum, send the node itself a new message, whose handler ${steps.join(", then ")}.`,
        ...(cleanups.length === 0 ? [] : [`Use \`${field}\` only in \`${handler.name}\`.`]),
        `See ${guideTo("collector")}`,
      ].join(" "),
    },
  );
}

function byLine(all: readonly StateAccess[]): readonly { span: Span; accesses: readonly StateAccess[] }[] {
  const lines = Map.groupBy(all, ({ span }) => `${String(span.line)}:${span.file}`);
  return [...lines.values()]
    .slice(0, MAX_SPANS)
    .map((accesses) => ({ span: accesses.map(({ span }) => span).reduce(spanning), accesses }));
}

function describe(accesses: readonly StateAccess[]): string {
  const written = fieldsOf(accesses.filter(({ write }) => write !== undefined));
  return written.length > 0 ? `writes ${names(written)}` : `reads ${names(fieldsOf(accesses))}`;
}

function fieldsOf(accesses: readonly StateAccess[]): readonly string[] {
  return [...new Set(accesses.map(({ cell }) => cell.field))];
}

/** Names the helper that performs all effects of a statement. */
function helperOf({ kind, children, effects }: Region): string | undefined {
  if (kind !== "statement") return undefined;
  return children.find((child) => child.effects.length === effects.length)?.helper?.name;
}

function calleeOf(statement: Region): string {
  const helper = helperOf(statement);
  return helper === undefined ? "this" : `\`${helper}\``;
}

/** Lists the columns that must equal shared state, as in `m.view !== this.view`, and are not yet part of the votes' key. */
function comparedColumns({ handler, quorum, tests }: TiedCollector): readonly string[] {
  const fields = fieldsOf(tests);
  const inKey = quorum.votes.keys.flatMap((key) => termsWithin(key));
  const columns = (handler.body?.effects ?? [])
    .flatMap(({ guard }) => guard.flatMap(({ term }) => termsWithin(term)))
    .map((term) => argumentsOf(term, "===", "!=="))
    .filter((sides) => sides.flatMap(cellsRead).some(({ field }) => fields.includes(field)))
    .flatMap((sides) => sides.filter((side) => side.kind === "payload" && !inKey.includes(side)));
  return [...new Set(columns.map((column) => printColumn(handler, column)))];
}
