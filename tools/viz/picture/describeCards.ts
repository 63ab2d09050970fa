/** Creates a card for each component and coordinator of the rewritten protocol. */
import { decouplingRules, type EmittedFile, partitioningRules, printKey, stageRule } from "../../../plugin/internal.ts";
import {
  runEverywhere,
  type Component,
  findHandler,
  type Protocol,
  type Rewrite,
  type Role,
  rotates,
} from "../../../plugin/model/index.ts";
import { emittedMethod, type NameOfFile } from "./excerpts.ts";
import type { Card, CardRow } from "./picture.ts";
import { cardId } from "./placement.ts";

export function describeCards(
  protocol: Protocol,
  rewrite: Rewrite,
  files: readonly EmittedFile[],
  name: NameOfFile,
): readonly Card[] {
  return protocol.roles.flatMap((role) => {
    const components = rewrite.roles.find((one) => one.role === role.name)?.components ?? [];
    if (role.external || components.length === 0) return [asWritten(role)];
    return components.flatMap((component) => [
      describeComponent(role, component, (method) => emittedMethod(files, component, method, name)),
      ...coordinatorOf(component),
    ]);
  });
}

function asWritten(role: Role): Card {
  return {
    ...{ id: cardId(role.name, "main"), role: role.name, component: "main", provided: false, partitions: 1 },
    ...{ decoupledBy: null, partitionedBy: null, proofs: [] },
    rows: role.handlers.map((handler) => rowOf(role, handler.name)),
  };
}

function describeComponent(role: Role, component: Component, codeOf: (method: string) => CardRow["code"]): Card {
  const { partitioning, proofs, handlers, forwards, ahead } = component;
  const ruleOf = (rules: readonly { readonly name: string }[]): string | null =>
    proofs.find(({ rule }) => rules.some(({ name }) => name === rule))?.rule ?? null;
  const placed = (row: CardRow): CardRow => {
    const key = partitioning?.keys[row.name];
    const replicated = row.name in runEverywhere(partitioning);
    return {
      ...row,
      key: key === undefined || replicated ? null : printKey(key, rotates(component, row.name)),
      replicated,
      code: codeOf(row.name),
    };
  };
  return {
    ...{ id: cardId(role.name, component.name), role: role.name, component: component.name, provided: false },
    partitions: partitioning?.partitions ?? 1,
    decoupledBy: ahead === undefined ? ruleOf([...decouplingRules, stageRule]) : (proofs[0]?.rule ?? null),
    partitionedBy: ruleOf(partitioningRules),
    proofs,
    rows: [
      ...handlers.map((handler) => placed(rowOf(role, handler))),
      ...(ahead?.handlers ?? []).map((handler) => placed({ ...rowOf(role, handler), kind: "fragment" })),
      ...forwards.map(({ name, handler, callers }) =>
        placed({ name, handler, kind: callers ? "stage" : "fragment", key: null, replicated: false, code: null }),
      ),
    ],
  };
}

function rowOf(role: Role, name: string): CardRow {
  const trigger = role.external ? "message" : findHandler(role, name)?.trigger.kind;
  const kind = trigger === "message" || trigger === "stage" ? trigger : "timer";
  return { name, handler: name, kind, key: null, replicated: false, code: null };
}

/** Creates the card of the coordinator that orders a component's replicated handlers, if it has one. */
function coordinatorOf({ role, partitioning }: Component): readonly Card[] {
  const replication = partitioning?.replication;
  if (replication === undefined) return [];
  const { coordinator, handlers, borrowing } = replication;
  return [
    {
      ...{ id: cardId(role, coordinator), role, component: coordinator, provided: true, partitions: 1 },
      ...{ decoupledBy: null, partitionedBy: null, proofs: [] },
      rows: Object.keys({ ...handlers, ...borrowing?.handlers }).map((name) => ({
        ...{ name, handler: name, kind: "fragment", key: null, replicated: false, code: null },
      })),
    },
  ];
}
