/** Makes the functions of a module report which way their branches go. All other text stays on its line. */
import type { Node } from "@babel/types";
import { Edits } from "./binding/edits.ts";
import { closest, endOf, isFunction, parseModule, startOf, type Path } from "./binding/syntax.ts";

/** The function `(site, value) => value`, which the caller must supply to the probed module. */
export const PROBE = "$rivenProbe";

/** A `condition` has two branches, and `code` is one. The `entry` of an outermost function is none. */
export interface Site {
  readonly kind: "condition" | "code" | "entry";
  /** The number of the entry that encloses the site. */
  readonly entry: number;
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly text: string;
}

const LONGEST_TEXT = 50;

/** Returns the probed text, and appends its sites to `sites`, whose indexes are their numbers. */
export function probeBranches(source: string, file: string, sites: Site[]): string {
  const edits = new Edits(source);
  const entries = new Map<Path | undefined, number>();
  for (const path of parseModule(source, /\.[cm]?ts$/.test(file) ? "typescript" : "jsx") ?? []) {
    const { node, parent, key } = path;
    const enclosing = entries.get(closest(path, (ancestor) => entries.has(ancestor)));
    const entry = enclosing ?? sites.length;
    const probe = (kind: Site["kind"], shown: Node): string => {
      const { line = 0, column = 0 } = shown.loc?.start ?? {};
      const whole = source.slice(startOf(shown), endOf(shown)).replaceAll(/\s+/g, " ");
      const text = whole.length > LONGEST_TEXT ? `${whole.slice(0, LONGEST_TEXT)}…` : whole;
      return ` ${PROBE}(${String(sites.push({ kind, entry, file, line, column: column + 1, text }) - 1)}`;
    };
    if (enclosing === undefined) {
      if (key !== "body" || parent === undefined || !isFunction(parent.node)) continue;
      entries.set(parent, entry);
      runBefore(node, `${probe("entry", parent.node)})`, edits);
    } else if (isCondition(path)) {
      edits.insert(startOf(node), `${probe("condition", node)}, (`);
      edits.append(node, "))");
    } else if (node.type === "SwitchCase") {
      if (node.consequent.length > 0) edits.prependTo(node, `${probe("code", node)});`);
    } else if (isOptionalCode(path)) runBefore(node, `${probe("code", node)})`, edits);
  }
  return edits.apply();
}

function runBefore(node: Node, call: string, edits: Edits): void {
  const isStatement = /Statement$|Declaration$/.test(node.type);
  if (node.type === "BlockStatement") return edits.insert(startOf(node) + 1, `${call};`);
  edits.insert(startOf(node), isStatement ? `{${call};` : `(${call}, `);
  edits.append(node, isStatement ? "}" : ")");
}

/** Each operand counts by itself: `done && n++ < 100` goes both ways long before `n` reaches 100. */
function isCondition(path: Path): boolean {
  return decides(path) && !isConnective(path.node) && !path.node.type.endsWith("Literal");
}

function decides({ parent, key }: Path): boolean {
  if (parent === undefined) return false;
  if (isConnective(parent.node)) return key === "left" || decides(parent);
  return key === "test" && parent.node.type !== "SwitchCase";
}

function isConnective(node: Node): boolean {
  return node.type === "LogicalExpression" && node.operator !== "??";
}

/** Tests for code that may be skipped without a condition. A plain default, as in `?? 0`, does nothing. */
function isOptionalCode({ node, parent, key }: Path): boolean {
  const owner = parent?.node;
  if (owner === undefined) return false;
  if (owner.type === "LogicalExpression")
    return owner.operator === "??" && key === "right" && node.type === "CallExpression";
  return (
    key === "body" && (isFunction(owner) || ["CatchClause", "ForOfStatement", "ForInStatement"].includes(owner.type))
  );
}
