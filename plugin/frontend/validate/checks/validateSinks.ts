/**
 * Refuses a callback that a sink would never run (RVN193).
 *
 * Refused, because `trace` declares that it takes a function in `work`:
 *
 *     this.tracer.trace({ name: "store", work: () => this.boxes.add(m.box) });
 *
 * Accepted, because `info` takes any object, and only prints it:
 *
 *     log.info({ id: m.id, retry: () => this.retry(m) });
 */
import { posix } from "node:path";
import { ts } from "ts-morph";
import type { Span } from "../../../model/span.ts";
import { nodesIn } from "../../syntax/walk.ts";
import type { Check, LanguageCheck } from "../check.ts";

/** Options are shallow, and a type may be recursive. */
const MAX_DEPTH = 3;

export const validateSinks: LanguageCheck = (check) => {
  const { droppedCallbacks, printedFunctions } = check.analysis;
  const nested = printedFunctions.filter((span) => !droppedCallbacks.includes(span) && passesCallback(span, check));
  for (const span of [...droppedCallbacks, ...nested])
    check.report("RVN193", "a sink never calls the function that it is given", span);
};

function passesCallback({ file, start, end }: Span, { open, checker }: Check): boolean {
  const source = open.program.getSourceFile(posix.join(open.root, file));
  const around = source === undefined ? [] : nodesIn(source, (node) => node.pos <= start && end <= node.end);
  const call = around.findLast(ts.isCallExpression);
  // The declaration has the types from before inference, which would copy those of the arguments.
  const parameters = (call && checker.getResolvedSignature(call)?.declaration?.parameters) ?? [];
  return (call?.arguments ?? []).some((argument, i) => {
    const parameter = parameters[i];
    if (parameter === undefined) return false;
    return fillsCallback(checker.getTypeAtLocation(argument), checker.getTypeAtLocation(parameter), checker, MAX_DEPTH);
  });
}

/** Tests whether a value has a function where the receiver's type declares one. */
function fillsCallback(given: ts.Type, declared: ts.Type, checker: ts.TypeChecker, depth: number): boolean {
  if (declared.isUnion()) return declared.types.some((member) => fillsCallback(given, member, checker, depth));
  if (given.isUnion()) return given.types.some((member) => fillsCallback(member, declared, checker, depth));
  if (given.getCallSignatures().length > 0) return declared.getCallSignatures().length > 0;
  if (depth === 0) return false;
  const element = given.getNumberIndexType();
  const expected = declared.getNumberIndexType();
  if (element !== undefined && expected !== undefined) return fillsCallback(element, expected, checker, depth - 1);
  return given
    .getProperties()
    .filter((property) => !isInherited(property))
    .some((property) => {
      const match = declared.getProperty(property.name);
      const type = match === undefined ? declared.getStringIndexType() : checker.getTypeOfSymbol(match);
      return type !== undefined && fillsCallback(checker.getTypeOfSymbol(property), type, checker, depth - 1);
    });
}

/** The methods of a `Date` or of a class are no callbacks. */
function isInherited({ valueDeclaration: node }: ts.Symbol): boolean {
  if (node === undefined) return false;
  if (ts.isMethodSignature(node)) return node.getSourceFile().isDeclarationFile;
  return ts.isMethodDeclaration(node) && ts.isClassLike(node.parent);
}
