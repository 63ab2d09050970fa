/** Statements. A kind of statement that is not listed here is opaque. */
import { ts } from "ts-morph";
import type { Label, Block, Slot, Temp } from "../../core/ir/ir.ts";
import { describe, RETURN, type Builder } from "./builder.ts";
import {
  declareVariables,
  defineEnum,
  enterScope,
  hoistVars,
  isUsing,
  lexicalSlots,
  varSlots,
} from "./declarations.ts";
import { isErased } from "./nodes.ts";
import { contains } from "../syntax/contains.ts";
import { assign } from "./patterns.ts";
import { terminates } from "./termination.ts";
import { boundNames } from "../syntax/references.ts";

const Kind = ts.SyntaxKind;

/** Functions are hoisted, and imports and exports are resolved statically. */
const WITHOUT_CODE: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.EmptyStatement, Kind.DebuggerStatement, Kind.FunctionDeclaration],
  ...[Kind.ImportDeclaration, Kind.ExportDeclaration],
]);

export function statement(b: Builder, node: ts.Statement): void {
  b.statement(node, lexicalSlots(b, node), () => {
    if (!isErased(node) && !WITHOUT_CODE.has(node.kind)) translate(b, node);
  });
}

export function statements(b: Builder, nodes: readonly ts.Statement[]): void {
  enterScope(b, nodes);
  for (const node of nodes) statement(b, node);
}

/** Translates the body of a branch, loop or `try`, whose braces are not a statement of their own. */
function body(b: Builder, node: ts.Statement): void {
  statements(b, ts.isBlock(node) ? node.statements : [node]);
}

function translate(b: Builder, node: ts.Statement): void {
  if (ts.isExpressionStatement(node)) b.value(node.expression);
  else if (ts.isVariableStatement(node)) declareVariables(b, node.declarationList);
  else if (ts.isIfStatement(node)) ifStatement(b, node);
  else if (ts.isReturnStatement(node)) returnStatement(b, node);
  else if (ts.isBlock(node)) body(b, node);
  else if (ts.isForOfStatement(node) || ts.isForInStatement(node)) forEachLoop(b, node);
  else if (ts.isForStatement(node) || ts.isWhileStatement(node) || ts.isDoStatement(node)) loop(b, node);
  else if (ts.isBreakOrContinueStatement(node)) breakOrContinue(b, node);
  else if (ts.isLabeledStatement(node)) breakable(b, node, () => statements(b, [node.statement]));
  else if (ts.isSwitchStatement(node)) switchStatement(b, node);
  else if (ts.isThrowStatement(node)) b.emit(node, { op: "throw", value: b.value(node.expression) });
  else if (ts.isTryStatement(node)) tryStatement(b, node);
  else if (ts.isClassDeclaration(node)) b.unit.defineClass(b, node);
  else if (ts.isEnumDeclaration(node)) defineEnum(b, node);
  else if (ts.isModuleDeclaration(node)) namespace(b, node);
  else if (ts.isExportAssignment(node) && node.isExportEquals !== true) exportDefault(b, node);
  else b.opaque(node, describe(node));
}

function ifStatement(b: Builder, { expression, thenStatement, elseStatement }: ts.IfStatement): void {
  b.branch(
    expression,
    b.value(expression),
    () => body(b, thenStatement),
    () => elseStatement && body(b, elseStatement),
  );
}

function returnStatement(b: Builder, node: ts.ReturnStatement): void {
  const { expression } = node;
  b.jump(node, RETURN, expression && b.statement(expression, [], () => b.value(expression)));
}

function exportDefault(b: Builder, node: ts.ExportAssignment): void {
  const symbol = ts.isIdentifier(node.expression) ? b.bindings.checker.getSymbolAtLocation(node.expression) : undefined;
  if (symbol !== undefined && (symbol.flags & (ts.SymbolFlags.Value | ts.SymbolFlags.Alias)) === 0) return;
  b.initialize(node, b.bindings.declaredBy(node), b.value(node.expression));
}

function namespace(b: Builder, node: ts.ModuleDeclaration): void {
  const symbol = b.bindings.checker.getSymbolAtLocation(node.name);
  const binding = symbol && b.bindings.ofSymbol(symbol);
  if (binding?.kind !== "namespace") {
    const mentions = [...b.unit.mentions.free(node), ...(binding?.kind === "slot" ? [binding.slot] : [])];
    b.opaque(node, "a namespace that merges with a class, function or enumeration", [], mentions);
  } else if (node.body !== undefined && ts.isModuleBlock(node.body)) {
    hoistVars(b, node, varSlots(b, node.body));
    statements(b, node.body.statements);
  } else if (node.body !== undefined && ts.isModuleDeclaration(node.body)) namespace(b, node.body);
}

function breakable(b: Builder, node: ts.Statement, build: (exit: Label) => void): void {
  b.block(node, (exit) => {
    b.breaks.set(node, exit);
    build(exit);
  });
}

function breakOrContinue(b: Builder, node: ts.BreakOrContinueStatement): void {
  const labels = ts.isBreakStatement(node) ? b.breaks : b.continues;
  const name = node.label?.text;
  let target = ts.findAncestor(node, (outer) =>
    ts.isLabeledStatement(outer) ? outer.label.text === name : name === undefined && labels.has(outer),
  );
  while (target !== undefined && !labels.has(target) && ts.isLabeledStatement(target)) target = target.statement;
  const label = target && labels.get(target);
  if (label === undefined) b.opaque(node, "a jump without a target");
  else b.jump(node, label);
}

function loop(b: Builder, node: ts.ForStatement | ts.WhileStatement | ts.DoStatement): void {
  const condition = ts.isForStatement(node) ? node.condition : node.expression;
  const incrementor = ts.isForStatement(node) ? node.incrementor : undefined;
  const variable = (name: string, value: Temp): Slot => {
    const slot = { name, mutable: true };
    b.declare(node, slot);
    b.initialize(node, slot, value);
    return slot;
  };
  // A binding that a loop declares must not reach its next iteration, so a variable outside the loop carries the value.
  // The incrementor belongs to the new binding, and therefore begins each iteration but the first.
  const captured = (ts.isForStatement(node) ? startLoop(b, node) : []).map((slot) => ({
    slot,
    carrier: variable(slot.name, b.get(node, slot)),
  }));
  const started = captured.length > 0 ? variable("started", b.constant(node, false)) : undefined;
  breakable(b, node, (exit) => {
    const check = (): void => {
      if (condition === undefined) return;
      const test = b.value(condition);
      const otherwise = b.region(() => b.jump(condition, exit));
      b.compute(condition, { op: "if", test, then: { body: [] }, otherwise, ofLoop: true });
    };
    const increment = (): void => {
      if (incrementor !== undefined) b.value(incrementor);
    };
    const label = b.label();
    const region = b.region(() => {
      for (const { slot, carrier } of captured) {
        b.declare(node, slot);
        b.initialize(node, slot, b.get(node, carrier));
      }
      if (started !== undefined) {
        b.compute(node, { op: "if", test: b.get(node, started), then: b.region(increment), otherwise: { body: [] } });
        b.emit(node, { op: "set", slot: started, value: b.constant(node, true) });
      }
      if (!ts.isDoStatement(node)) check();
      b.block(node.statement, (next) => {
        b.continues.set(node, next);
        body(b, node.statement);
      });
      for (const { slot, carrier } of captured) b.emit(node, { op: "set", slot: carrier, value: b.get(node, slot) });
      if (ts.isDoStatement(node)) check();
      if (started === undefined) increment();
    });
    b.emit(node, { op: "loop", label, region, terminates: ts.isForStatement(node) && terminates(b.bindings, node) });
  });
}

/** Runs the initialiser. Returns the variables that need a binding per iteration, because a closure can tell. */
function startLoop(b: Builder, node: ts.ForStatement): readonly Slot[] {
  const { initializer } = node;
  if (initializer === undefined) return [];
  const slots = lexicalSlots(b, initializer);
  for (const slot of slots) b.declare(initializer, slot);
  if (ts.isVariableDeclarationList(initializer)) declareVariables(b, initializer);
  else b.value(initializer);
  const captures = (inner: ts.Node, slot: Slot): boolean =>
    (ts.isFunctionLike(inner) || ts.isClassLike(inner)) && b.unit.mentions.free(inner).includes(slot);
  return slots.filter((slot) => slot.mutable && contains(node, (inner) => captures(inner, slot)));
}

function forEachLoop(b: Builder, node: ts.ForOfStatement | ts.ForInStatement): void {
  const { initializer, expression } = node;
  const target = ts.isVariableDeclarationList(initializer) ? initializer.declarations[0]?.name : initializer;
  const slots = lexicalSlots(b, initializer);
  // The iterated expression sees the loop's variables, uninitialised.
  for (const slot of slots) if (b.unit.mentions.free(expression).includes(slot)) b.declare(initializer, slot);
  let iterable = b.value(expression);
  if (ts.isForInStatement(node)) iterable = b.callLibrary(expression, "$forIn", iterable);
  const awaits = ts.isForOfStatement(node) && node.awaitModifier !== undefined;
  breakable(b, node, () => {
    b.each(expression, iterable, (item, next) => {
      b.continues.set(node, next);
      for (const slot of slots) b.declare(initializer, slot);
      const value = awaits ? b.compute(expression, { op: "await", value: item }) : item;
      if (target !== undefined) assign(b, target, target, () => value);
      if (isUsing(initializer)) b.opaque(initializer, "a `using` declaration", [item]);
      body(b, node.statement);
    });
  });
}

/** Each clause follows the end of a block, and the tests, in the innermost block, branch out to the clauses. */
function switchStatement(b: Builder, node: ts.SwitchStatement): void {
  const left = b.value(node.expression);
  const all = node.caseBlock.clauses.flatMap((clause) => clause.statements);
  enterScope(b, all);
  breakable(b, node, (exit) => {
    const entries = node.caseBlock.clauses.map((clause) => ({ clause, label: b.label() }));
    let region = b.region(() => {
      for (const { clause, label } of entries) {
        if (ts.isDefaultClause(clause)) continue;
        b.branch(clause, b.binary(clause, "===", left, b.value(clause.expression)), () => b.jump(clause, label));
      }
      const fallback = entries.find(({ clause }) => ts.isDefaultClause(clause));
      b.jump(fallback?.clause ?? node, fallback?.label ?? exit);
    });
    for (const { clause, label } of entries) {
      const before = region;
      region = b.region(() => {
        b.compute(clause, { op: "block", label, region: before });
        for (const inner of clause.statements) statement(b, inner);
      });
    }
    b.splice(region);
  });
}

/** Copies the `finally` block to each way out: an exception, the normal end, and each label that a jump leaves for. */
function tryStatement(b: Builder, node: ts.TryStatement): void {
  const { finallyBlock } = node;
  if (finallyBlock === undefined) {
    tryCatch(b, node);
    return;
  }
  b.block(node, (done) => {
    const exits = new Map<Label, { readonly label: Label; readonly node: ts.Node }>();
    b.finalizers.push({ firstLabel: done, exits });
    const guarded = b.region(() => tryCatch(b, node));
    b.finalizers.pop();
    let region = b.region(() => {
      protect(b, node, guarded, (value) => {
        body(b, finallyBlock);
        b.emit(finallyBlock, { op: "throw", value });
      });
      body(b, finallyBlock);
      if (exits.size > 0) b.jump(finallyBlock, done);
    });
    for (const [target, exit] of exits) {
      const before = region;
      region = b.region(() => {
        const value = b.compute(node, { op: "block", label: exit.label, region: before });
        body(b, finallyBlock);
        b.jump(exit.node, target, target === RETURN ? value : undefined);
      });
    }
    b.splice(region);
  });
}

function tryCatch(b: Builder, node: ts.TryStatement): void {
  const { tryBlock, catchClause } = node;
  if (catchClause === undefined) {
    body(b, tryBlock);
    return;
  }
  const region = b.region(() => body(b, tryBlock));
  protect(b, node, region, (caught) => {
    const target = catchClause.variableDeclaration?.name;
    if (target !== undefined) {
      for (const name of boundNames(target)) b.declare(name, b.bindings.variable(name));
      assign(b, target, target, () => caught);
    }
    body(b, catchClause.block);
  });
}

function protect(b: Builder, node: ts.Node, region: Block, handle: (caught: Temp) => void): void {
  const caught = b.temp();
  b.emit(node, { op: "try", region, caught, handler: b.region(() => handle(caught)) });
}
