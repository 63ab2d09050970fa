import { ts } from "ts-morph";
import { INTL_CLASSES } from "../../../decorators/constants.ts";
import { canonicalName, ROWS } from "../../../plugin/core/library/table.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { GRAMMAR, simplest, type Derivation } from "./derivation.ts";
import { openPrograms } from "./examine.ts";
import { fileOf, printProgram } from "./printProgram.ts";
import { parseProduction, TYPES, type Production } from "./production.ts";

/** Returns a handler that uses a production once, in the scope that it requires, and checks the type of its sort. */
function handlerWith(sort: string, production: Production): Derivation {
  const typeOf = (name: string): string => TYPES[name as keyof typeof TYPES];
  const needed = [...new Set(production.holes.filter(({ isVariable }) => isVariable).map((hole) => hole.sort))];
  const variables = needed.filter((name) => name in TYPES);
  const declarations = variables.map((name) => `let $${name.toLowerCase()}: ${typeOf(name)} = @${name};`);
  const marks = [...variables.map((name) => `${name.toLowerCase()}=${name}`), "loop", "l:label"];
  const result = needed.includes("number") ? "number" : "void";
  const hole = `@${sort}<${[result, ...marks].join()}>`;
  const use = sort === "S" ? hole : `const $v: ${typeOf(sort)} = ${hole}; from.reply({ site: 0, value: $v });`;
  const context = parseProduction(
    `${declarations.join(" ")} ((): ${result} => { $l: for (const _ of [0]) { ${use} } ${result === "void" ? "" : "return 0;"} })();`,
  );
  const children = production.holes.map((one) =>
    one.isVariable ? { sort: one.sort, variable: 0 } : simplest(one.sort),
  );
  return { sort: "S", production: context, children: [...variables.map(simplest), { sort, production, children }] };
}

const HANDLERS_PER_PROGRAM = 20;
const productions = [...GRAMMAR].flatMap(([sort, groups]) =>
  [...new Set([...groups.values()].flat())].map((one) => [sort, one] as const),
);
const handlers = productions.map(([sort, one]) => handlerWith(sort, one));
const programs = Array.from({ length: Math.ceil(handlers.length / HANDLERS_PER_PROGRAM) }, (_, i) => {
  const own = handlers.slice(i * HANDLERS_PER_PROGRAM, (i + 1) * HANDLERS_PER_PROGRAM);
  return printProgram({ handlers: own, variant: i, isObserved: false, messages: [...own.keys()] }, String(i));
});

/** TypeScript finds these constant conditions and operands suspicious, although they are well typed. */
const SUSPICIONS = new Set([2367, 2678, 2695, 2839, 2869, 2871, 2872, 2873]);

/** The desugarer makes these opaque, or the parser never produces them. */
const UNSUPPORTED_SYNTAX = ["YieldExpression", "SyntheticExpression", "WithStatement"];

/** No handler can use these rows, or they need a second role. The fixtures cover them. */
const ROWS_WITHOUT_PRODUCTION = ["riven#plan", "riven#component", "riven#peer", "riven#port", "Promise.withResolvers"];

/** These families have productions for only some of their members, or none. The tests of the library compare each with V8. */
const SAMPLED_ROWS =
  /^(Date\.|(new )?Temporal\.|Buffer\.|(Hash|Hmac|Verify|KeyObject)\.|crypto#|util#|assert|console\.|Reflect\.|(new )?@nestjs|NestHttpError\.|class-(validator|transformer)#|riven#inert)/;

describe("the grammar", () => {
  const open = openInMemory(Object.fromEntries(programs.map((one) => [fileOf(one), one.source])));
  const compiled = open.program;
  const files = open.sources.map(({ compilerNode }) => compilerNode);
  const nodes: ts.Node[] = [...files];
  for (const node of nodes) ts.forEachChild(node, (child) => void nodes.push(child));

  it("has only well-typed productions", () => {
    const errors = files
      .flatMap((file) => [...compiled.getSyntacticDiagnostics(file), ...compiled.getSemanticDiagnostics(file)])
      .filter(({ code }) => !SUSPICIONS.has(code))
      .map(
        ({ file, start = 0, messageText }) =>
          `${file?.text.slice(start - 20, start + 40) ?? ""}: ${ts.flattenDiagnosticMessageText(messageText, " ")}`,
      );
    expect(errors).toEqual([]);
  });

  it("has a production for each supported kind of expression and statement", () => {
    const Kind = ts.SyntaxKind;
    const KINDS = [...new Set(Object.values(Kind))].filter(
      (kind): kind is ts.SyntaxKind =>
        typeof kind !== "string" && kind >= Kind.ArrayLiteralExpression && kind <= Kind.ModuleDeclaration,
    );
    const seen = new Set(nodes.map(({ kind }) => kind));
    const missing: string[] = [];
    for (const kind of KINDS) if (!seen.has(kind)) missing.push(Kind[kind]);
    expect(missing.filter((kind) => kind !== "SemicolonClassElement").sort()).toEqual(UNSUPPORTED_SYNTAX.sort());
  });

  it("has a production for each row of the library table", () => {
    const checker = compiled.getTypeChecker();
    const owners: Record<string, string> = {
      ReadonlyArray: "Array",
      CallableFunction: "Function",
      ...Object.fromEntries(INTL_CLASSES.map((name) => [name, `Intl.${name}`])),
      IteratorObject: "Iterator",
      SetIterator: "Iterator",
    };
    const ownersOf = (access: ts.PropertyAccessExpression): readonly string[] => {
      const receiver = checker.getApparentType(checker.getTypeAtLocation(access.expression).getNonNullableType());
      // The analysis assumes that a value without a type may be a typed array of any class.
      if (receiver.flags & ts.TypeFlags.Any) return ["TypedArray"];
      const declaration = checker.getSymbolAtLocation(access.name)?.declarations?.[0]?.parent as
        ts.NamedDeclaration | undefined;
      return [receiver.getSymbol()?.name ?? "", declaration?.name?.getText() ?? ""].map((name) => owners[name] ?? name);
    };
    const used = new Set(
      nodes.flatMap((node) => {
        if (ts.isNewExpression(node))
          return ["", "riven#"].map((prefix) => `new ${prefix}${node.expression.getText()}`);
        if (ts.isImportSpecifier(node))
          return [
            canonicalName(`${(node.parent.parent.parent.moduleSpecifier as ts.StringLiteral).text}#${node.name.text}`),
          ];
        if (ts.isIdentifier(node))
          return ts.isPropertyAccessExpression(node.parent) && node.parent.name === node ? [] : [node.text];
        if (!ts.isPropertyAccessExpression(node)) return [];
        return [node.getText(), ...ownersOf(node).map((owner) => `${owner}.prototype.${node.name.text}`)];
      }),
    );
    // Only models and loops call helpers, the timer modules share the models of the globals, and a namespace has no behaviour of its own.
    const rows = [...ROWS]
      .filter(([name, row]) => !/^\$|@@|timers.*#./.test(name) && !SAMPLED_ROWS.test(name) && row.class !== "namespace")
      .map(([name]) => name);
    expect(rows.filter((name) => !used.has(name)).sort()).toEqual(
      ROWS_WITHOUT_PRODUCTION.filter((name) => ROWS.has(name)).sort(),
    );
  });

  it("has only productions whose IR behaves as V8 does", () => {
    const { examine } = openPrograms(programs);
    let activations = 0;
    const count = (name: string, amount = 1): void => void (activations += name === "activations" ? amount : 0);
    expect(programs.flatMap((program) => examine(program, { checks: ["desugaring"] }, count) ?? [])).toEqual([]);
    expect(activations).toBe(handlers.length);
  });

  // An opaque handler passes the other checks trivially.
  it.each([
    ["errors that set their prototypes", /@x\b|Failure|Missing|Expired/],
    ["values of the type `any`", /@z\b|m\.data/],
    ["indices that may be missing", /!\]/],
    ["the names of classes", /constructor\.name/],
    ["tests for members of the library", /" in (Error|Number|\$t)/],
  ])("has productions for %s that the compiler analyses", (_, pattern) => {
    const own = productions
      .filter(([, { template }]) => pattern.test(template))
      .map(([sort, one], i) =>
        printProgram(
          { handlers: [handlerWith(sort, one)], variant: 0, isObserved: false, messages: [1, 2, 3] },
          `N${i}`,
        ),
      );
    const { examine } = openPrograms(own);
    const opaque: string[] = [];
    const count = (name: string): void => {
      if (name.startsWith("opaque: ")) opaque.push(name);
    };
    const faults = own.flatMap((program) => examine(program, { checks: ["values"] }, count) ?? []);
    expect(own.length).toBeGreaterThan(0);
    expect([...faults, ...opaque]).toEqual([]);
  });
});
