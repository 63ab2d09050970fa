/** Says what keeps a changing variable or field from being a memo or a scratch buffer, and what to write instead. */
import { ts } from "ts-morph";
import type { DiagnosticDetails } from "../../../diagnostics/createDiagnostic.ts";
import type { Fix } from "../../../diagnostics/diagnostic.ts";
import { indentationAt } from "../../../loader/lines.ts";
import { spanOf, spanOfOffsets } from "../../syntax/source/spanOf.ts";
import type { ServiceFacts } from "../facts.ts";
import { encloses } from "../keys/uses.ts";
import { cachesOf } from "./caches.ts";
import { declarationNamedBy, receiverOf, type CacheHolder } from "./holders.ts";

/** @param changed The variable, the field or the class that a write changes. */
export function describeCache(facts: ServiceFacts, changed: ts.Node, write: ts.Node): DiagnosticDetails | undefined {
  const { objections, buffers } = cachesOf(facts);
  const named = [write, receiverOf(write)].map((node) => node && declarationNamedBy(facts, node));
  const declaration =
    [changed, ...named].find((node) => node && (objections.has(node) || buffers.has(node))) ?? changed;
  const [objection, buffer] = [objections.get(declaration), buffers.get(declaration)];
  if (objection !== undefined)
    return {
      related: [{ message: objection.label, span: spanOf(objection.node, facts.service.open.root) }],
      help: `if this is a cache, ${objection.help} Otherwise keep it in the entry of each key.`,
    };
  return (
    buffer && {
      help: "if this is scratch space, create it in the function that uses it. Otherwise keep it in the entry of each key.",
      fixes: moveIntoFunction(facts, buffer),
    }
  );
}

/** Declares a top-level buffer in the only function that uses it. That assumes that no call reads what another has left. */
function moveIntoFunction(
  { service }: ServiceFacts,
  { declaration, uses, name, isPrivate }: CacheHolder,
): readonly Fix[] {
  const statement = declaration.parent.parent;
  const isAlone = ts.isVariableStatement(statement) && statement.declarationList.declarations.length === 1;
  const isBody = (node: ts.Node): boolean =>
    ts.isBlock(node) && ts.isFunctionLike(node.parent) && uses.every((use) => encloses(node, use));
  const [first] = (ts.findAncestor(uses[0], isBody) as ts.Block | undefined)?.statements ?? [];
  if (!isAlone || !isPrivate || first === undefined) return [];
  const source = statement.getSourceFile();
  const { file } = spanOf(statement, service.open.root);
  const end = statement.end + (/^\r?\n/.exec(source.text.slice(statement.end))?.[0].length ?? 0);
  const newText = `${statement.getText()}\n${indentationAt(source.text, first.getStart())}`;
  const edits = [
    { span: spanOfOffsets(source, statement.getStart(), end, file), newText: "" },
    { span: spanOfOffsets(source, first.getStart(), first.getStart(), file), newText },
  ];
  return [{ title: `Create \`${name}\` for each call`, edits, addsAssumption: true }];
}
