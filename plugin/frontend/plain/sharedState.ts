/** Checks that no call changes what all keys share: the other fields, and the modules. */
import { ts } from "ts-morph";
import type { PlainService } from "../../../decorators/plainService.ts";
import type { Code } from "../../diagnostics/catalog.ts";
import { cached } from "../../model/lookUp.ts";
import { isPlainData } from "../ahead/topLevelValues.ts";
import { isAccess } from "../desugar/nodes.ts";
import { describeSharing, findSharing, type SharedDefault } from "../sharedDefaults.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import { isScalar } from "../types/typeKinds.ts";
import { cachesOf } from "./caches/caches.ts";
import { describeCache } from "./caches/describeCache.ts";
import { receiverOf } from "./caches/holders.ts";
import type { ServiceFacts } from "./facts.ts";
import { constantCaptures } from "./hiddenConstants.ts";
import { describeHiddenWrite } from "./hiddenState.ts";
import { reachableFrom, type AbstractObject } from "./pointsTo/heap.ts";
import { ownerOf } from "./pointsTo/variables.ts";
import type { Refusals } from "./refusals.ts";
import { isInstance, nameOfVariable, type TopLevels, type Variable } from "./topLevel.ts";

/** Finds the fields that are not keyed and may change, each with a place at which it does. */
export function changedFields(facts: ServiceFacts): ReadonlyMap<string, ts.Node> {
  const { checker } = facts.service.open;
  const changed = new Map<string, ts.Node>();
  const add = (name: string, node: ts.Node): void => {
    if (!changed.has(name)) changed.set(name, node);
  };
  const others = [...facts.service.members.keys()].filter((name) => !facts.keyed.has(name));
  const held = others.map(
    (name) =>
      [
        name,
        reachableFrom(facts.fieldValues(name), (object) => !facts.isService(object) && !facts.isKeyed(object)),
      ] as const,
  );
  const holderOf = (object: AbstractObject): string | undefined => held.find(([, objects]) => objects.has(object))?.[0];
  const caches = cachesOf(facts);
  for (const effect of facts.effects("write", "call", "pure", "outside"))
    for (const object of effect.objects) {
      const { node, name = "this" } = effect;
      const isShared = object.phase === "construct" || (object.phase === "pure" && holderOf(object) !== undefined);
      if (!isShared || facts.isKeyed(object) || caches.isHidden(effect, object)) continue;
      if (!facts.isService(object)) add(holderOf(object) ?? "constructor", node);
      // The search for uses reports what happens to a keyed field, and to the base class.
      else if (!facts.keyed.has(name) && isAccess(node)) add(name, node);
    }
  for (const { node, name, variable } of facts.effects("assign", "call", "pure", "outside"))
    if (name === "construct" && variable !== undefined && !caches.holders.has(variable))
      add(nameOfVariable(variable), node);
  // The code that settles a promise of the constructor runs on each thread, and counts as a call.
  for (const [name, objects] of held)
    for (const object of objects)
      if (object.name === "Promise") add(name, facts.service.members.get(name)?.[0] ?? object.node);
  // Any use of an object of a package may change it.
  for (const [node, values] of facts.pointsTo.heap.values) {
    const object = [...values].find(({ kind, phase }) => kind === "foreign" && phase === "construct");
    if (object === undefined || changed.has(holderOf(object) ?? "constructor")) continue;
    if (!isPlainData(checker, checker.getTypeAtLocation(node), new Set())) add(holderOf(object) ?? "constructor", node);
  }
  return changed;
}

export function reportChangedFields(
  facts: ServiceFacts,
  changed: ReadonlyMap<string, ts.Node>,
  refusals: Refusals,
): void {
  const cancels = (node: ts.Node): boolean =>
    ts.isCallExpression(node) && facts.libraryNameOf(node.expression) === "clearInterval";
  for (const [name, node] of changed) {
    const declaration = facts.service.members.get(name)?.[0];
    const objects = reachableFrom(facts.fieldValues(name), (object) => !facts.isService(object));
    if (declaration !== undefined && reportSharing(facts, refusals, "RVN301", { declaration, objects })) continue;
    refusals.report(name, "RVN301", `all keys share \`${name}\`, which a call may change`, node, {
      label: "each thread would change its own copy",
      help: cancels(node)
        ? "remove this call. `stop` cancels the intervals of a service."
        : "keep it in the entry of each key, in a Map that begins empty. If it concerns all keys, keep it in the application, and emit events or pass it as an argument. Wrap a logger in `sink`.",
      ...(declaration && describeCache(facts, declaration, node)),
      ...describeHiddenWrite(facts, node),
      ...(facts.fieldValues(name).some(({ kind }) => kind === "foreign") && { help: HOLDS_PACKAGE }),
    });
  }
}

const HOLDS_PACKAGE =
  "if this object only computes, create it at the top of the module, and call it in a function that `pure` wraps. Wrap a logger in `sink`. Pass a client or a pool as a handle.";

/** Reports the changes of a default at the expressions that have shared the changed objects, if there are any. */
function reportSharing(
  { service: { open }, pointsTo: { heap }, state }: ServiceFacts,
  refusals: Refusals,
  code: Code,
  { declaration, objects }: Pick<SharedDefault, "declaration" | "objects">,
): boolean {
  const found = findSharing(open.checker, { declaration, objects, heap, state });
  for (const sharing of found) {
    const { message, details } = describeSharing(open, sharing);
    refusals.report(sharing.source, code, message, sharing.source, details);
  }
  return found.length > 0;
}

/** Something of a module that is safe only by the promise of `isolated`. */
export interface Unread {
  readonly what: string;
  readonly node: ts.Node;
}

/** Reports the changes of modules, and returns the closures and instances whose state is not followed. */
export function checkModules(
  facts: ServiceFacts,
  { variables, opaque, compared }: TopLevels,
  refusals: Refusals,
): readonly Unread[] {
  const { root } = facts.service.open;
  const caches = cachesOf(facts);
  const report = (name: string, node: ts.Node, declaration: ts.Node | undefined, isByCall: boolean): void =>
    refusals.report(declaration ?? name, "RVN108", `\`${name}\` may change after its module has loaded`, node, {
      label: "each thread has its own copy of a module",
      related: declaration
        ? [
            {
              message: "all keys share this",
              span: spanOf(ts.getNameOfDeclaration(declaration as ts.Declaration) ?? declaration, root),
            },
          ]
        : [],
      help: isByCall
        ? "keep this state in the entry of each key, or change a copy. If it only caches the results of a function, wrap that function in `pure`."
        : "pass the value to the service, as an argument.",
      ...(declaration && describeCache(facts, declaration, node)),
      ...describeHiddenWrite(facts, node),
    });
  const captures = facts
    .effects("capture", "call", "construct")
    .filter(({ name }) => name === "load" || name === "outside")
    .filter((capture) => !caches.isHidden(capture) && !constantCaptures(facts).has(capture));
  const instances = [...opaque].flatMap(({ objects }) =>
    [...objects].filter((value) => isInstance(value) || value.kind === "foreign"),
  );
  const hidden = reachableFrom([...instances, ...captures.flatMap(({ objects }) => [...objects])]);
  const unread: Unread[] = [
    ...[...opaque].flatMap(({ name, mentions, declaration }) => {
      const nodes = mentions.filter(({ phase }) => phase !== "pure").map(({ node }) => node);
      return (nodes.length > 0 ? nodes : [declaration]).map((node) => ({
        what: `the module's object \`${name}\``,
        node,
      }));
    }),
    ...captures.map(({ node, variable = node }) => ({
      what: `the module's closure over \`${nameOfVariable(variable)}\``,
      node,
    })),
  ];
  for (const { node, objects } of facts.effects("write", "load"))
    if (
      [...objects].some(
        ({ kind, name = "" }) => kind === "library" || (kind === "foreign" && /^[A-Z]\w*\.prototype/.test(name)),
      )
    )
      unread.push({ what: "a changed built-in", node });
  // A write through an alias may be an artefact of the analysis. If it is real, the frozen object makes it throw.
  const frozen = facts.service.options.has("isolated") ? compared : [];
  const isFrozen = ({ kind, name }: AbstractObject, holder: Variable): boolean =>
    (kind === "object" || name === "Array") && frozen.includes(holder);
  const isExplained = new Map<Variable, boolean>();
  const outsidePure = variables.filter(({ isOnlyInPure }) => !isOnlyInPure);
  for (const phase of ["call", "construct", "outside", "pure"] as const) {
    const isByCall = phase !== "outside";
    const named = phase === "pure" ? outsidePure : variables;
    for (const effect of facts.effects("assign", phase)) {
      const { node, name, variable = node } = effect;
      const isNamed = named.some(({ declaration }) => declaration === variable);
      const isCaptured = facts.effects("capture", "call", "construct").some((capture) => capture.variable === variable);
      const isByMethod = isByCall && phase !== "pure";
      const matters = isByMethod || isNamed || isCaptured;
      const isOfModule = name === "load" || name === "outside";
      if (!isOfModule || !matters || caches.isHidden(effect)) continue;
      if (ts.isSourceFile(ownerOf(variable))) report(nameOfVariable(variable), node, variable, isByCall);
      else unread.push({ what: `the module's closure over \`${nameOfVariable(variable)}\``, node });
    }
    for (const effect of facts.effects("write", phase))
      for (const object of effect.objects) {
        const { node } = effect;
        if (
          [phase, "call", "construct"].includes(object.phase) ||
          hidden.has(object) ||
          caches.isHidden(effect, object)
        )
          continue;
        const holder = named.find((variable) => variable.objects.has(object));
        if (holder === undefined) {
          if (!isByCall || [phase, object.phase].includes("pure")) continue;
          if (object.kind !== "foreign" && object.kind !== "library")
            report(object.name ?? "an object", node, undefined, true);
          else
            refusals.report(object.name, "RVN108", `a call changes \`${object.name ?? ""}\``, node, {
              label: "this changes only the copy of one thread",
              help: "make this change in the application, in the listener of an event or in a handle.",
            });
        } else if (
          isByCall &&
          isFrozen(object, holder) &&
          !facts.pointsTo.variables.isPathFrom(node, holder.declaration)
        )
          unread.push({ what: `an alias of the frozen \`${holder.name}\``, node });
        else if (!isByCall || !cached(isExplained, holder, () => reportSharing(facts, refusals, "RVN108", holder)))
          report(holder.name, node, holder.declaration, isByCall);
      }
  }
  return unread;
}

/**
 * Refuses a write to a package's result, if a module has given a package data of that type. After
 * `z.object({ … }).default({ tags: [] })`, every key may get the same list.
 */
export function checkPackageDefaults(facts: ServiceFacts, refusals: Refusals): void {
  const { checker, root } = facts.service.open;
  const written = facts
    .effects("write", "call")
    .flatMap(({ node }) => {
      const isAssign = ts.isCallExpression(node) && facts.libraryNameOf(node.expression) === "Object.assign";
      return (isAssign ? node.arguments[0] : receiverOf(node)) ?? [];
    })
    .filter((node) => facts.valuesOf(node).some(({ kind, phase }) => kind === "foreign" && phase === "pure"));
  if (written.length === 0) return;
  const calls = [...facts.effects("foreign", "load"), ...facts.effects("defer", "load")].map(({ node }) => node);
  for (const given of calls.filter(ts.isCallOrNewExpression).flatMap((call) => [...(call.arguments ?? [])])) {
    const [type, parts] = [checker.getTypeAtLocation(given), new Set<ts.Type>()];
    if (isScalar(type) || !isPlainData(checker, type, new Set())) continue;
    isPlainData(checker, ts.isArrayLiteralExpression(given) ? (checker.getContextualType(given) ?? type) : type, parts);
    const write = written.find((node) =>
      parts.values().some((part) => checker.isTypeAssignableTo(part, checker.getTypeAtLocation(node))),
    );
    if (write !== undefined)
      refusals.report(write, "RVN108", "this may change an object that a package returns to every key", write, {
        label: "each thread would change its own",
        related: [{ message: "the package may return this, or a part of it", span: spanOf(given, root) }],
        help: "give the package a function that creates this value. Or return `structuredClone` of the result from the pure function.",
      });
  }
}

/** Refuses a method that would look for the entries of a weak collection in copies of their keys. */
export function checkWeakTables(facts: ServiceFacts, methods: PlainService["methods"], refusals: Refusals): void {
  const tables = cachesOf(facts).weakTables;
  for (const [name, code] of tables.size === 0 ? [] : facts.service.methods) {
    if (["key", "any", "each", "concatenate"].includes(methods[name]?.route.kind ?? "")) continue;
    const use = facts
      .codeRunBy(code)
      .flatMap((run) => nodesIn(run))
      .find((node) => facts.valuesOf(node).some((object) => tables.has(object)));
    if (use !== undefined)
      refusals.report(code, "RVN108", `\`${name}\` spans keys, and uses a weak collection`, use, {
        label: "this has no entry for the copy of an object",
        help: "keep this data in a property of the object.",
      });
  }
}
