/** Reads the components of a plan from the second argument of `plan`. */
import { Node, type CallExpression, type Expression } from "ts-morph";
import { MAX_PARTITIONS } from "../../../decorators/conventions.ts";
import { names } from "../../analysis/quote.ts";
import { suggestName } from "../../diagnostics/nearestName.ts";
import type { RequestedComponent, RequestedMove } from "../../model/requestedPlan.ts";
import type { Span } from "../../model/span.ts";
import { readPredictors } from "../ahead/readPredictors.ts";
import { propertiesOf, type NamedValue } from "./planProperties.ts";
import type { OpenProject } from "../project/project.ts";
import { readBy } from "./readKeys.ts";
import type { Report } from "../reporter.ts";
import { literalOf, withoutAssertions } from "../syntax/literalOf.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";

const STEP_PROPERTIES = ["moves", "ahead", "by", "into", "hold", "borrows", "isolated", "order", "restart"];

/** A component's name becomes part of a file name and of a class name. */
const COMPONENT_NAME = /^[a-z][A-Za-z0-9]*$/;

/**
 * `voted`, a variant such as `receive:vote`, a timer such as `constructor#1`, or `propose -> Participant.vote`, with
 * `#2` for the second such send.
 */
const MOVE =
  /^\s*#?[\p{IDC}$]+(:[\p{IDC}$\-]+|#\w+|(\.[\p{IDC}$]+)+)?\s*(->\s*[\p{IDC}$]+(\s*\|\s*[\p{IDC}$]+)*\.[\p{IDC}$]+\s*(#[1-9]\d*)?\s*)?$/u;

/** Reads the components of a `plan` call. Invalid entries are reported and omitted. */
export function readComponents(
  call: CallExpression,
  role: DecoratedClass,
  open: OpenProject,
  report: Report,
): readonly RequestedComponent[] {
  const [, second] = call.getArguments();
  const properties = second === undefined ? [] : propertiesOf(second, "the components of a plan", report);
  if (properties === undefined) return [];
  if (properties.length === 0)
    report("RVN410", `the plan of \`${role.name}\` has no components`, second ?? call, {
      label: "this is empty",
      help: "add a component, or remove the plan.",
    });
  const components = properties.map((property) => readComponent(property, STEP_PROPERTIES, open, report));
  checkNames(components, role.name, report);
  checkRests(components, role.name, report);
  checkFronts(components, report);
  return components;
}

/**
 * @param known The properties that the component may have.
 * @param isService True for the options of a service, whose predictors make no front.
 */
export function readComponent(
  { name, nameNode, value }: NamedValue,
  known: readonly string[],
  open: OpenProject,
  report: Report,
  isService = false,
): RequestedComponent {
  const { root } = open;
  const properties = propertiesOf(value, `component \`${name}\``, report) ?? [];
  for (const unknown of properties.filter((property) => !known.includes(property.name))) {
    report("RVN410", `unknown component property \`${unknown.name}\``, unknown.nameNode, {
      label: "unknown property",
      help: suggestName(unknown.name, known) ?? `use ${names(known, "or")}, or remove the property.`,
    });
  }
  const { moves, ahead, by, hold, into, borrows, isolated, order, restart } = Object.fromEntries(
    properties.filter((property) => known.includes(property.name)).map((property) => [property.name, property]),
  );
  return {
    name,
    nameSpan: spanOf(nameNode, root),
    span: spanOf(withoutAssertions(value), root),
    moves: moves && readMoves(moves.value, name, root, report),
    ahead: ahead === undefined || isService ? undefined : readPredictors(ahead.value, open, report),
    by: by && readBy(by.value, open, report),
    hold: hold && readHold(hold.value, root, report),
    into: into && readInto(into.value, root, report),
    borrows: borrows && readNames(borrows, "handlers", "transfer", root, report),
    isolated: isolated && readNames(isolated, "fields", "indexes", root, report),
    borrowsSpan: borrows && spanOf(borrows.value, root),
    order: order && readChoice(order, "any", root, report),
    restart: restart && readChoice(restart, "alone", root, report),
  };
}

function readMoves(value: Expression, component: string, root: string, report: Report): readonly RequestedMove[] {
  const bare = withoutAssertions(value);
  if (!Node.isArrayLiteralExpression(bare)) {
    const literal = literalOf(bare);
    if (literal.kind === "computed") report("RVN410", "`moves` must be an array literal", literal.node);
    else
      report("RVN410", "`moves` must be an array of names", bare, {
        label: "expected an array",
        help: 'write a list such as `["voted"]`.',
      });
    return [];
  }
  const elements = bare.getElements();
  if (elements.length === 0) {
    report("RVN410", `component \`${component}\` moves nothing`, bare, {
      label: "this is empty",
      help: "list what moves to it, omit `moves` to give it the remaining handlers, or remove it.",
    });
  }
  return elements.flatMap((element) => {
    const literal = literalOf(element);
    if (literal.kind === "computed") {
      report("RVN410", "each element of `moves` must be a string literal", literal.node);
      return [];
    }
    if (typeof literal.value !== "string" || !MOVE.test(literal.value)) {
      report("RVN410", "an element of `moves` must name a handler, a field or a send", element, {
        label: "not a valid name",
        help: 'write a handler (`"voted"`), a field (`"votes"`) or a send (`"propose -> Participant.vote"`).',
      });
      return [];
    }
    return [{ text: literal.value, span: spanOf(element, root) }];
  });
}

/** Reads an option that has one possible value, and returns its span. */
function readChoice({ name, value }: NamedValue, only: string, root: string, report: Report): Span | undefined {
  const literal = literalOf(value);
  if (literal.kind === "literal" && literal.value === only) return spanOf(value, root);
  report("RVN410", `\`${name}\` must be \`"${only}"\``, value, {
    label: "not a valid value",
    help: `write \`${name}: "${only}"\`, or remove \`${name}\`.`,
  });
  return undefined;
}

function readInto(value: Expression, root: string, report: Report): RequestedComponent["into"] {
  const literal = literalOf(value);
  if (literal.kind === "computed") {
    report("RVN410", "`into` must be a number literal", literal.node, {
      help: "write the number; a deployment can override it.",
    });
    return undefined;
  }
  const partitions = typeof literal.value === "number" ? literal.value : NaN;
  if (!Number.isInteger(partitions) || partitions < 1 || partitions > MAX_PARTITIONS) {
    report("RVN410", `\`into\` must be a whole number from 1 to ${String(MAX_PARTITIONS)}`, value, {
      label: "not a valid number of partitions",
      help: "write the number of partitions, as in `into: 3`.",
    });
    return undefined;
  }
  return { partitions, span: spanOf(value, root) };
}

function readHold(value: Expression, root: string, report: Report): RequestedComponent["hold"] {
  const literal = literalOf(value);
  if (literal.kind === "computed") {
    report("RVN410", "`hold` must be a boolean literal", literal.node);
    return undefined;
  }
  if (typeof literal.value !== "boolean") {
    report("RVN410", "`hold` must be `true` or `false`", value, {
      label: "expected a boolean",
      help: "write `hold: true`, or remove `hold`.",
    });
    return undefined;
  }
  return literal.value ? spanOf(value, root) : undefined;
}

function readNames(
  { name: option, value }: NamedValue,
  subjects: string,
  example: string,
  root: string,
  report: Report,
): readonly RequestedMove[] | undefined {
  const literal = literalOf(value);
  const given = literal.kind === "literal" ? literal.value : undefined;
  if (Array.isArray(given) && given.every((name) => typeof name === "string"))
    return given.map((text) => ({ text, span: spanOf(value, root) }));
  report("RVN410", `\`${option}\` must be a list of ${subjects}`, value, {
    label: "expected string literals in an array",
    help: `write a list such as \`["${example}"]\`.`,
  });
  return undefined;
}

function checkNames(components: readonly RequestedComponent[], role: string, report: Report): void {
  const seen = new Set<string>();
  for (const { name, nameSpan } of components) {
    if (!COMPONENT_NAME.test(name)) {
      report("RVN410", `\`${name}\` is not a valid component name`, nameSpan, {
        label: "invalid name",
        help: "use letters and digits, and begin with a lower-case letter.",
        scenario: ["the generated file and class are named after the component."],
      });
    } else if (seen.has(name.toLowerCase())) {
      report("RVN410", `\`${role}\` has two components named \`${name}\``, nameSpan, {
        label: "duplicate name",
        scenario: ["names are compared without case, because some file systems ignore case."],
        help: "rename one of the two components.",
      });
    }
    seen.add(name.toLowerCase());
  }
}

function checkFronts(components: readonly RequestedComponent[], report: Report): void {
  const first = components.find(({ ahead }) => ahead !== undefined);
  for (const component of components.filter(({ ahead }) => ahead !== undefined)) {
    const { name, nameSpan } = component;
    const isReserved = name === "main" || name.toLowerCase().endsWith("coordinator");
    if (component === first && !isReserved && (component.moves ?? component.hold) === undefined) continue;
    report("RVN410", "`ahead` needs one component of its own", nameSpan, {
      label: "this component cannot be the role's front",
      help: "put all predictors in one component without `moves`, as in `front: { into: 3, ahead: { … } }`.",
    });
  }
}

/** Exactly one component keeps the role's address. It is named `main` unless the plan names it. */
function checkRests(components: readonly RequestedComponent[], role: string, report: Report): void {
  const [first, ...others] = components.filter(({ moves, ahead }) => (moves ?? ahead) === undefined);
  for (const other of others) {
    const related =
      first === undefined ? [] : [{ message: `\`${first.name}\` has no \`moves\` either`, at: first.nameSpan }];
    report("RVN410", `\`${role}\` has more than one component without \`moves\``, other.nameSpan, {
      label: "this component has no `moves`",
      help: "add `moves` to all but one of the components.",
      related,
      scenario: ["the component without `moves` runs all remaining handlers, so there can be only one."],
    });
  }
  const main = components.find(({ name, ahead }) => name === "main" && ahead === undefined);
  if (main !== undefined && first === undefined) {
    report("RVN410", "a component with `moves` cannot be named `main`", main.nameSpan, {
      label: "reserved name",
      scenario: [`\`main\` is the default name of the component that runs the remaining handlers of \`${role}\`.`],
      help: "rename this component.",
    });
  }
}
