/**
 * Executes a call of a `@Stage()` method.
 *
 *     @On() commit(m: { entry: Entry }) { this.apply(m.entry); }
 *     @Stage() private apply(entry: Entry) { this.store.set(entry.key, entry.value); }
 *
 * If the plan moves `apply` to another component, `commit` has one effect, which sends the arguments, and `apply` is
 * analysed as a handler of its own. The rule for stages then checks that the two share no state. Otherwise the call is
 * inlined, as `try { apply(copy) } catch {}`.
 */
import { isSameSpan } from "../../model/span.ts";
import { isPrimitive, type Closure, type Value } from "../domain/values.ts";
import type { Activation } from "../memory/activation.ts";
import { allArguments, argumentAt, type Given, type ResultUse } from "../operations/arguments.ts";
import { unanalysed } from "../operations/operators.ts";
import { load } from "../operations/properties.ts";
import { encoded, recordOf } from "../operations/rivenCalls.ts";
import { attempt } from "./attempt.ts";
import { enter, type Inline } from "./enter.ts";

/** Returns undefined if the function is no stage, or is the one that the activation begins with. */
export function callStage(
  run: Activation,
  inline: Inline,
  closure: Closure,
  receiver: Value,
  args: Given,
  usage: ResultUse,
): Value | undefined {
  const { name, span } = closure.code();
  const stage = run.instance.stages?.get(name);
  if (stage === undefined || !isSameSpan(stage.span, span)) return undefined;
  if (run.entersStage) {
    run.entersStage = false;
    return undefined;
  }
  if (run.phase !== "handler") return run.fail("a stage throws if it is called outside an activation");
  const isNode = receiver.kind === "data" && receiver.objects.every((object) => object === run.instance.root);
  if (!isNode) return unanalysed(run, "a stage that is called on another object", [receiver, ...allArguments(args)]);

  const payload = encoded(run, recordOf(run, stage.parameters, args));
  if (stage.component !== undefined && stage.component !== run.component) {
    const destination = { kind: "stage" } as const;
    run.perform({ kind: "send", destination, roles: [stage.role], message: name, ordinal: 0, payload });
    return run.undefined;
  }
  // The runtime validates the arguments, so their copies have the declared types.
  const copy = run.data(payload, stage.payload(run));
  const copies = stage.parameters.map((parameter, i) => {
    const given = argumentAt(run, args, i);
    return isPrimitive(given) ? given : load(run, copy, run.constant(parameter));
  });
  attempt(
    run,
    () => {
      run.mayThrowAnyway("a stage does not run if its arguments lack their declared types");
      enter(run, inline, closure, receiver, copies, usage);
    },
    () => undefined,
  );
  return run.undefined;
}
