/** Finds the handlers of a class, and what triggers each. */
import type { MethodDeclaration, ParameterDeclaration } from "ts-morph";
import type { HandlerTrigger, Parameter } from "../../model/protocol.ts";
import { instanceMethods, lineageOf } from "../syntax/lineage.ts";
import { isAsk } from "../syntax/riven/asks.ts";
import { optionOf, rivenDecorators, type RivenDecorator } from "../syntax/riven/decoratorOf.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { typeText } from "../types/typeText.ts";

export interface HandlerMethod {
  readonly method: MethodDeclaration;
  readonly trigger: HandlerTrigger;
}

/** Lists the handlers of a class, including inherited ones. */
export function handlerMethods(
  declaration: Pick<DecoratedClass, "node" | "external">,
  root: string,
): readonly HandlerMethod[] {
  const { classes } = lineageOf(declaration.node);
  return [...instanceMethods(declaration.node)].flatMap(([name, method]) => {
    if (declaration.external) {
      const trigger = externalTrigger(method, isAsk(declaration.node, name));
      return trigger === undefined ? [] : [{ method, trigger }];
    }
    // An override of a handler is a handler, even without a decorator.
    const declared = classes.flatMap((node) => node.getInstanceMethod(name) ?? []);
    const trigger = declared
      .map((declaration) => triggerOf(declaration, method, root))
      .find((found) => found !== undefined);
    return trigger === undefined ? [] : [{ method, trigger }];
  });
}

function externalTrigger(method: MethodDeclaration, replies: boolean): HandlerTrigger | undefined {
  return method.isAbstract() ? { kind: "message", fifo: false, ...(replies && { replies }) } : undefined;
}

/** @param body The method that runs: this one, or the one that overrides it. */
function triggerOf(method: MethodDeclaration, body: MethodDeclaration, root: string): HandlerTrigger | undefined {
  const decorators = rivenDecorators(method);
  const marker = (name: string): RivenDecorator | undefined => decorators.find((decorator) => decorator.name === name);
  if (marker("OnStart") !== undefined) return { kind: "start" };
  if (marker("OnRecover") !== undefined) return { kind: "recover" };
  const after = marker("After");
  if (after !== undefined) {
    const [timer] = after.arguments;
    const [key] = body.getParameters();
    return {
      kind: "after",
      timer: typeof timer === "string" ? timer : "",
      key: key === undefined ? undefined : parameter(key, root),
    };
  }
  const every = marker("Every");
  if (every !== undefined) {
    const [milliseconds] = every.arguments;
    return { kind: "every", milliseconds: typeof milliseconds === "number" ? milliseconds : 0 };
  }
  const message = marker("Ask") ?? marker("On");
  const external = message && optionOf(message, "external");
  return (
    message && {
      kind: "message",
      fifo: marker("Fifo") !== undefined,
      ...(message.name === "Ask" && { replies: true }),
      ...(typeof external === "boolean" && { external }),
    }
  );
}

export function parameter(node: ParameterDeclaration, root: string): Parameter {
  return {
    name: node.getName(),
    type: node.getTypeNode()?.getText() ?? typeText(node.getType(), node),
    span: spanOf(node, root),
  };
}
