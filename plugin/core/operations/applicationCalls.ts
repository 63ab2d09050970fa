/**
 * Executes what a service asks of the application: `this.emit`, and the call of a handle. Each is a send to the
 * application's role, which reads its arguments and changes nothing.
 *
 * Exact:
 *
 *     @Ask() say(room: string, text: string) { sink(this.members.get(room)).send(text); this.emit("said", room, text); }
 *
 * Opaque, because the application would receive a function:
 *
 *     @Ask() say(room: string, text: string) { sink(this.members.get(room)).send(text, () => this.members.delete(room)); }
 */
import { SERVICE_CLIENT } from "../../../decorators/conventions.ts";
import type { Term } from "../../model/term.ts";
import { applicationFunction } from "../domain/declaredTypes.ts";
import type { HeapObject } from "../domain/heap.ts";
import { pointerTo } from "../domain/types.ts";
import type { Callee, LocalObject, Value } from "../domain/values.ts";
import type { Activation } from "../memory/activation.ts";
import { contentsOf, unencodable } from "../memory/observe.ts";
import { allArguments, type Given } from "./arguments.ts";
import { arrayOf } from "./iteration.ts";
import { objectsOf, unanalysed } from "./operators.ts";
import { awaitReply, encoded } from "./rivenCalls.ts";

/** Returns the `emit` of the model of `EventEmitter`. The host supplies it, to the node alone and after its construction. */
export function emitOf(run: Activation, owner: Value): Value {
  const isNode = owner.kind === "data" && owner.objects.every((object) => object === run.instance.root);
  if (run.phase !== "handler") return refuseInConstructor(run, "`emit`", []);
  if (isNode)
    return run.data(
      run.terms.pure({ kind: "sendMethod", message: "emit" }, []),
      pointerTo(applicationFunction(run.heap, "emit", "event")),
    );
  return unanalysed(run, { what: "`emit` on another object than the service", fix: "call the service's" }, [owner]);
}

/** Each partition runs the constructor, and would repeat the call. */
function refuseInConstructor(run: Activation, what: string, operands: readonly Value[]): Value {
  const why = { what: `${what} in a constructor`, fix: "move it to a method" };
  run.instance.leaked ??= { why, span: run.span };
  return unanalysed(run, why, operands);
}

const RESULT_OF_EMIT = { what: "the result of `emit`, which depends on the application's listeners", fix: "drop it" };

/**
 * Describes the parts of an argument that no thread can receive. An argument may be a built-in error, with others as its
 * causes: those have no code, and the copy only reads them.
 */
function uncopyableIn(run: Activation, value: Value): readonly string[] {
  const { locals, objects } = contentsOf(run, value);
  const isBuiltInError = (object: LocalObject | HeapObject): boolean =>
    typeof object.prototype === "string" && object.prototype.endsWith("Error");
  const roots = objectsOf(run, value);
  const isError = roots.length > 0 && roots.every(isBuiltInError);
  return [...locals, ...objects].flatMap((part) => (isError && isBuiltInError(part) ? [] : (unencodable(part) ?? [])));
}

/** @param id The term of the function, which stands for the receiver. */
export function callApplication(
  run: Activation,
  { method, result }: Extract<Callee, { readonly kind: "application" }>,
  id: Term,
  args: Given,
): Value {
  const given = allArguments(args);
  if (run.phase !== "handler") return refuseInConstructor(run, "a call of a handle", given);
  const list = "spread" in args ? args.spread : arrayOf(run, args, "arguments");
  const part = given.flatMap((value) => uncopyableIn(run, value))[0];
  if (part !== undefined) {
    const subject = result === "event" ? "an event" : "a call of a handle";
    return unanalysed(run, { what: `${subject} that may carry ${part}`, fix: "pass only plain data" }, given);
  }
  run.perform({
    kind: "send",
    destination: { kind: "one", field: "#application", id },
    roles: [SERVICE_CLIENT],
    message: method === "" ? "call" : method,
    ordinal: 0,
    payload: encoded(run, list),
  });
  if (result === "event") return run.foreign({ why: RESULT_OF_EMIT, span: run.span, reported: false });
  // The runtime knows no type for the reply, so it checks only that it is data.
  return result === "void" ? run.undefined : awaitReply(run, run.heap.anyData("reply of a handle", "message", "plain"));
}
