/** Decides on which threads each method runs, and checks that the constructor and its timers may run on all. */
import { ts } from "ts-morph";
import type { Gathered, KeyTerm, PlainRoute } from "../../../../decorators/plainService.ts";
import { lookUp } from "../../../model/lookUp.ts";
import { isErased, isStatic } from "../../desugar/nodes.ts";
import { optionOf } from "../../syntax/riven/decoratorOf.ts";
import { spanOf } from "../../syntax/source/spanOf.ts";
import { memberType } from "../../types/ownClasses.ts";
import { isScalar } from "../../types/typeKinds.ts";
import type { ServiceFacts, ServiceParameters } from "../facts.ts";
import { ARGUMENT, reachableFrom } from "../pointsTo/heap.ts";
import type { Refusals } from "../refusals.ts";
import { codeOf, isCode, type FunctionCode } from "../serviceClass.ts";
import type { ServiceSignatures } from "../signatures.ts";
import { Spanning } from "./spanning.ts";
import { printKey, routeTermOf, TermSearch } from "./terms.ts";
import { UseSearch, type Scope, type StateUse } from "./uses.ts";

type FieldUse = Extract<StateUse, { field: string }>;

interface Walked {
  readonly name: string;
  readonly code: FunctionCode;
  readonly scope: Scope;
  readonly uses: readonly StateUse[];
}

export class MethodRoutes {
  readonly methods = new Map<string, PlainRoute>();
  drawsKeys = false;
  readonly #terms: TermSearch;
  readonly #spanning: Spanning;

  constructor(
    private readonly facts: ServiceFacts,
    private readonly parameters: ServiceParameters,
    private readonly signatures: ServiceSignatures,
    private readonly refusals: Refusals,
  ) {
    const search = new UseSearch(facts);
    this.#terms = new TermSearch(search);
    this.#spanning = new Spanning(this.#terms);
    const walk = (name: string, code: FunctionCode): Walked => {
      const scope = search.createScope(code);
      this.#terms.roots.set(scope, parameters.ofMethods.get(name) ?? []);
      return { name, code, scope, uses: search.usesIn(code, scope) };
    };
    const methods = [...facts.service.methods].map(([name, code]) => walk(name, code));
    const timers = this.#timers().map((code) => walk("", code));
    this.#terms.uses.push(...[...methods, ...timers].flatMap(({ uses }) => uses));
    // A second key is the most telling cause, and each field gets one diagnostic.
    const usesKey = ({ uses }: Walked): number => Number(uses.some(({ kind }) => kind === "key"));
    for (const method of methods.toSorted((a, b) => usesKey(b) - usesKey(a)))
      this.methods.set(method.name, this.#route(method));
    for (const timer of timers) this.#checkTimer(timer);
    this.#checkConstructor(new Set(timers.map(({ code }) => code)));
    for (const use of this.#terms.uses) this.#checkEscape(use);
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
    if ((uses.length === 0 && !acts) || this.#spanning.isEach(code, scope)) return;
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

  #clockHelp(code: FunctionCode): string {
    const readsClock = this.facts.effectsOf(code).some(({ kind }) => kind === "clock");
    return readsClock ? " Read the clock inside the loop, or take the time as an argument." : "";
  }

  #checkConstructor(timers: ReadonlySet<ts.Node>): void {
    const { search } = this.#terms;
    const members = this.facts.service.classes.flatMap((owner) =>
      owner.members.filter((member) => !isErased(member) && !isStatic(member)),
    );
    const isRun = (member: ts.Node): boolean =>
      ts.isConstructorDeclaration(member) || (ts.isPropertyDeclaration(member) && codeOf(member) === undefined);
    for (const member of members.filter(isRun))
      for (const use of search.usesIn(member, search.createScope(member), timers)) {
        this.#checkEscape(use);
        const isInitial = use.kind === "alias" && ts.isBinaryExpression(use.node.parent);
        if (use.field === undefined || isInitial) continue;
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
      this.refusals.report(node, "RVN315", `\`${name}\` hands itself to other code`, node, {
        label: "through this, other code could use any key",
        help: "pass the data that the other code needs, or an arrow function that calls a method with the key.",
      });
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
              : "change its entries one call at a time, or use `clear()`.",
        },
      );
  }

  #route(method: Walked): PlainRoute {
    const { name, code } = method;
    const uses = method.uses.filter(
      (use): use is FieldUse => use.field !== undefined && !["alias", "leak", "replace"].includes(use.kind),
    );
    const keys = new Map(
      uses.filter((use) => use.kind === "key").map((use) => [use, this.#terms.termsOf(use.key, use.scope)]),
    );
    const printed = new Map([...keys].map(([use, terms]) => [use, printKey(terms)]));
    const routable = [...keys].flatMap(([use, terms]) => {
      const term =
        printed.get(use) === undefined
          ? undefined
          : terms.map(routeTermOf).find((candidate) => candidate !== undefined);
      return term === undefined ? [] : [{ use, term }];
    });
    const main = routable.find(({ term }) => this.#agreesWithBy(name, term)) ?? routable[0];
    const isOwned = (use: FieldUse): boolean => {
      const key = use.kind === "key" ? printed.get(use) : undefined;
      return key === "drawn" || (main !== undefined && key === printed.get(main.use));
    };
    const strays = uses.filter((use) => !isOwned(use));
    if (strays.length === 0) {
      this.drawsKeys ||= [...printed.values()].includes("drawn");
      if (main === undefined) return { kind: "any" };
      if (!this.#agreesWithBy(name, main.term))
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
      return { kind: "key", key: main.term };
    }
    const route = this.#spanningRoute(method, uses);
    if (route !== undefined) return route;
    const first = main?.use ?? uses.find(isOwned);
    for (const use of strays) this.#reportStray(method, use, first);
    return { kind: "any" };
  }

  #agreesWithBy(method: string, term: KeyTerm): boolean {
    const by = optionOf(this.facts.service.role.decorator, "by");
    const given =
      typeof by === "object" && by !== null && !Array.isArray(by) ? lookUp(by as Record<string, unknown>, method) : by;
    if (given === undefined) return true;
    const pathsIn = (part: string | KeyTerm): readonly (readonly string[])[] => {
      if (typeof part === "string") return [];
      return "path" in part ? [part.path] : part.join.flatMap(pathsIn);
    };
    // The columns of a method with one object as its parameter are the properties of that object.
    const starts = this.parameters.ofMethods.get(method)?.length === 1 ? [0, 1] : [0];
    const print = (columns: readonly unknown[]): string => [...new Set(columns)].sort().join();
    return starts.some(
      (start) => print(pathsIn(term).map((path) => path.slice(start).join("."))) === print([given].flat()),
    );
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

  #spanningRoute({ name, code, scope }: Walked, uses: readonly FieldUse[]): PlainRoute | undefined {
    const { checker } = this.facts.service.open;
    const isAsync = (ts.getCombinedModifierFlags(code) & ts.ModifierFlags.Async) !== 0;
    const effects = this.facts.effectsOf(code);
    const throws = effects.some(({ kind }) => kind === "throw");
    const mayReject = isAsync && throws;
    const isEach = (): boolean => this.#isSynchronous(code) && !mayReject && this.#spanning.isEach(code, scope);
    if (!this.#isReading(code)) return isEach() ? { kind: "each" } : undefined;
    const result = memberType(this.facts.service.node, name, checker)?.getCallSignatures()[0]?.getReturnType();
    // The method runs once for each entry, and so not at all if there is none.
    const changesArgument = effects.some(
      ({ kind, objects }) => kind === "write" && [...objects].some(({ name }) => name === ARGUMENT),
    );
    const isRepeatable = !isAsync && !throws && !changesArgument;
    const field =
      isRepeatable && result && checker.isArrayType(result) ? this.#spanning.concatenatedField(code, scope) : undefined;
    if (field !== undefined) return { kind: "concatenate", field };
    const order: readonly Gathered[] = ["size", "keys", "entries"];
    const fields: { [field: string]: Gathered } = {};
    for (const use of uses) {
      const isSet = this.facts.keyed.get(use.field)?.kind === "Set";
      const content = use.kind === "keys" || isSet ? "keys" : "entries";
      const needed = use.kind === "size" ? "size" : content;
      if (order.indexOf(needed) >= order.indexOf(lookUp(fields, use.field) ?? "size")) fields[use.field] = needed;
    }
    // A package might change the copies.
    const isForeign = effects.some(({ kind }) => kind === "foreign") && this.facts.service.options.has("isolated");
    const isCopyable = Object.entries(fields).every(
      ([name, needed]) => needed !== "entries" || (!isForeign && this.#hasCopyableEntries(name)),
    );
    if (isCopyable && this.#sharedComparison(code, Object.keys(fields)) === undefined)
      return { kind: "gather", fields };
    return isEach() ? { kind: "each" } : undefined;
  }

  #hasCopyableEntries(field: string): boolean {
    const { facts, signatures } = this;
    const { checker } = facts.service.open;
    const type = memberType(facts.service.node, field, checker) ?? checker.getUnknownType();
    const { blocker, classes } = signatures.copying(type, true);
    // An interface may hide an instance of a class, whose copy would lack its methods.
    const isData = facts.holdsOnlyData(facts.fieldValues(field), classes);
    if (blocker !== undefined || !isData) return false;
    for (const owner of classes) signatures.classes.add(owner);
    return true;
  }

  /** Finds a test for the identity of a shared object to which entries refer. In a copy of those, it is another object. */
  #sharedComparison(code: FunctionCode, fields: readonly string[]): ts.Node | undefined {
    const { facts } = this;
    const copied = reachableFrom(fields.flatMap((field) => facts.fieldValues(field)));
    // The analysis does not know which method calls a `pure` function.
    return [...facts.effectsOf(code), ...facts.effects("compare", "pure")].find(
      ({ kind, objects }) =>
        kind === "compare" && [...objects].some((object) => object.phase !== "call" && copied.has(object)),
    )?.node;
  }

  #reportStray({ name: method, code }: Walked, use: FieldUse, first: FieldUse | undefined): void {
    const { field } = use;
    const { root, checker } = this.facts.service.open;
    const isObject = (key: ts.Node): boolean =>
      this.facts.valuesOf(key).length > 0 && !isScalar(checker.getTypeAtLocation(key));
    if (use.kind === "key" && isObject(use.key))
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
    if (isReading)
      return this.refusals.report(
        field,
        "RVN302",
        `\`${method}\` reads entries of \`${field}\` that cannot be copied`,
        use.node,
        {
          label: "these entries lie on all threads",
          help: `return an array with the data of each entry, as in \`[...this.${field}.values()].map((entry) => …)\`, and combine that in the application. Or export the classes of the entries, if they hold only data and no \`#\` field.${this.#clockHelp(code)}`,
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
          help: `split it: one synchronous method that only reads all entries, and one that changes the entry of a key. The application calls both.${first === undefined ? this.#clockHelp(code) : ""}`,
        },
      );
    if (first === undefined)
      return this.refusals.report(
        field,
        "RVN305",
        `the arguments of \`${method}\` do not give its key in \`${field}\``,
        use.key,
        {
          label: "this is not known before the call",
          help: "use a parameter, a property of one that no code changes, a template of those, or `randomUUID()`. Compute any other key in the application.",
        },
      );
    const isSame = first.field === field;
    this.refusals.report(field, "RVN303", `\`${method}\` uses \`${field}\` by a second key`, use.key, {
      label: "this key may belong to another thread",
      related: [
        { message: `the call runs on the thread of this key of \`${first.field}\``, span: spanOf(first.node, root) },
      ],
      help: isSame
        ? `make one call for each key, or name \`${method}\` in \`borrows\`.`
        : `move \`${field}\` out of the class, into an object that a module exports. Change it here through \`sink(object)\`, whose calls run in the application, and read it there; a method without \`@Ask\` may delegate to it. Or emit an event, on which the application updates it or calls a second service.`,
    });
  }
}
