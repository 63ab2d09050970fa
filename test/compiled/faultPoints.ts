/** Lets a test make a handler throw before any statement, and at the end of any block. */
import { ts } from "ts-morph";

export const FAULT_MODULE = "fault-points";

export class InjectedFault extends Error {
  override readonly name = "InjectedFault";
}

/** An iteration of a fuzzed loop may double a value, so an activation gets only a few. */
const MAX_ITERATIONS = 20;

/** The module that {@link withFaultPoints} imports. */
export class FaultPoints {
  /** True if the latest attempt reached its fault. */
  hasFired = false;
  #fault = Infinity;
  #passed = 0;
  #iterations = 0;

  /** @param isFaultless True if no point throws. */
  constructor(private readonly isFaultless = false) {}

  /** Runs `work`, in which the n-th point throws. */
  attempt<T>(n: number, work: () => T): T {
    [this.#fault, this.hasFired] = [this.isFaultless ? Infinity : n, false];
    this.restart();
    try {
      return work();
    } finally {
      this.#fault = Infinity;
    }
  }

  /** Counts from the start again, because the host repeats an activation that compiled code gives up. */
  restart(): void {
    this.#passed = this.#iterations = 0;
  }

  readonly point = (): void => {
    if (++this.#passed !== this.#fault) return;
    this.hasFired = true;
    throw new InjectedFault();
  };

  readonly iterate = (): void => {
    if (++this.#iterations > MAX_ITERATIONS) throw new RangeError("The loop has run for too long.");
  };
}

/** Compilation adds no statement to a function, so a module and its compiled form get corresponding points. */
export function withFaultPoints(text: string): string {
  const file = ts.createSourceFile("module.ts", text, ts.ScriptTarget.Latest, true);
  const insertions: (readonly [position: number, text: string])[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isExpressionStatement(node) && node.getText() === "$compiled.rethrow();") return; // The source lacks it.
    const isListed = ts.isBlock(node.parent) || ts.isCaseOrDefaultClause(node.parent);
    const isPoint = ts.isStatement(node) && !ts.isBlock(node) && !ts.isLabeledStatement(node.parent);
    if (isPoint) insertions.push([node.getStart(), isListed ? ";$point();" : "{$point();"]);
    ts.forEachChild(node, visit);
    if (isPoint && !isListed) insertions.push([node.end, ";$point();}"]);
    if (ts.isBlock(node)) insertions.push([node.end - 1, ";$point();"]);
  };
  const search = (node: ts.Node): void => {
    // A statement must not precede the call of `super`.
    if (ts.isBlock(node) && ts.isFunctionLike(node.parent) && !ts.isConstructorDeclaration(node.parent)) visit(node);
    else ts.forEachChild(node, search);
  };
  search(file);
  let result = "";
  let copied = 0;
  for (const [position, inserted] of insertions) {
    result += text.slice(copied, position) + inserted;
    copied = position;
  }
  const body = (result + text.slice(copied))
    .replaceAll("/**/", "$iterate();")
    .replace(/^\/\/# sourceMappingURL.*$/m, "");
  return `import { point as $point, iterate as $iterate } from "${FAULT_MODULE}"; ${body}`;
}
