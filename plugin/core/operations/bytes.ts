/**
 * Executes the methods of hashes and the views of typed arrays, and decides which of them share memory.
 *
 * Exact, because the hash is a local object and its result is a function of the message:
 *
 *     import { createHash } from "node:crypto";
 *     @On() sign(m: { text: string }) { this.last = createHash("sha256").update(m.text).digest("hex"); }
 *
 * Inexact, because `head` is a second name for the bytes of `buffer`:
 *
 *     private buffer = new Uint8Array(8);
 *     @On() put(m: { byte: number }) { const head = this.buffer.subarray(0, 4); head[0] = m.byte; }
 */
import { TYPED_ARRAYS } from "../../../decorators/constants.ts";
import type { Term } from "../../model/term.ts";
import type { HeapObject } from "../domain/heap.ts";
import { BIGINT, primitive, STRING } from "../domain/types.ts";
import type { Value } from "../domain/values.ts";
import { typedResult } from "../library/pureRows.ts";
import type { DigestRow } from "../library/row.ts";
import type { Activation } from "../memory/activation.ts";
import { dispatch, required, type Case } from "../memory/dispatch.ts";
import { contentsOf, observe } from "../memory/observe.ts";
import { share, summarise } from "../memory/publish.ts";
import { allArguments, type Given } from "./arguments.ts";
import { allocate } from "./objects.ts";
import { objectsOf, operand, unanalysed } from "./operators.ts";
import { acceptsElement, kindOf, moveElements } from "./properties.ts";
import { callPure, resultOf } from "./pureCalls.ts";

/** A hash is an object like any other, so one that outlives its activation is state. */
export function callDigest(
  run: Activation,
  name: string,
  { step, call }: DigestRow,
  receiver: Value,
  args: Given,
): Value {
  const absorb = (hash: Value, term: Term): Value =>
    dispatch(
      run,
      required(run, hash),
      (instance) => {
        if (kindOf(instance) !== "instance")
          return unanalysed(run, `\`${name}\` on an object of another kind`, [instance]);
        const key = run.constant("content");
        if (instance.kind === "data") moveElements(run, instance, [term]);
        else if (step === "finish") run.mutate(instance.object, { kind: "remove", key });
        else run.mutate(instance.object, { kind: "put", key, value: run.data(term, primitive(STRING)) });
        return instance;
      },
      true,
    );
  return callPure(run, name, call, receiver, args, (_, results, term) => {
    const [made] = results;
    if (step === "start" && typeof made === "object")
      return absorb(allocate(run, "instance", "hash", made.instance), term);
    const hash = absorb(receiver, term);
    return step === "update" ? hash : resultOf(run, results, term);
  });
}

/** A view is the same abstract object as its source, under a second name. If either is written, both are untracked. */
export function view(run: Activation, bytes: Case, args: Given): Value {
  const bounds = allArguments(args).map((bound) => operand(run, bound));
  if ("spread" in args || bounds.some(({ bits }) => bits & BIGINT))
    run.mayThrow("this method throws for some arguments");
  const type = summarise(run, bytes);
  share(run, type);
  noteView(run, type.objects);
  return run.data(run.terms.pure("subarray", [observe(run, bytes), ...bounds.map(({ term }) => term)]), type);
}

/** Notes that a second array may share the memory of these. */
export function noteView(run: Activation, objects: readonly HeapObject[]): void {
  for (const object of objects) {
    if (run.phase === "handler") run.viewed.set(object, run.span);
    else run.heap.markViewed(object, run.span);
  }
}

/** Returns a new typed array of the class of `source`, whose content depends on that class and on `items`. */
export function likeTyped(run: Activation, source: Value, items: Value): Value {
  const term = run.terms.opaque("a typed array", [observe(run, source), observe(run, items)]);
  const arrays = objectsOf(run, source);
  const classes = arrays.map(({ prototype }) => TYPED_ARRAYS.find((name) => name === prototype) ?? "Uint8Array");
  // An array inside an `unknown`, or one that may be a `Buffer`, has the prototype `Uint8Array` in the heap.
  const isKnown = !classes.includes("Uint8Array");
  if (!isKnown || !acceptsElement({ bits: 0, objects: arrays }, contentsOf(run, items).bits))
    run.mayThrow("a typed array holds either numbers or bigints");
  if (isKnown) return resultOf(run, classes.map(typedResult), term);
  const { objects } = run.heap.anyData(String(run.site("bytes", "typed").id), run.phase);
  return run.data(term, { bits: 0, objects: objects.filter(({ kind }) => kind === "bytes") });
}
