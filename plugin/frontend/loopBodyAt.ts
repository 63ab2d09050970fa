/** Finds the body of a loop for code that has only the loop's span. */
import { ts } from "ts-morph";
import type { Span } from "../model/span.ts";
import type { OpenProject } from "./project/project.ts";
import { spanOf } from "./syntax/source/spanOf.ts";
import { nodeAround } from "./syntax/walk.ts";

/** The body of `map.forEach((entry) => …)` is that of its callback. */
export function loopBodyAt({ program, root }: OpenProject, { file, start, end }: Span): Span | undefined {
  const source = program.getSourceFile(`${root}/${file}`);
  if (source === undefined) return undefined;
  const loop = nodeAround(source, start, end);
  if (ts.isIterationStatement(loop, false)) return spanOf(loop.statement, root);
  const callback = ts.isCallExpression(loop) ? loop.arguments.find(ts.isArrowFunction) : undefined;
  return callback && spanOf(callback.body, root);
}
