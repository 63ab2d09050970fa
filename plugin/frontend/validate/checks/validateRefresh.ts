/**
 * Refuses a refreshed timer that may know a Map or a Set under another identity than the handlers do (RVN188).
 *
 *     const tags = new Set<string>();
 *     this.rooms.set(m.id, { tags, timer: setTimeout(() => this.isCurrent(m.id, tags), 100) }); // compares `tags`
 *
 * This is accepted if other handlers clear the timer and start a new one, and refused if they call `timer.refresh()`.
 */
import { Node } from "ts-morph";
import { isTimerSchema } from "../../../../decorators/schemaTests.ts";
import type { OpenProject } from "../../project/project.ts";
import { durableObjects } from "../../read/durableObjects.ts";
import { durableFields } from "../../read/readFields.ts";
import { optionsOf } from "../../read/readIsolated.ts";
import { requestedChange } from "../../read/requestedChange.ts";
import type { DecoratedClass } from "../../syntax/riven/roleDeclarations.ts";
import { createTypeDescriber } from "../../types/describeType.ts";
import { type LanguageCheck, searchIn } from "../check.ts";

export const validateRefresh: LanguageCheck = (check) => {
  const { roles, analysis, open, checker, report } = check;
  const refreshesTimer = (node: Node): boolean =>
    Node.isPropertyAccessExpression(node) &&
    node.getName() === "refresh" &&
    isTimerSchema(
      createTypeDescriber(checker).describe(
        checker.getTypeAtLocation(node.compilerNode.expression).getNonNullableType(),
      ),
    );
  for (const { role, units } of roles) {
    const [compared] = analysis.role(role.node)?.comparedKeptCollections ?? [];
    if (compared === undefined || !mayBeTracked(open, role)) continue;
    for (const refresh of searchIn(units, check)("refreshes a timer", refreshesTimer)) {
      report("RVN188", "this timer may keep a Map or a Set that code compares by identity", refresh, {
        label: "after the timer has fired, other handlers receive a view of that collection",
        related: [{ message: "this comparison could miss the collection, or an entry of it", at: compared }],
        scenario: [
          "durable objects, logged rounds and loans need views of the state, and the refreshed callback would keep the original.",
        ],
        help: "clear the timer and start a new one, or let its callback capture only a key.",
      });
    }
  }
};

/** No plan has been applied yet, so any rewrite of durable state counts as one that logs rounds. */
function mayBeTracked(open: OpenProject, role: DecoratedClass): boolean {
  if (durableObjects(open, role.node).length > 0) return true;
  if (requestedChange(open, role) !== "rewrite") return false;
  return durableFields(role.node).size > 0 || optionsOf(open, role).some(({ name }) => name === "borrows");
}
