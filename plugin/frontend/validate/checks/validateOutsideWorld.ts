import {
  Node,
  SyntaxKind,
  ts,
  type CallExpression,
  type ClassDeclaration,
  type NewExpression,
  type PropertyAccessExpression,
  type VariableDeclaration,
} from "ts-morph";
import { hasTrait, listedTraits } from "../../../../decorators/builtIns.ts";
import { INTL_CLASSES } from "../../../../decorators/constants.ts";
import { ENGLISH } from "../../../core/library/pureRows.ts";
import { contains, type Span } from "../../../model/span.ts";
import { builtInNameOf } from "../../syntax/builtInName.ts";
import { isEvaluated } from "../../syntax/declarationOf.ts";
import { isNodeEmitter } from "../../syntax/emitters.ts";
import { externalName, printExternal, type ExternalName } from "../../syntax/externalName.ts";
import { spanBetween, spanOf } from "../../syntax/source/spanOf.ts";
import { type Check, checkEach, isClassTest, type LanguageCheck } from "../check.ts";
import { findPureCode } from "../liveCode.ts";
import { lineageOf } from "../../syntax/lineage.ts";
import { restrictionOn } from "../outsideWorld.ts";
import { moduleDeclaration, isAtTop } from "../../read/roleCode.ts";

/** Reports clocks, randomness, I/O, locale dependence and dynamic code (RVN102 to RVN105, RVN128). */
export const validateOutsideWorld: LanguageCheck = (check) => {
  let isInPure: ((span: Span) => boolean) | undefined;
  const reportedSettings = new Set<Node>();
  // Senders may evaluate a `pure` function, in their own time zones, and the analysis may not see all of its code.
  const report: Check["report"] = (code, message, location, details) => {
    const span = Node.isNode(location) ? spanOf(location, check.open.root) : location;
    const isSetting = check.analysis.loading.environment.some((read) => contains(read, span));
    if (code === "RVN102" && isSetting && !(isInPure ??= findPureCode(check))(span)) return;
    // A configuration object reads many variables of the environment, but the author has to change only its uses.
    const settings = code === "RVN102" && Node.isNode(location) ? constantAround(location) : undefined;
    if (settings !== undefined) {
      if (!reportedSettings.has(settings))
        check.report(code, message, span, {
          ...details,
          ...(isSetting && { help: PASS_SETTING }),
          related: usesOf(settings, check),
        });
      reportedSettings.add(settings);
      return;
    }
    if (code !== "RVN105" || !(isInPure ??= findPureCode(check))(span))
      return check.report(code, message, span, details);
    check.report("RVN102", message, span, {
      help: "use a UTC method, or remove `pure`.",
      ...details,
      label: "a `pure` function uses this",
    });
  };
  checkEach({ ...check, report }, "leaves the node", checkNode);
};

/** Finds the module variable whose initialiser evaluates a node. */
function constantAround(node: Node): VariableDeclaration | undefined {
  const owner = node.getFirstAncestor(
    (ancestor) =>
      Node.isVariableDeclaration(ancestor) ||
      ts.isFunctionLike(ancestor.compilerNode) ||
      ts.isClassLike(ancestor.compilerNode),
  );
  return Node.isVariableDeclaration(owner) && isAtTop(owner) ? owner : undefined;
}

function usesOf(constant: VariableDeclaration, { find }: Check): readonly { message: string; at: Node }[] {
  return find("names code of a module", (node) => moduleDeclaration(node) !== undefined)
    .filter((name) => moduleDeclaration(name) === constant)
    .slice(0, MOST_USES)
    .map((at) => ({ message: `a role depends on \`${at.getText()}\` here`, at }));
}

const MOST_USES = 5;
const PASS_SETTING =
  "pass the setting to the `pure` function as an argument, because other nodes may call that function too.";

function checkNode(node: Node, check: Check): void {
  if (isWholeName(node)) checkName(node, check);
  if (Node.isCallExpression(node)) checkCall(node, check);
  if (Node.isNewExpression(node)) checkDate(node, check);
  if (Node.isCallExpression(node) || Node.isNewExpression(node)) checkSharedEmitter(node, check);
}

/** Tests whether a node is a maximal name: `Date.now` in `Date.now()`, but not `Date`. */
function isWholeName(node: Node): boolean {
  if (Node.isIdentifier(node) && !isEvaluated(node)) return false;
  if (!Node.isIdentifier(node) && !Node.isPropertyAccessExpression(node) && !Node.isElementAccessExpression(node))
    return false;
  const parent = node.getParent();
  const isAccess = Node.isPropertyAccessExpression(parent) || Node.isElementAccessExpression(parent);
  const isInner = isAccess && parent.getExpression() === node && externalName(parent) !== undefined;
  return !isInner;
}

function checkName(node: Node, { report }: Check): void {
  const name = externalName(node);
  if (name === undefined) return;
  const restriction = restrictionOn(name);
  const parent = node.getParent();
  if (Node.isNewExpression(parent) && parent.getExpression() === node && isFixedFormat(name, parent)) {
    if (!namesEnglish(parent))
      report("RVN105", `\`${printExternal(name)}\` depends on the machine's locale data`, node, {
        help: 'pass the locale "en-US".',
      });
    return;
  }
  const testsForFunction = name.path.join(".") === "Function" && isTestedClass(node);
  if (restriction === undefined || testsForFunction) return;
  const { code, because, help } = restriction;
  report(code, `\`${printExternal(name)}\` ${because}`, node, help === undefined ? {} : { help });
}

/**
 * An `EventEmitter` may be a part of a node's state. One that a module creates, as in `export const bus = new Bus()`, is
 * meant for the application's listeners, which another thread or process does not have.
 */
function checkSharedEmitter(node: NewExpression | CallExpression, { report }: Check): void {
  const runsLater = (owner: Node): boolean =>
    ts.isFunctionLike(owner.compilerNode) || (Node.isPropertyDeclaration(owner) && !owner.isStatic());
  const isInChain = Node.isPropertyAccessExpression(node.getParent());
  if (isInChain || node.getAncestors().some(runsLater)) return;
  const declarations = node.getType().getSymbol()?.getDeclarations() ?? [];
  if (!declarations.filter(Node.isClassDeclaration).some(isEmitterClass)) return;
  report("RVN103", "the `EventEmitter` of a module runs listeners that are outside the protocol", node, {
    help: "create it in a field or in an entry. If the listeners only log or count, wrap the emitter in `sink`.",
  });
}

/** Tests for Node's class, and for the author's subclasses of it. */
function isEmitterClass(node: ClassDeclaration): boolean {
  if (isNodeEmitter(node.compilerNode)) return true;
  const { foreignBase } = lineageOf(node);
  return (
    Node.isExpressionWithTypeArguments(foreignBase) && externalName(foreignBase.getExpression())?.module === "events"
  );
}

function isTestedClass(node: Node): boolean {
  const parent = node.getParent();
  return parent !== undefined && isClassTest(parent) && parent.getRight() === node;
}

/** Tests for a class of `Intl` that gets a constant locale and, if it formats dates, a time zone. */
function isFixedFormat({ module, path }: ExternalName, node: NewExpression): boolean {
  const [owner, name = ""] = path;
  if (module !== undefined || owner !== "Intl" || !INTL_CLASSES.includes(name)) return false;
  const [locale, options] = node.getArguments();
  if (locale?.getType().isStringLiteral() !== true) return false;
  if (name !== "DateTimeFormat") return true;
  const zone = options?.getType().getProperty("timeZone")?.getTypeAtLocation(options);
  return zone?.getBaseTypeOfLiteralType().isString() === true;
}

/** `format()` prints the present time. */
function checkDateFormat(node: CallExpression, callee: PropertyAccessExpression, { report }: Check): void {
  if (!["format", "formatToParts"].includes(callee.getName())) return;
  const [date] = node.getArguments();
  if (date !== undefined && !date.getType().isNullable()) return;
  if (callee.getExpression().getType().getSymbol()?.getFullyQualifiedName() !== "Intl.DateTimeFormat") return;
  report("RVN102", `\`${callee.getName()}\` without a date reads a clock that Riven does not record`, node, {
    help: "pass a date, such as `new Date()`.",
  });
}

function namesEnglish(node: NewExpression | CallExpression): boolean {
  const locale = node.getArguments()[0]?.getType().getLiteralValue();
  return typeof locale === "string" && ENGLISH.includes(locale);
}

/** `new Date()` is an input, and `new Date(m.at)` is a function of the message. */
function checkDate(node: NewExpression | CallExpression, { report }: Check): void {
  const name = externalName(node.getExpression());
  if (name?.module !== undefined || name?.path.join(".") !== "Date") return;
  if (Node.isCallExpression(node)) {
    report("RVN102", "`Date()` reads a clock that Riven does not record", node, {
      help: "use `new Date().toISOString()`.",
    });
  } else if (node.getArguments().length > 1) {
    report("RVN105", "a `Date` built from calendar fields depends on the machine's time zone", node);
  }
}

const isLocalDateMethod = (name: string): boolean => hasTrait(`Date.prototype.${name}`, "local");

/** `Temporal` itself is permitted, so an alias of it may lead to the clock. */
function checkAliasedClock(callee: Node, { report }: Check): void {
  const name = builtInNameOf(callee.getSymbol()?.compilerSymbol.declarations?.[0]);
  if (name?.startsWith("Temporal.Now.") !== true || externalName(callee) !== undefined) return;
  const restriction = restrictionOn({ module: undefined, path: name.split(".") });
  if (restriction !== undefined)
    report(restriction.code, `\`${name}\` ${restriction.because}`, callee, { help: restriction.help ?? "" });
}

function checkCall(node: CallExpression, check: Check): void {
  checkDate(node, check);
  if (node.getExpression().getKind() === SyntaxKind.ImportKeyword) {
    check.report("RVN128", "`import()` loads code at run time", node);
    return;
  }
  const callee = node.getExpression();
  if (!Node.isPropertyAccessExpression(callee)) return;
  checkDateFormat(node, callee, check);
  if (listedTraits("Temporal.Now", callee.getName()).length > 0) checkAliasedClock(callee, check);
  const method = callee.getNameNode();
  const name = method.getText();
  if (name !== "localeCompare" && !name.startsWith("toLocale") && !isLocalDateMethod(name)) return;
  const declarations = method.getSymbol()?.getDeclarations() ?? [];
  if (!declarations.some((declaration) => declaration.getSourceFile().isDeclarationFile())) return;
  const message = `\`${name}\` depends on the machine's locale or time zone`;
  if (name === "localeCompare" && node.getArguments().length === 1) {
    const end = node.getEnd() - 1;
    const edits = [{ span: spanBetween(node.getSourceFile(), end, end, check.open.root), newText: `, "en"` }];
    check.report("RVN105", message, method, {
      help: "pass an explicit locale.",
      fixes: [{ title: 'Pass the locale "en"', edits }],
    });
  } else if (name === "toLocaleUpperCase" || name === "toLocaleLowerCase") {
    const plain = name.replace("Locale", "");
    const span = spanBetween(node.getSourceFile(), method.getStart(), node.getEnd(), check.open.root);
    check.report("RVN105", message, method, {
      help: `use \`${plain}\`, which ignores the locale.`,
      fixes: [{ title: `Use \`${plain}\``, edits: [{ span, newText: `${plain}()` }] }],
    });
  } else if (name === "toLocaleString" && isNumeric(callee.getExpression())) {
    if (!namesEnglish(node)) check.report("RVN105", message, method, { help: 'pass the locale "en-US".' });
  } else if (name.startsWith("toLocale")) {
    check.report("RVN105", message, method);
  } else if (isLocalDateMethod(name) && callee.getExpression().getType().getSymbol()?.getName() === "Date") {
    const universal = name.replace(/^(get|set)(?!Time)/, "$1UTC");
    const span = spanOf(method, check.open.root);
    const details = {
      help: `use \`${universal}\`, which gives the same result on a machine whose time zone is UTC.`,
      fixes: [{ title: `Use \`${universal}\``, edits: [{ span, newText: universal }] }],
    };
    check.report("RVN105", message, method, universal === name ? {} : details);
  }
}

function isNumeric(node: Node): boolean {
  const type = node.getType().getNonNullableType().getBaseTypeOfLiteralType();
  return type.isNumber() || type.isBigInt();
}
