/**
 * Decides whether an argument of a service is a handle, which stays with the application and is called by message.
 *
 *     join(room: string, socket: Pick<WebSocket, "send">)   // { send: "void" }
 *     watch(room: string, notify: (text: string) => void)   // { "": "void" }
 *     join(room: string, socket: WebSocket)                 // none, because no message can read `readyState`
 *
 * The declared parameters of a method do not matter: `send` also admits a callback. The arguments of each call must be data.
 */
import { ts } from "ts-morph";
import { isParameterName } from "../../../decorators/markers.ts";
import type { HandleSchema } from "../../../decorators/schema.ts";
import { globalType } from "../syntax/declarationOf.ts";
import { isSinkType } from "../syntax/plainData.ts";
import { isPrivateName } from "../syntax/privateNames.ts";
import { holdsCode, membersOf } from "./typeKinds.ts";

/** Returns the methods of a handle, or undefined for any other type. The type of an optional handle includes `undefined`. */
export function handleOf(declared: ts.Type, checker: ts.TypeChecker): HandleSchema | undefined {
  const [type, other] = membersOf(checker.getBaseConstraintOfType(declared) ?? declared)
    .filter(({ flags }) => (flags & ts.TypeFlags.Undefined) === 0)
    // `Sink<T>` admits a bare `T`, so it declares nothing.
    .map((member) =>
      isSinkType(member) && member.isIntersection() && member.types.length === 2 ? member.types[0] : member,
    );
  if (type === undefined || other !== undefined || (type.flags & ts.TypeFlags.StructuredType) === 0) return undefined;
  if (type.getConstructSignatures().length + checker.getIndexInfosOfType(type).length > 0) return undefined;
  // The service can name only the public members of a class.
  const members = type.getProperties().filter((member) => !isPrivateName(member) && !isHidden(member));
  if (type.getCallSignatures().length > 0) {
    const result = members.length === 0 ? resultOf(type, checker) : undefined;
    return result && { "": result };
  }
  const methods: { [method: string]: HandleSchema[string] } = {};
  for (const member of members) {
    const result = isRequiredMethod(member) ? resultOf(checker.getTypeOfSymbol(member), checker) : undefined;
    if (result === undefined) return undefined;
    methods[member.name] = result;
  }
  return members.length > 0 ? methods : undefined;
}

function isHidden({ valueDeclaration: node }: ts.Symbol): boolean {
  return (
    node !== undefined && (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0
  );
}

/** A thread cannot know whether an optional method exists, and `await` would call a `then`. */
function isRequiredMethod({ name, flags }: ts.Symbol): boolean {
  return isParameterName(name) && name !== "then" && (flags & ts.SymbolFlags.Optional) === 0;
}

/** One promise among the results of the overloads, as in `void | Promise<void>`, makes each call a request. */
function resultOf(method: ts.Type, checker: ts.TypeChecker): HandleSchema[string] | undefined {
  const signatures = method.getCallSignatures();
  const results = signatures
    .flatMap((signature) => membersOf(signature.getReturnType()))
    .filter(({ flags }) => (flags & ts.TypeFlags.VoidLike) === 0);
  const isPromise = (result: ts.Type): boolean => result.getSymbol() === globalType("Promise", checker);
  const isData = (result: ts.Type): boolean => !holdsCode(checker, checker.getAwaitedType(result) ?? result, false);
  const isAwaited = results.length === 0 || results.some(isPromise);
  if (signatures.length === 0 || !isAwaited || !results.every(isData)) return undefined;
  return results.length > 0 ? "promise" : "void";
}
