/**
 * A value that a finished loop has produced is a template: it stands for one value per iteration. Taking an element
 * from a collection therefore copies the template, with new names for everything that the iteration created.
 */
import type { Span } from "../../model/span.ts";
import { subterms, type Term } from "../../model/term.ts";
import { mapLeaves } from "../domain/choices.ts";
import type { Conjunct } from "../domain/guard.ts";
import { isWithin, type Iteration } from "../domain/terms.ts";
import type { Additions, Data, LoggedWrite, LocalObject, LocalReference, Value } from "../domain/values.ts";
import type { Activation } from "./activation.ts";

export interface Renaming {
  term(term: Term): Term;
  value(value: Value): Value;
  conjunct(conjunct: Conjunct, span?: Span): Conjunct;
}

/**
 * Returns a renaming from an iteration of a finished loop to the current scope.
 *
 * @param element Replaces the loop's variable.
 * @param inputs What decides which iteration is meant.
 */
export function renaming(
  run: Activation,
  loop: Iteration,
  element: Term | undefined,
  inputs: readonly Term[],
): Renaming {
  const { terms } = run;
  const target = run.scope;
  const renamed = new Map<Term, Term>(loop.element && element && [[loop.element, element]]);
  const objects = new Map<LocalObject, LocalReference>();
  const scopes = new Map<Iteration | undefined, Iteration | undefined>([[loop, target]]);

  function scope(inner: Iteration | undefined): Iteration | undefined {
    if (scopes.has(inner) || inner === undefined || !isWithin(inner, loop))
      return scopes.has(inner) ? scopes.get(inner) : inner;
    const copy: { -readonly [K in keyof Iteration]: Iteration[K] } = { ...inner, parent: scope(inner.parent) };
    scopes.set(inner, copy);
    const variable = inner.element && term(inner.element);
    copy.element = variable?.kind === "element" ? variable : undefined;
    copy.stopped = inner.stopped && term(inner.stopped);
    return copy;
  }

  function term(one: Term): Term {
    if (!terms.variesIn(one, loop)) return one;
    if (one.kind !== "pure" && one.kind !== "record") scope(terms.scopeOf(one));
    const result = renamed.get(one) ?? rebuild(one);
    renamed.set(one, result);
    return result;
  }

  function rebuild(one: Term): Term {
    if (one.kind === "pure") return terms.pure(one.op, one.args.map(term), detailsOf(one));
    if (one.kind === "record")
      return terms.record(
        one.spreads.map(term),
        Object.entries(one.fields).map(([name, field]) => [name, term(field)]),
      );
    // All readings of the clock in one activation agree.
    if (one.kind === "opaque" && one.input?.source === "clock") return terms.input(one.input);
    const inner = subterms(one).map(term);
    const [before, own] = [terms.scope, scope(terms.scopeOf(one))];
    terms.scope = own;
    const result =
      one.kind === "read"
        ? copyRead(run, one, inner)
        : one.kind === "element" && own !== target
          ? terms.element(run.loops++, inner[0] ?? one.of)
          : one.kind === "opaque" && one.inputs === undefined
            ? terms.unknown(one.why)
            : terms.opaque(one.kind === "opaque" ? one.why : "some element", [...inner, ...inputs]);
    terms.scope = before;
    return result;
  }

  function data(one: Data): Data {
    const location = one.location && {
      ...one.location,
      path: one.location.path.map(term),
      scope: isWithin(one.location.scope, loop) ? loop.parent : one.location.scope,
    };
    return run.data(term(one.term), one, location);
  }

  function local(reference: LocalReference): Value {
    const { object } = reference;
    if (!isWithin(object.scope, loop)) return reference;
    if (object.kind === "function" || object.kind === "iterator")
      return run.giveUp("a function or an iterator that outlives its iteration of a loop");
    const known = objects.get(object);
    if (known !== undefined) return known;
    const created = run.local(object.kind, object.site);
    const prototype = typeof object.prototype === "object" ? value(object.prototype) : object.prototype;
    const copy: LocalObject = {
      ...created.object,
      creation: object.creation,
      prototype,
      scope: scope(object.scope),
      mustNotChange: true,
    };
    const result: LocalReference = { kind: "local", object: copy };
    objects.set(object, result);
    object.mustNotChange = true;
    run.heap.flag(object.site, "describedTwice");
    copy.log.push(...object.log.map(entry));
    copy.stored.value = value(object.stored.value ?? reference);
    if (object.whole !== undefined) copy.whole = { ...object.whole, term: term(object.whole.term) };
    return result;
  }

  function entry(one: LoggedWrite): LoggedWrite {
    const conjuncts = one.conjuncts.map((inner) => conjunct(inner));
    switch (one.kind) {
      case "put":
        return { ...one, conjuncts, key: data(one.key), value: value(one.value) };
      case "append":
        return { ...one, conjuncts, value: value(one.value) };
      case "remove":
        return { ...one, conjuncts, key: data(one.key) };
      case "spread":
        return { ...one, conjuncts, source: data(one.source) };
      case "havoc":
        return { ...one, conjuncts, values: one.values.map(value), loop: scope(one.loop), by: term(one.by) };
      case "sort":
        return { ...one, conjuncts, by: one.by && term(one.by) };
    }
  }

  function value(one: Value): Value {
    return mapLeaves(terms, one, (leaf) => (leaf.kind === "data" ? data(leaf) : local(leaf)), term);
  }

  function conjunct({ term: test, negated, span: own, iteration }: Conjunct, span = own): Conjunct {
    const inner = scope(iteration);
    return { term: term(test), negated, span, ...(inner && { iteration: inner }) };
  }

  return { term, value, conjunct };
}

function detailsOf({
  injective,
  means,
  gives,
  givesOthers,
  failsAt,
  partialAt,
}: Extract<Term, { readonly kind: "pure" }>): Parameters<Activation["terms"]["pure"]>[2] {
  return {
    injective,
    ...(means && { means }),
    ...(gives && { gives }),
    ...(givesOthers && { givesOthers }),
    ...(failsAt && { failsAt }),
    ...(partialAt && { partialAt }),
  };
}

/**
 * Returns a read with other keys. Rules find a read's access by the identity of its cell, so the access is listed
 * again.
 */
export function copyRead(run: Activation, read: Extract<Term, { readonly kind: "read" }>, keys: readonly Term[]): Term {
  const cell = { ...read.cell, keys };
  const term = run.terms.read(cell, read.gives, run.terms.isObjectRead(read));
  const original = run.log.events.findLast((event) => event.kind === "read" && event.term === read);
  if (original?.kind === "read")
    run.log.events.push({
      ...original,
      term,
      access: { ...original.access, cell },
      copyOf: original.copyOf ?? original.access,
    });
  return term;
}

/**
 * Describes any number of values by samples. The samples are created inside a loop of their own, so each value that is
 * later taken from them gets new names, and what is known about one says nothing about another.
 */
export function many(run: Activation, sample: () => readonly Value[]): Additions {
  const parent = run.scope;
  const loop: Iteration = {
    number: run.loops++,
    parent,
    element: undefined,
    fixed: true,
    ofArray: false,
    stopped: undefined,
    guardedAt: undefined,
    closed: false,
  };
  run.terms.scope = loop;
  const values = sample();
  run.terms.scope = parent;
  loop.closed = true;
  return { values, loop };
}

/** Returns the value that an entry has stored in some iteration of the loops that repeated it. */
export function pick(run: Activation, loops: readonly Iteration[], value: Value, inputs: readonly Term[]): Value {
  const [outermost] = loops;
  if (outermost === undefined) return value;
  // Renaming the outermost loop would keep the inner ones, so each is taken from the inside out.
  return loops.reduceRight((result, loop) => {
    const before = run.terms.scope;
    run.terms.scope = loop === outermost ? before : loop.parent;
    const picked = renaming(run, loop, undefined, inputs).value(result);
    run.terms.scope = before;
    return picked;
  }, value);
}
