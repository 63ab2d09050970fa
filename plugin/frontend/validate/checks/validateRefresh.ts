/**
 * Refuses a refreshed timer that may know a Map or a Set under another identity than the handlers do (RVN188).
 *
 *     const tags = new Set<string>();
 *     this.rooms.set(m.id, { tags, timer: setTimeout(() => this.isCurrent(m.id, tags), 100) }); // compares `tags`
 *
 * This is accepted if other handlers clear the timer and start a new one, and refused if they call `timer.refresh()`.
 */
import { Node } from "ts-morph";
import { isTimerSchema } from "../../../../decorators/schema.ts";
import { durableObjects } from "../../read/durableObjects.ts";
import { createTypeDescriber } from "../../types/describeType.ts";
import type { LanguageCheck } from "../check.ts";

export const validateRefresh: LanguageCheck = ({ roles, analysis, open, checker, find, report }) => {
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
    if (compared === undefined || durableObjects(open, role.node).length === 0) continue;
    const isOfRole = (node: Node): boolean => units.some((unit) => node.getAncestors().includes(unit));
    for (const refresh of find("refreshes a timer", refreshesTimer).filter(isOfRole)) {
      report("RVN188", "this timer may keep a Map or a Set that code compares by identity", refresh, {
        label: "after the timer has fired, other handlers receive a view of that collection",
        related: [{ message: "this comparison could miss the collection, or an entry of it", at: compared }],
        scenario: [
          "a role with durable objects uses its state through views, and the refreshed callback would keep the original.",
        ],
        help: "clear the timer and start a new one, or let its callback capture only a key.",
      });
    }
  }
};
