/**
 * Describes an element that code takes from a list which a loop has built. The loop's body has run once, so its value
 * is a template for all iterations. Taking an element copies the template, with new terms for everything that the
 * iteration created, so that a fact about one element says nothing about another.
 *
 * Here the key is exactly `id.trim()` for each `id` of `m.ids`, because the second loop replaces the variable of the
 * first:
 *
 *     const keys = m.ids.map((id) => id.trim());
 *     for (const key of keys) this.totals.delete(key);
 *
 * Where nothing says which iteration is meant, the copy has an opaque term in place of that variable.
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
    if (scopes.has(inner)) return scopes.get(inner);
    if (inner === undefined || !isWithin(inner, loop)) return inner;
    const copy: { -readonly [K in keyof Iteration]: Iteration[K] } = { ...inner, parent: scope(inner.parent) };
    scopes.set(inner, copy);
    const variable = inner.element && term(inner.element);
    copy.element = variable?.kind === "element" ? variable : undefined;
    copy.stopped = inner.stopped && term(inner.stopped);
    return copy;
  }

  function term(original: Term): Term {
    if (!terms.variesIn(original, loop)) return original;
    if (original.kind !== "pure" && original.kind !== "record") scope(terms.scopeOf(original));
    const result = renamed.get(original) ?? rebuild(original);
    renamed.set(original, result);
    return result;
  }

  function rebuild(original: Term): Term {
    if (original.kind === "pure") return terms.pure(original.op, original.args.map(term), detailsOf(original));
    if (original.kind === "record")
      return terms.record(
        original.spreads.map(term),
        Object.entries(original.fields).map(([name, field]) => [name, term(field)]),
      );
    // All readings of the clock in one activation agree.
    if (original.kind === "opaque" && original.input?.source === "clock") return terms.input(original.input);
    const inner = subterms(original).map(term);
    const [before, own] = [terms.scope, scope(terms.scopeOf(original))];
    terms.scope = own;
    const result = copyUnique(original, inner, own);
    terms.scope = before;
    return result;
  }

  /** Copies a term that equals only itself. `inner` holds its renamed subterms, and `own` is its new scope. */
  function copyUnique(original: Term, inner: readonly Term[], own: Iteration | undefined): Term {
    if (original.kind === "read") return copyRead(run, original, inner);
    if (original.kind === "element" && own !== target) return terms.element(run.loops++, inner[0] ?? original.of);
    if (original.kind !== "opaque") return terms.opaque("some element", [...inner, ...inputs]);
    if (original.inputs === undefined) return terms.unknown(original.why);
    return terms.opaque(original.why, [...inner, ...inputs]);
  }

  function data(original: Data): Data {
    const location = original.location && {
      ...original.location,
      path: original.location.path.map(term),
      scope: isWithin(original.location.scope, loop) ? loop.parent : original.location.scope,
    };
    return run.data(term(original.term), original, location);
  }

  function local(reference: LocalReference): Value {
    const { object } = reference;
    if (!isWithin(object.scope, loop)) return reference;
    if (object.kind === "function" || object.kind === "iterator")
      return run.giveUp("a function or an iterator that outlives its iteration of a loop");
    const known = objects.get(object);
    if (known !== undefined) return known;
    const { creation } = object;
    const created = run.local(object.kind, object.site).object;
    const prototype = typeof object.prototype === "object" ? value(object.prototype) : object.prototype;
    const copy: LocalObject = { ...created, creation, prototype, scope: scope(object.scope), mustNotChange: true };
    const result: LocalReference = { kind: "local", object: copy };
    objects.set(object, result);
    object.mustNotChange = true;
    run.heap.flag(object.site, "describedTwice");
    copy.log.push(...object.log.map(entry));
    copy.stored.value = value(object.stored.value ?? reference);
    if (object.whole !== undefined) copy.whole = { ...object.whole, term: term(object.whole.term) };
    return result;
  }

  function entry(write: LoggedWrite): LoggedWrite {
    const conjuncts = write.conjuncts.map((inner) => conjunct(inner));
    switch (write.kind) {
      case "put":
        return { ...write, conjuncts, key: data(write.key), value: value(write.value) };
      case "append":
        return { ...write, conjuncts, value: value(write.value) };
      case "remove":
        return { ...write, conjuncts, key: data(write.key) };
      case "spread":
        return { ...write, conjuncts, source: data(write.source) };
      case "havoc":
        return { ...write, conjuncts, values: write.values.map(value), loop: scope(write.loop), by: term(write.by) };
      case "sort":
        return { ...write, conjuncts, by: write.by && term(write.by) };
    }
  }

  function value(original: Value): Value {
    return mapLeaves(terms, original, (leaf) => (leaf.kind === "data" ? data(leaf) : local(leaf)), term);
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
