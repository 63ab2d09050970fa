/** Runs the points-to analysis on classes of which any method may be called. Arguments are omitted, so it proves nothing. */
import { ts } from "ts-morph";
import { evaluationOrder } from "../../desugar/modules.ts";
import { nameOf, PointsTo } from "./evaluate.ts";
import { cellOf, createFrame, reachableFrom, type AbstractObject } from "./heap.ts";

/**
 * Returns the result, and the objects that the instances may hold. Constructors count as calls.
 *
 * @param lineages Each is a class, followed by its bases.
 */
export function runClasses(
  program: ts.Program,
  file: ts.SourceFile,
  lineages: readonly (readonly ts.ClassDeclaration[])[],
): { readonly pointsTo: PointsTo; readonly state: ReadonlySet<AbstractObject> } {
  const pointsTo = new PointsTo(program, file.endOfFileToken, { isRead: () => true });
  const { heap, variables } = pointsTo;
  const instances = new Set<AbstractObject>();
  for (const lineage of lineages) {
    const [node] = lineage;
    if (node === undefined) continue;
    for (const imported of evaluationOrder(program, [node.getSourceFile()]).files) variables.moduleFrame(imported);
    const module = variables.moduleFrame(node.getSourceFile());
    heap.addTask(createFrame(node, "call", module), () => {
      for (const made of heap.get(cellOf(module, node))) {
        const instance = heap.instantiate(made, node);
        instances.add(instance);
        const call = { node, self: [instance], operands: [] };
        heap.call([made], call);
        for (const method of lineage.flatMap(({ members }) => members.filter(ts.isMethodDeclaration)))
          heap.call(heap.read([instance], nameOf(method.name), method), call);
      }
    });
  }
  pointsTo.solve();
  return { pointsTo, state: reachableFrom(instances) };
}
