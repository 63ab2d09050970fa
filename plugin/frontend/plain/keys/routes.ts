/** Decides on which threads each method runs, and checks that the constructor and its timers may run on all. */
import { ts } from "ts-morph";
import { nodesOfKind, type KeyCode } from "../../../../decorators/keyCode.ts";
import type { KeyTerm } from "../../../../decorators/keyTerm.ts";
import type { Gathered, PlainRoute, PlainService } from "../../../../decorators/plainService.ts";
import { holdsHandles } from "../../../../decorators/schemaTests.ts";
import type { DiagnosticDetails } from "../../../diagnostics/createDiagnostic.ts";
import { distinctBy } from "../../../model/lists.ts";
import { lookUp } from "../../../model/lookUp.ts";
import type { ModuleExport } from "../../../model/plainVerdict.ts";
import { isAccess, isErased, isStatic } from "../../desugar/nodes.ts";
import { optionOf } from "../../syntax/riven/decoratorOf.ts";
import { spanOf } from "../../syntax/source/spanOf.ts";
import { isScalar } from "../../types/typeKinds.ts";
import type { ServiceFacts, ServiceParameters } from "../facts.ts";
import { accessedName } from "../pointsTo/evaluate.ts";
import { reachableFrom } from "../pointsTo/heap.ts";
import type { Refusals } from "../refusals.ts";
import { codeOf, isCode, type FunctionCode } from "../serviceClass.ts";
import type { ServiceSignatures } from "../signatures.ts";
import { EntryCopies, type UncopiedUse } from "./copyableEntries.ts";
import type { StateHolder } from "./holders.ts";
import { KeyOwners, type KeyUse } from "./ownership.ts";
import { Spanning } from "./spanning.ts";
import { nameOfTerm, sourceOfTerm, termOf } from "./symbolicValues.ts";
import { Sweep } from "./sweeps.ts";
import { TermSearch } from "./terms.ts";
import { encloses, UseSearch, type Scope, type StateUse } from "./uses.ts";

type FieldUse = Extract<StateUse, { field: string }>;

interface Walked {
  readonly name: string;
  readonly code: FunctionCode;
  readonly scope: Scope;
  readonly uses: readonly StateUse[];
}

export class MethodRoutes {
  readonly methods = new Map<string, PlainRoute>();
  readonly #terms: TermSearch;
  readonly #owners: KeyOwners;
  readonly #spanning: Spanning;
  /** For a method that only reads, the use of an entry that no copy can answer. */
  readonly #blockers = new Map<ts.Node, UncopiedUse>();

  constructor(
    private readonly facts: ServiceFacts,
    private readonly parameters: ServiceParameters,
    private readonly signatures: ServiceSignatures,
    private readonly refusals: Refusals,
  ) {
    const search = new UseSearch(facts);
    this.#terms = new TermSearch(search, (type) => {
      const { blocker, classes, packageClass } = signatures.copying(type);
      return blocker === undefined && classes.length === 0 && packageClass === undefined;
    });
    this.#owners = new KeyOwners(this.#terms);
    this.#spanning = new Spanning(this.#terms, this.#owners.segments);
    const walk = (name: string, code: FunctionCode, self: StateHolder | undefined): Walked => {
      const scope = search.createScope(code, undefined, undefined, self);
      this.#terms.roots.set(scope, parameters.ofMethods.get(name) ?? []);
      return { name, code, scope, uses: search.usesIn(code, scope) };
    };
    const methods = [...facts.service.methods].map(([name, code]) => walk(name, code, facts.holders.get("")));
    const timers = this.#timers().flatMap((code) => {
      const holders = [...facts.holders.values()].filter(({ classes }) => classes.some((own) => encloses(own, code)));
      return (holders.length === 0 ? [undefined] : holders).map((self) => walk("", code, self));
    });
    this.#terms.uses.push(...[...methods, ...timers].flatMap(({ uses }) => uses));
    this.#divideKeys([...methods, ...timers]);
    // A second key is the most telling cause, and each field gets one diagnostic.
    const usesKey = ({ uses }: Walked): number => Number(uses.some(({ kind }) => kind === "key"));
    for (const method of methods.toSorted((a, b) => usesKey(b) - usesKey(a)))
      this.methods.set(method.name, this.#route(method));
    for (const timer of timers) this.#checkTimer(timer);
    this.#checkConstructor(new Set(timers.map(({ code }) => code)));
    for (const use of this.#terms.uses) this.#checkEscape(use);
  }

  /** Returns what the runtime needs to know of the keys, besides the routes. */
  describeKeys(): Pick<PlainService<ModuleExport>, "segments" | "drawsKeys" | "drawnKeys" | "keyImports"> {
    const { byField } = this.#owners.segments;
    const drawn = [...this.#owners.drawn.values()];
    const isWholeId = drawn.every(({ key, segment }) => !segment && nameOfTerm(key) === '["drawn",""]');
    const named = nodesOfKind([[...this.methods.values()], drawn], "import").map(([, id]) => id);
    const imports = [...this.#terms.imports].filter(([id]) => named.includes(id));
    return {
      ...(byField.size > 0 && { segments: Object.fromEntries(byField) }),
      ...(drawn.length > 0 && { drawsKeys: true }),
      ...(!isWholeId && { drawnKeys: drawn }),
      ...(imports.length > 0 && { keyImports: Object.fromEntries(imports) }),
    };
  }

  #divideKeys(all: readonly Walked[]): void {
    const owners = this.#owners;
    const writers = all
      .filter(({ uses }) => fieldUses(uses).every(isKeyUse))
      .filter(({ code }) => !this.#isReading(code));
    const groups = all.map(({ code, uses }) => {
      const shared = uses.filter(isKeyUse).filter((use) => !owners.isDrawn(use));
      // A method that only reads can fetch the entries of other threads.
      const mayFetch = this.#isReading(code) && owners.ownershipOf(shared, () => true).owned.size < shared.length;
      const visited =
        shared.length > 0 ? fieldUses(uses).filter(({ kind }) => kind === "keys" || kind === "entries") : [];
      return mayFetch ? [] : [...shared, ...visited].map(({ field }) => field);
    });
    owners.divideKeys(
      writers.map(({ uses }) => uses.filter(isKeyUse)),
      groups,
    );
  }

  /** Lists the functions that the constructor leaves to run later. */
  #timers(): readonly FunctionCode[] {
    const { callees } = this.facts.pointsTo.heap;
    const deferred = this.facts.effects("defer", "construct").flatMap(({ node }) => [...(callees.get(node) ?? [])]);
    return [...new Set(deferred)].filter(isCode);
  }

  #checkTimer({ code, scope, uses }: Walked): void {
    const acts = this.facts
      .effectsOf(code)
      .some(({ kind, objects }) => kind === "send" || (kind === "sink" && objects.size > 0));
    if ((uses.length === 0 && !acts) || this.#sweepRoute(code, scope, true) !== undefined) return;
    this.refusals.report(
      code,
      "RVN302",
      "each thread would run this code of the constructor",
      code.name ?? code.getFirstToken() ?? code,
      {
        label: "this does more than treat each entry by itself",
        help: `let it only loop over a field, and use the key of each entry. Or move it to an \`@Ask\` method that the application calls.${this.#clockHelp(code)}`,
      },
    );
  }

  #createSweep(): Sweep {
    return new Sweep(this.#terms, this.#spanning, this.#owners);
  }

  /** Reports a sweep whose only fault is that it may throw, or that it would take quadratic time. */
  #sweepRoute(code: FunctionCode, scope: Scope, isTimer = false): PlainRoute | undefined {
    const sweep = this.#createSweep();
    const route = isTimer ? sweep.routeOfTimer(code, scope) : sweep.routeOf(code, scope);
    if (route === undefined) return undefined;
    const { thrower, repeated } = sweep;
    if (repeated !== undefined)
      this.refusals.report(repeated, "RVN302", "this list would be searched once for each entry", repeated, {
        label: "to keep the order of the loop's output, a thread runs this code for each entry",
        help: "let the caller prepare the argument, as by passing a Set in place of an array.",
      });
    const mayChooseError = thrower !== undefined && this.#throws(code);
    if (!isTimer && this.#isReading(code) && !mayChooseError) return { ...route, isReading: true };
    if (thrower !== undefined)
      this.refusals.report(thrower, "RVN302", "a loop over the entries of all threads may throw halfway", thrower, {
        label: "if this throws, the other threads still go on with their entries",
        help: "if the loop may go on after a failure, put its body in a `try`. Or do this step when the entry is stored, and keep its result. If the loop must stop at the first failure, let the application call a method for each key.",
      });
    return route;
  }

  #clockHelp(code: FunctionCode): string {
    const readsClock = this.facts.effectsOf(code).some(({ kind }) => kind === "clock");
    return readsClock ? " Read the clock inside the loop, or take the time as an argument." : "";
  }

  #checkConstructor(timers: ReadonlySet<ts.Node>): void {
    const { search } = this.#terms;
    const isRun = (member: ts.Node): boolean =>
      ts.isConstructorDeclaration(member) || (ts.isPropertyDeclaration(member) && codeOf(member) === undefined);
    const scopes = [...this.facts.holders.values()].flatMap((self) =>
      self.classes
        .flatMap(({ members }) => members.filter((member) => !isErased(member) && !isStatic(member) && isRun(member)))
        .map((member) => search.createScope(member, undefined, undefined, self)),
    );
    for (const scope of scopes)
      for (const use of search.usesIn(scope.code, scope, timers)) {
        this.#checkEscape(use);
        if (use.field === undefined) continue;
        this.refusals.report(
          use.field,
          "RVN302",
          `the constructor uses \`${use.field}\`, of which each thread has a part`,
          use.node,
          {
            label: "no call gives this code a key",
            help: `use \`${use.field}\` only in methods, and in the closures that they create.`,
          },
        );
      }
  }

  #checkEscape({ kind, field, node }: StateUse): void {
    const { name } = this.facts.service.role;
    if (kind === "escape")
      this.refusals.report(
        node,
        "RVN315",
        `\`${name}\` hands ${this.facts.isSelf(node) || this.facts.holders.size === 1 ? "itself" : "its keyed state"} to other code`,
        node,
        {
          label: "through this, other code could use any key",
          help: "pass the data that the other code needs, or an arrow function that calls a method with the key.",
        },
      );
    else if (kind === "inherited")
      this.refusals.report(node, "RVN196", `\`${name}\` uses a member of its base class`, node, {
        label: "the listeners are on the application's thread",
        help: "only call `this.emit(…)`, and ignore its result. Add listeners in the application.",
      });
    else if (kind === "leak" || kind === "replace")
      this.refusals.report(
        field,
        "RVN302",
        `\`${field}\` is ${kind === "leak" ? "used" : "replaced"} as a whole`,
        node,
        {
          label: "each thread has only a part of it",
          help:
            kind === "leak"
              ? `use \`${field}\` by key, or loop over it.`
              : "empty it with `clear()`, or with a loop that deletes each key.",
        },
      );
  }

  #route(method: Walked): PlainRoute {
    const { name, code } = method;
    const uses = fieldUses(method.uses);
    const { main, owned, drawn } = this.#owners.ownershipOf(uses.filter(isKeyUse), (term) =>
      this.#agreesWithBy(name, term),
    );
    const strays = uses.filter((use) => !owned.has(use));
    if (strays.length === 0) {
      if (!this.#owners.addDrawn(drawn))
        this.refusals.report(
          drawn,
          "RVN305",
          "the service computes too many keys from what it draws",
          code.name ?? code,
          {
            label: "a thread would have to own all of them",
            help: "use the drawn id itself as the key of each field.",
          },
        );
      if (main === undefined) return { kind: "any" };
      if (!this.#agreesWithBy(name, main.key.key))
        this.refusals.report(
          code,
          "RVN304",
          `\`${name}\` uses \`${main.use.field}\` by another key than \`by\` gives`,
          main.use.key,
          {
            label: "this is the key that the method uses",
            help: "remove `by`, or name this key in it.",
          },
        );
      const isOptional = this.#owners.drawsWithoutArgument(uses.filter(isKeyUse));
      return { kind: "key", ...main.key, key: this.#guarded(method, main.key.key), ...(isOptional && { isOptional }) };
    }
    const route = this.#spanningRoute(method, uses);
    if (route !== undefined) return route;
    for (const use of method.uses) if (use.kind === "replace") this.#checkEscape(use);
    const first = main?.use ?? uses.find((use) => owned.has(use));
    for (const use of strays) this.#reportStray(method, use, first);
    return { kind: "any" };
  }

  /**
   * Keeps the caller from computing a key for arguments that the method turns away first, such as too long a text. Such a
   * call uses no entry, so any thread will do.
   */
  #guarded({ name, code, scope }: Walked, key: KeyTerm): KeyTerm {
    const isCostly = (part: KeyCode): boolean => nodesOfKind(part, "call", "call?", "new").length > 0;
    if (!("code" in key) || !isCostly(key.code) || !ts.isBlock(code.body)) return key;
    // The caller has replaced each handle by a number.
    const lent = (this.parameters.ofMethods.get(name) ?? []).map(({ described }) => described).filter(holdsHandles);
    const isOfCaller = (guard: KeyCode): boolean =>
      sourceOfTerm({ code: guard, source: "" }) === "caller" &&
      nodesOfKind(guard, "argument").every(([, read]) => lent.every((parameter) => parameter.name !== read));
    const guards: KeyCode[] = [];
    for (const statement of code.body.statements) {
      if (this.#terms.search.usesIn(statement, scope).length > 0) break;
      if (this.facts.effectsOf(statement).some(({ kind }) => kind === "send")) break;
      if (!ts.isIfStatement(statement) || !leavesFunction(statement.thenStatement)) continue;
      for (const condition of alternativesOf(statement.expression)) {
        const guard = this.#terms.operandOf(condition, scope);
        if (guard && !isCostly(guard) && isOfCaller(guard)) guards.push(guard);
      }
    }
    return { ...key, code: guards.reduceRight((rest, guard) => ["if", guard, ["literal", ""], rest], key.code) };
  }

  #agreesWithBy(method: string, term: KeyTerm): boolean {
    const by = optionOf(this.facts.service.role.decorator, "by");
    const given =
      typeof by === "object" && by !== null && !Array.isArray(by) ? lookUp(by as Record<string, unknown>, method) : by;
    if (given === undefined) return true;
    const pathsIn = (part: string | KeyTerm): readonly (readonly string[])[] => {
      if (typeof part === "string") return [];
      if ("code" in part) return nodesOfKind(part.code, "argument").map(([, name]) => [name]);
      return "path" in part ? [part.path] : part.join.flatMap(pathsIn);
    };
    // The columns of a method with one object as its parameter are the properties of that object.
    const starts = this.parameters.ofMethods.get(method)?.length === 1 ? [0, 1] : [0];
    const print = (columns: readonly unknown[]): string => [...new Set(columns)].sort().join();
    return starts.some(
      (start) => print(pathsIn(term).map((path) => path.slice(start).join("."))) === print([given].flat()),
    );
  }

  /** Only a copy of all entries shows which of them would throw first. */
  #throws(code: FunctionCode): boolean {
    return this.facts.effectsOf(code).some(({ kind }) => kind === "throw");
  }

  #isSynchronous(code: FunctionCode): boolean {
    return code.asteriskToken === undefined && !this.facts.effectsOf(code).some(({ kind }) => kind === "defer");
  }

  #isReading(code: FunctionCode): boolean {
    const changes = this.facts
      .effectsOf(code)
      .some((effect) => effect.kind === "send" || this.#spanning.changesState(effect));
    return !changes && this.#isSynchronous(code);
  }

  #spanningRoute({ code, scope }: Walked, uses: readonly FieldUse[]): PlainRoute | undefined {
    const isAsync = (ts.getCombinedModifierFlags(code) & ts.ModifierFlags.Async) !== 0;
    const effects = this.facts.effectsOf(code);
    if (!this.#isReading(code)) return this.#isSynchronous(code) ? this.#sweepRoute(code, scope) : undefined;
    const listing = isAsync || this.#throws(code) ? undefined : this.#createSweep().routeOfListing(code, scope);
    if (listing !== undefined) return listing;
    const order: readonly Gathered[] = ["size", "keys", "entries"];
    const fields: { [field: string]: Gathered } = {};
    for (const use of uses) {
      const isSet = this.facts.keyed.get(use.field)?.kind === "Set";
      const content = use.kind === "keys" || isSet || isPresenceTest(use) ? "keys" : "entries";
      const needed = use.kind === "size" ? "size" : content;
      if (order.indexOf(needed) >= order.indexOf(lookUp(fields, use.field) ?? "size")) fields[use.field] = needed;
    }
    // A package might change the copies.
    const isForeign = effects.some(({ kind }) => kind === "foreign") && this.facts.service.options.has("isolated");
    const copied = Object.keys(fields).filter((name) => fields[name] === "entries");
    const copy = new EntryCopies(this.#terms, this.signatures, scope).describe(copied);
    if ("blocker" in copy) this.#blockers.set(code, copy);
    else if (!(isForeign && copied.length > 0) && this.#sharedComparison(code, Object.keys(fields)) === undefined)
      return { kind: "gather", fields, ...this.#namedKeys(uses), ...copy };
    return this.#sweepRoute(code, scope);
  }

  /** Lists the keys of each field of which a method reads only entries that its arguments name. */
  #namedKeys(uses: readonly FieldUse[]): Pick<Extract<PlainRoute, { kind: "gather" }>, "only"> {
    const isNamed = (term: KeyTerm | undefined): term is KeyTerm =>
      term !== undefined && /^(?:caller|element)$/.test(sourceOfTerm(term) ?? "");
    const only = [...Map.groupBy(uses, ({ field }) => field)].flatMap(([field, ofField]) => {
      const terms = ofField.flatMap((use) =>
        isKeyUse(use) && !this.#owners.isObject(use) ? this.#owners.valuesOf(use).map(termOf) : [undefined],
      );
      return terms.every(isNamed) ? [[field, distinctBy(terms, nameOfTerm)] as const] : [];
    });
    return only.length === 0 ? {} : { only: Object.fromEntries(only) };
  }

  /** Finds a test for the identity of a shared object to which entries refer. In a copy of those, it is another object. */
  #sharedComparison(code: FunctionCode, fields: readonly string[]): ts.Node | undefined {
    const { facts } = this;
    const copied = reachableFrom(fields.flatMap((field) => facts.fieldValues(field)));
    // The analysis takes the text that a hash or a `pure` function returns for an object.
    const seeksPrimitive = (node: ts.Node): boolean =>
      ts.isCallExpression(node) &&
      node.arguments[0] !== undefined &&
      isScalar(facts.service.open.checker.getTypeAtLocation(node.arguments[0]));
    // The analysis does not know which method calls a `pure` function.
    return [...facts.effectsOf(code), ...facts.effects("compare", "pure")].find(
      ({ kind, node, objects }) =>
        kind === "compare" &&
        !seeksPrimitive(node) &&
        [...objects].some((object) => object.phase !== "call" && copied.has(object)),
    )?.node;
  }

  #explainKey({ key, scope }: KeyUse): DiagnosticDetails {
    const terms = this.#terms;
    terms.forgetBlocker();
    const [value] = terms.termsOf(key, scope);
    const term = value && termOf(value);
    if (term !== undefined && sourceOfTerm(term) === "element")
      return {
        label: "each element of this list has a key of its own",
        help: "let the method take one element, and call it for each with `Promise.all`. Or keep one synchronous loop over an array parameter, whose rounds use only the key of their element, and do not end the loop.",
      };
    const { node = key, helper } = terms.blocker ?? {};
    const span = spanOf(node, this.facts.service.open.root);
    return {
      label: "this is not known before the call",
      related: node === key ? [] : [{ message: "the caller cannot evaluate this", span }],
      help:
        helper === undefined
          ? "compute the key from the arguments and the settings alone, in one expression or in an exported function, or draw it with `randomUUID()` into a constant. If it comes from an entry, the clock or a handle, let one method return it, and pass it to a second."
          : `export \`${helper}\`, so that the caller can run it.`,
    };
  }

  #reportStray({ name: method, code }: Walked, use: FieldUse, first: FieldUse | undefined): void {
    const { field } = use;
    const { root } = this.facts.service.open;
    if (use.kind === "key" && this.#owners.isObject(use))
      return this.refusals.report(field, "RVN305", `\`${method}\` uses an object as a key of \`${field}\``, use.key, {
        label: "a handle or another object cannot be a key",
        help: "use a string or a number as the key, such as the id of a connection or a topic, and keep the object in its entry. Listeners for all keys belong in the application: emit an event.",
      });
    const isReading = this.#isReading(code);
    const comparison = isReading ? this.#sharedComparison(code, [field]) : undefined;
    if (comparison !== undefined)
      return this.refusals.report(
        field,
        "RVN302",
        `\`${method}\` compares an object in a copy of \`${field}\` by identity`,
        comparison,
        {
          label: "a copy is not identical to the object that the entries share",
          help: "compare a property that identifies the object, such as its name.",
        },
      );
    const { blocker, unexported = [] } = this.#blockers.get(code) ?? {};
    const classes = unexported.map((name) => `\`${name}\``).join(" and ");
    if (isReading)
      return this.refusals.report(
        field,
        "RVN302",
        `\`${method}\` reads entries of \`${field}\` that cannot be copied`,
        use.node,
        {
          label: "these entries lie on all threads",
          related: blocker === undefined ? [] : [{ message: "this needs the original", span: spanOf(blocker, root) }],
          help: `${classes && `export ${classes}. Or `}use only the properties, getters and methods of each entry, and pass those only the arguments of \`${method}\`. Or end the method with the list, as in \`return [...this.${field}.values()].map((entry) => …)\`, and combine that in the application.`,
        },
      );
    if (use.kind !== "key")
      return this.refusals.report(
        field,
        "RVN302",
        `\`${method}\` uses all of \`${field}\`, and also changes state or waits`,
        use.node,
        {
          label: "the entries lie on all threads",
          help: `let one synchronous loop use only the key of each entry, and return at most a count or a list that it fills. Or split it: one synchronous method that only reads all entries, and one that changes the entry of a key. The application calls both.${first === undefined ? this.#clockHelp(code) : ""}`,
        },
      );
    if (first === undefined)
      return this.refusals.report(
        field,
        "RVN305",
        `the arguments of \`${method}\` do not give its key in \`${field}\``,
        use.key,
        this.#explainKey(use),
      );
    const isSame = first.field === field;
    const isProperty = isAccess(use.key) && this.#owners.valuesOf(use).some(({ kind }) => kind === "unknown");
    this.refusals.report(field, "RVN303", `\`${method}\` uses \`${field}\` by a second key`, use.key, {
      label: "this key may belong to another thread",
      related: [
        { message: `the call runs on the thread of this key of \`${first.field}\``, span: spanOf(first.node, root) },
      ],
      help: isSame
        ? `${isProperty ? "if both are the same key, write it last into the object, as in `{ ...current, ...patch, id }`, so that nothing overwrites it. Otherwise " : ""}make one call for each key, or name \`${method}\` in \`borrows\`.`
        : `if the entries of \`${field}\` belong to the first key, begin their keys with it and a separator. Otherwise move \`${field}\` out of the class, into an object that a module exports. Change it here through \`sink(object)\`, whose calls run in the application, and read it there; a method without \`@Ask\` may delegate to it. Or emit an event, on which the application updates it or calls a second service.`,
    });
  }
}

function leavesFunction(statement: ts.Statement): boolean {
  const last = ts.isBlock(statement) ? statement.statements.at(-1) : statement;
  return last !== undefined && (ts.isReturnStatement(last) || ts.isThrowStatement(last));
}

function alternativesOf(condition: ts.Expression): readonly ts.Expression[] {
  const isEither = ts.isBinaryExpression(condition) && condition.operatorToken.kind === ts.SyntaxKind.BarBarToken;
  return isEither ? [...alternativesOf(condition.left), ...alternativesOf(condition.right)] : [condition];
}

function isKeyUse(use: StateUse): use is KeyUse {
  return use.kind === "key";
}

/** Omits the uses that read nothing, and those that are refused anyway. */
function fieldUses(uses: readonly StateUse[]): readonly FieldUse[] {
  return uses.filter(
    (use): use is FieldUse => use.field !== undefined && !["alias", "leak", "replace"].includes(use.kind),
  );
}

function isPresenceTest({ kind, node }: FieldUse): boolean {
  const callee = ts.isCallExpression(node) ? node.expression : undefined;
  const isNamed = callee !== undefined && isAccess(callee) && /^has(?:Own)?$/.test(accessedName(callee) ?? "");
  return kind === "key" && (isNamed || ts.isBinaryExpression(node));
}
