/** Reads the option `ahead`, which gives a predictor for each of some messages. */
import { Node, type ArrowFunction, type Expression, type FunctionExpression } from "ts-morph";
import type { Predictor } from "../../model/predictor.ts";
import type { OpenProject } from "../project/project.ts";
import type { Report, ReportDetails } from "../reporter.ts";
import { literalName, withoutAssertions } from "../syntax/literalOf.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { describePure } from "./capturedValues.ts";
import { copyCode, copyParameters, isInside, type CopyBlocker, type CopyScope } from "./copyCode.ts";
import { readCallGraph } from "./readCallGraph.ts";

const SHAPE = {
  label: "expected a function for each message",
  help: "write an object such as `{ vote: (m, from) => verify(from.id, m.signature) }`.",
};

const WITHOUT_CALL = {
  label: "this calls no pure function",
  help: "declare the computation at the top of a module, as `const verify = pure(…)`, and call it here.",
};

const BLOCKERS: Record<CopyBlocker["kind"], ReportDetails> = {
  state: {
    label: "a front has no state",
    help: "use the message and the sender. For the constructor's arguments, write `ahead: (keys) => ({ … })`.",
  },
  syntax: { label: "a predictor cannot wait, load a module or declare a class", help: "remove this." },
  call: {
    label: "this may do more than compute",
    help: "leave it out, or wrap it in `pure` at the top of a module if it has no effect.",
  },
  variable: {
    label: "this is no constant of plain data",
    help: "use it inside a `pure` function, or leave it out.",
  },
  constant: {
    label: "the predictor could change this constant, which the role may share",
    help: "read a primitive from it, or pass it directly to a `pure` function.",
  },
  plan: { label: "no process loads the plan, which declares this", help: "export it from a module of the protocol." },
  unexported: { label: "generated code cannot reach this", help: "export it." },
};

type Written = ArrowFunction | FunctionExpression;

function isFunction(node: Node): node is Written {
  return Node.isArrowFunction(node) || Node.isFunctionExpression(node);
}

export function readPredictors(value: Expression, open: OpenProject, report: Report): readonly Predictor[] {
  const bare = withoutAssertions(value);
  const outer = Node.isArrowFunction(bare) ? bare : undefined;
  const object = outer === undefined ? bare : withoutAssertions(outer.getBody() as Expression);
  const properties = Node.isObjectLiteralExpression(object) ? object.getProperties() : [];
  if (properties.length === 0) report("RVN410", "`ahead` must be an object of predictors", bare, SHAPE);
  return properties.flatMap((property) => {
    const assignment = Node.isPropertyAssignment(property) ? property : undefined;
    const message = assignment && literalName(assignment.getNameNode());
    const written = assignment && withoutAssertions(assignment.getInitializerOrThrow());
    if (message === undefined || written === undefined || !isFunction(written)) {
      report("RVN410", "a predictor must be an inline function", property, SHAPE);
      return [];
    }
    const code = readCode(written, outer, open);
    if ("details" in code) {
      const location = spanOf(code.node, open.root);
      report("RVN260", `a front cannot run the predictor of \`${message}\``, location, code.details);
      return [];
    }
    return [{ message, span: spanOf(assignment?.getNameNode() ?? property, open.root), ...code }];
  });
}

/** @param outer The function that receives the arguments of the constructor. */
function readCode(
  { compilerNode: written }: Written,
  outer: ArrowFunction | undefined,
  open: OpenProject,
): Pick<Predictor, "text" | "configuration" | "functions"> | { node: CopyBlocker["node"]; details: ReportDetails } {
  const graph = readCallGraph(open);
  if (graph === undefined) return { node: written, details: WITHOUT_CALL };
  const { root } = open;
  const configuration = outer?.compilerNode.parameters;
  const parameters = [...(configuration ?? []), ...written.parameters];
  const scope: CopyScope = {
    graph,
    root,
    plan: open.plan?.compilerNode,
    isKnown: (variable) => parameters.some((parameter) => isInside(variable, parameter)),
  };
  for (const part of [...(configuration ?? []), written]) {
    const copied = copyCode(scope, part);
    if ("kind" in copied) return { node: copied.node, details: BLOCKERS[copied.kind] };
  }
  const body = copyCode(scope, written.body);
  if ("kind" in body) return { node: body.node, details: BLOCKERS[body.kind] };
  if (body.functions.length === 0) return { node: written, details: WITHOUT_CALL };
  const functions = body.functions.flatMap((declaration) => describePure(graph, declaration, root) ?? []);
  if (functions.length < body.functions.length) return { node: written, details: BLOCKERS.unexported };
  return {
    text: ["(", ...copyParameters(scope, written.parameters), ") => ", ...body.text],
    configuration: configuration && copyParameters(scope, configuration),
    functions,
  };
}
