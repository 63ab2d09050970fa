/** Reads the partition key `by` of a component. */
import { Node, type ArrowFunction, type Expression, type FunctionExpression } from "ts-morph";
import type { OpenProject } from "../project/project.ts";
import { analyseProject } from "./analyseRoles.ts";
import { isPrintable, unexportedIn } from "../../analysis/dependencies/printableKey.ts";
import { reasonParts } from "../../model/reason.ts";
import {
  requestedColumn,
  type RequestedComponent,
  type RequestedKey,
  type RequestedKeySegment,
} from "../../model/requestedPlan.ts";
import { contains } from "../../model/span.ts";
import { subterms, type Term } from "../../model/term.ts";
import { propertiesOf } from "./planProperties.ts";
import { typeErrorsIn } from "../incremental/cachedErrors.ts";
import { describeTypeError, type Report } from "../reporter.ts";
import { literalOf, withoutAssertions } from "../syntax/literalOf.ts";
import { spanBetween, spanOf } from "../syntax/source/spanOf.ts";

/** `id`, `order.sku`, `from.id`. */
const COLUMN = /^#?[\p{IDC}$]+(\.#?[\p{IDC}$]+)*$/u;

const KEY_DETAILS = {
  label: "not a valid key",
  help: 'write a column path (`"id"`, `"order.sku"`, `"from.id"`), a list of paths, or a function of the message.',
};

const SENDER_NOTE = "each sender computes the key to choose a partition, without the receiver's state or private code.";

/** Reads one key for all messages, or one key per handler. */
export function readBy(value: Expression, open: OpenProject, report: Report): RequestedComponent["by"] {
  const bare = withoutAssertions(value);
  const span = spanOf(bare, open.root);
  if (Node.isObjectLiteralExpression(bare)) {
    const properties = propertiesOf(bare, "`by`", report) ?? [];
    if (properties.length === 0)
      report("RVN410", "`by` gives no handler a key", bare, {
        label: "empty object",
        help: "give each handler a key, or remove `by`.",
      });
    const keys: { [handler: string]: RequestedKey } = {};
    for (const property of properties) {
      const key = readKey(property.value, open, report, property.name);
      if (key !== undefined) keys[property.name] = key;
    }
    return { kind: "perHandler", keys, span };
  }
  const key = readKey(bare, open, report);
  return key === undefined ? undefined : { kind: "everywhere", key, span };
}

function readKey(value: Expression, open: OpenProject, report: Report, handler?: string): RequestedKey | undefined {
  const bare = withoutAssertions(value);
  if (Node.isArrowFunction(bare) || Node.isFunctionExpression(bare)) return readFunction(bare, open, report, handler);
  const literal = literalOf(bare);
  if (literal.kind === "computed") {
    report("RVN410", "a key must be a literal or an inline function", literal.node, { help: KEY_DETAILS.help });
    return undefined;
  }
  const columns = [literal.value].flat();
  if (columns.length === 0) {
    report("RVN410", "a key needs at least one column", value, KEY_DETAILS);
    return undefined;
  }
  const parts = columns.map((column) =>
    typeof column === "string" && COLUMN.test(column) ? requestedColumn(column) : undefined,
  );
  if (!parts.every((part) => part !== undefined)) {
    report("RVN410", "a key must be a column path or a list of column paths", value, KEY_DETAILS);
    return undefined;
  }
  return parts;
}

/**
 * Reports a type error in a key function, such as a missing column, because the analysis sees only its consequences.
 */
function reportsTypeError(key: Node, open: OpenProject, report: Report): boolean {
  const file = key.getSourceFile();
  const error = typeErrorsIn(file.compilerNode, open.program).find(({ start, end }) => key.containsRange(start, end));
  if (error === undefined) return false;
  const { message, scenario } = describeTypeError(error.text);
  report("RVN100", message, spanBetween(file, error.start, error.end, open.root), { scenario });
  return true;
}

/** `(m) => hash(m.value)`, `({ shop, sku }, from) => [shop, sku, from.id]` */
function readFunction(
  key: ArrowFunction | FunctionExpression,
  open: OpenProject,
  report: Report,
  handler: string | undefined,
): RequestedKey | undefined {
  const { parts, problems } = analyseProject(open).key(key.compilerNode, handler);
  const [problem] = problems;
  if (problem !== undefined) {
    if (reportsTypeError(key, open, report)) return undefined;
    const isInKey = contains(spanOf(key, open.root), problem.span);
    const related = isInKey ? [] : [{ message: "the plan's key runs that code", at: key }];
    const { what: label, fix } = reasonParts(problem.why);
    report("RVN410", "senders cannot evaluate this key", problem.span, {
      label,
      help: fix === undefined ? "compute the key in an exported function that is wrapped in `pure`." : `${fix}.`,
      related,
      scenario: [SENDER_NOTE],
    });
    return undefined;
  }
  if (parts.length === 0) {
    report("RVN410", "a key needs at least one column", key.getBody(), KEY_DETAILS);
    return undefined;
  }
  const defects = parts.flatMap((segment) => findDefect(segment) ?? []);
  for (const { message, ...details } of defects) report("RVN410", message, key.getBody(), details);
  return defects.length > 0 ? undefined : parts.filter(isKeySegment);
}

function isKeySegment(part: Term): part is RequestedKeySegment {
  return part.kind === "payload" || part.kind === "sender" || part.kind === "pure";
}

/** Explains why a term cannot be a key segment, or returns undefined if it can. */
function findDefect(
  term: Term,
): { readonly message: string; readonly label: string; readonly help: string } | undefined {
  if (term.kind === "payload" && term.path.length === 0) {
    return {
      message: "the whole message cannot be a key",
      label: "this is an object",
      help: "return a column or a tuple of columns.",
    };
  }
  const [unexported] = unexportedIn(term);
  if (unexported !== undefined) {
    return {
      message: `senders cannot evaluate this key, because \`${unexported.name}\` is not exported`,
      label: `depends on \`${unexported.name}\``,
      help: `export \`${unexported.name}\` from \`${unexported.file}\`.`,
    };
  }
  if (!isKeySegment(term) || !isPrintable(term)) {
    return {
      message: "senders cannot evaluate this key",
      label: "not a supported function of columns and the sender",
      help: "return a column, or the result of an exported `pure` function of primitive columns.",
    };
  }
  if (usesMessage(term)) return undefined;
  return {
    message: "this key is the same for all messages",
    label: "every message would go to one partition",
    help: "compute the key from a column or from `from.id`.",
  };
}

function usesMessage(term: Term): boolean {
  return term.kind === "payload" || term.kind === "sender" || subterms(term).some(usesMessage);
}
