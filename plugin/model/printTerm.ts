/** Prints terms and cells, such as `totals[m.id]` for `this.totals.get(m.id)`. */
import { comprehensionOf, type Comprehension } from "./comprehension.ts";
import { operatorLabel, type Operator } from "./operator.ts";
import { loose, printApplication, printLiteral, tight, type Printed } from "./printApplication.ts";
import { printReason } from "./reason.ts";
import { memoise, type Cell, type Term } from "./term.ts";

/**
 * Bounds the subterms that one printed term shows. Terms share subterms, so the full text may be exponentially long.
 */
const MAX_PRINTED = 400;

/** Prints a term for users, as close to TypeScript as possible: `m.id`, `hash(m.key) % 4`, `each participants`. */
export const printTerm = memoise((term) => printTermWith(term, "m"));

/** Prints a term like {@link printTerm}, with another name for the payload. An empty name prints bare columns. */
export function printTermWith(term: Term, payloadName: string): string {
  return printExpression(term, { payloadName, variables: new Map(), printed: 0 }).text;
}

interface Printing {
  readonly payloadName: string;
  /** The names of the variables of comprehensions, by loop number. */
  readonly variables: Map<number, string>;
  printed: number;
}

function printStep(name: string): string {
  if (/^\d+$/.test(name)) return `[${name}]`;
  return name.startsWith("#") ? `[${JSON.stringify(name)}]` : `.${name}`;
}

function printColumn({ path, forwarded }: Extract<Term, { readonly kind: "payload" }>, payloadName: string): string {
  if (payloadName === "") return path.join(".") || "m";
  // A plan writes `stops.0` and `filter.#e`, but an expression needs brackets.
  const steps = path.map(printStep);
  const needsBrackets = steps.some((step) => step.startsWith("["));
  if (forwarded === true && !needsBrackets) return path.join(".") || "m";
  return payloadName + steps.join("");
}

function printExpression(term: Term, printing: Printing): Printed {
  printing.printed += 1;
  if (printing.printed > MAX_PRINTED) return tight("…");
  const { payloadName, variables } = printing;
  const print = (subterm: Term): string => printExpression(subterm, printing).text;
  switch (term.kind) {
    case "literal":
      return typeof term.value === "number" ? printLiteral(term.value) : tight(termSignature(term));
    case "payload":
      return tight(printColumn(term, payloadName));
    case "sender":
    case "self":
    case "configuration":
      return tight(termSignature(term));
    case "timerKey":
      return tight("timerKey");
    case "element": {
      const variable = variables.get(term.loop);
      if (variable !== undefined) return tight(variable);
      const { of } = term;
      const isWhole = of.kind === "read" && (of.cell.aspect === "entries" || of.cell.aspect === "order");
      return loose(isWhole ? `each of ${printCell({ ...of.cell, aspect: "value" }, print)}` : `each ${print(of)}`);
    }
    case "read": {
      const text = printCell(term.cell, print);
      return term.cell.aspect === "value" || term.cell.aspect === "size" ? tight(text) : loose(text);
    }
    case "pure": {
      if (term.display !== undefined) return tight(term.display);
      const collection = comprehensionOf(term);
      if (collection !== undefined) return tight(printComprehension(collection, variables, print));
      const args = term.args.map((arg) => printExpression(arg, printing));
      return printSynthetic(term.op, args) ?? printApplication(term.op, args);
    }
    case "record":
      return tight(printRecord(term, print));
    case "opaque": {
      if (term.input !== undefined) return tight(`${term.input.name}()`);
      if (term.inputs === undefined) return loose("an unknown value");
      const inputs = [...new Set(term.inputs.map(print))];
      return loose(inputs.length === 0 ? "a computed value" : `a value computed from ${inputs.join(", ")}`);
    }
  }
}

/** Prints `[log[x].ballot for x in log if x > m.from]`. */
function printComprehension(
  { kind, items }: Comprehension,
  variables: Map<number, string>,
  print: TermPrinter,
): string {
  const texts = items.map(({ element, loops, conditions, sorted }) => {
    const headers = loops.map(({ loop, of }) => {
      const name = variables.get(loop) ?? `x${variables.size === 0 ? "" : String(variables.size + 1)}`;
      variables.set(loop, name);
      const isState = of.kind === "read";
      const source = isState ? printCell({ ...of.cell, aspect: "value" }, print) : print(of);
      return ` for ${name} ${isState ? "in" : "of"} ${source}`;
    });
    const tests = conditions.map((condition) => ` if ${print(condition)}`);
    return [print(element), ...headers, ...tests, sorted.length === 0 ? "" : " in sorted order"].join("");
  });
  const list = `[${texts.join(", ")}]`;
  const constructor = { array: undefined, set: "new Set", map: "new Map", record: "Object.fromEntries" }[kind];
  return constructor === undefined ? list : `${constructor}(${items.length === 0 ? "" : list})`;
}

/** Prints the functions that the interpreter invents for constructs that are not expressions. */
function printSynthetic(op: Operator, args: readonly Printed[]): Printed | undefined {
  const texts = args.map(({ text }) => text);
  const [first = "", ...others] = texts;
  switch (op) {
    case "...":
      return loose(`...${first}`);
    case "entry":
      return tight(`[${texts.join(", ")}]`);
    case ".toSorted":
      return printApplication(op, [...args.slice(0, 1), ...others.map(() => tight("…"))]);
    case "in":
      return loose(`${first} in ${others.join(", ")}`);
    case "end":
    case "sum":
      return loose(`${op} of ${first}`);
    case "the start":
      return loose("the initial value");
    default:
      return undefined;
  }
}

/** Prints the structure of a term in prefix notation, for comparisons and tests. Never show the result to users. */
export function termSignature(term: Term): string {
  let printed = 0;
  const print = (subterm: Term): string => {
    printed += 1;
    return printed > MAX_PRINTED ? "…" : signatureOf(subterm, print);
  };
  return print(term);
}

function signatureOf(term: Term, print: TermPrinter): string {
  switch (term.kind) {
    case "literal":
      if (typeof term.value === "object" && term.value !== null) return `${term.value.bigint}n`;
      return typeof term.value === "string" ? JSON.stringify(term.value) : String(term.value);
    case "payload":
      return ["m", ...term.path].join(".");
    case "sender":
      return "from.id";
    case "timerKey":
      return "the timer's key";
    case "self":
      return "self.id";
    case "configuration":
      return term.path;
    case "element":
      return `each ${print(term.of)}`;
    case "read":
      return printCell(term.cell, print);
    case "pure":
      return `${operatorLabel(term)}(${term.args.map(print).join(", ")})`;
    case "record":
      return printRecord(term, print);
    case "opaque":
      if (term.input !== undefined) return `${term.input.name}()`;
      return term.inputs === undefined
        ? `unknown (${printReason(term.why)})`
        : `mix(${term.inputs.map(print).join(", ")})`;
  }
}

export type TermPrinter = (term: Term) => string;

function printRecord(term: Extract<Term, { readonly kind: "record" }>, print: TermPrinter): string {
  const spreads = term.spreads.map((spread) => `...${print(spread)}`);
  const fields = Object.entries(term.fields).map(([name, value]) => `${name}: ${print(value)}`);
  return `{ ${[...spreads, ...fields].join(", ")} }`;
}

/** Prints a cell: `votes[m.id].size`. */
export function printCell(cell: Cell, print: TermPrinter = printTerm): string {
  const location = `${cell.field}${cell.keys.map((key) => `[${print(key)}]`).join("")}`;
  switch (cell.aspect) {
    case "value":
      return location;
    case "has":
      return `has ${location}`;
    case "size":
      return `${location}.size`;
    case "entries":
      return `all of ${location}`;
    case "order":
      return `all of ${location}, in order`;
  }
}
