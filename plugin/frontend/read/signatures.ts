/** The analysis relies on the types that the runtime validates, so both take their descriptions from here. */
import type { Declarations } from "../../core/declarations.ts";
import { omitsNull } from "../config/compilerOptions.ts";
import type { OpenProject } from "../project/project.ts";
import { isAsk } from "../syntax/riven/asks.ts";
import { analysedRoles, type DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { type TypeDescriber, createTypeDescriber } from "../types/describeType.ts";
import { memberType } from "../types/ownClasses.ts";
import { parameterNames } from "../types/parameterNames.ts";
import { describePayload, describeReply } from "../types/payloadType.ts";
import { classesOf } from "./classesOf.ts";
import { type PortDeclaration, portDeclarations, describePortMethod } from "./readPorts.ts";

export interface Signatures extends TypeDescriber, Pick<Declarations, "payloadOf" | "parameterNames" | "replyOf"> {
  readonly ports: ReadonlyMap<string, PortDeclaration>;
}

/** Describes the messages of a protocol's roles and ports. */
export function readSignatures(open: OpenProject): Signatures {
  const { program, checker } = open;
  const describer = createTypeDescriber(checker, classesOf(open));
  const { describe } = describer;
  const roles = analysedRoles(open);
  const ports = portDeclarations(open);

  /** Caches the answers, because the interpreter asks at every execution of a send. */
  function query<Part extends keyof PortMethod>(
    part: Part,
    ofRole: (role: DecoratedClass, message: string) => PortMethod[Part] | undefined,
  ) {
    const known = new Map<string, PortMethod[Part] | undefined>();
    return (name: string, message: string): PortMethod[Part] | undefined => {
      const key = `${name} ${message}`;
      if (!known.has(key)) {
        const role = roles.find((candidate) => candidate.name === name);
        const method = ports.get(name)?.methods.get(message);
        known.set(key, role ? ofRole(role, message) : method && describePortMethod(method, checker, describe)[part]);
      }
      return known.get(key);
    };
  }
  return {
    ...describer,
    ports,
    payloadOf: query("payload", ({ node }, message) => describePayload(node, message, checker, describe)),
    parameterNames: query("parameters", ({ node }, message) => parameterNames(node, message)),
    replyOf: query("reply", ({ node, external }, message) => {
      const type = isAsk(node, message) ? memberType(node.compilerNode, message, checker) : undefined;
      return type && describeReply(type, checker, describe, external || !omitsNull(program.getCompilerOptions()));
    }),
  };
}

type PortMethod = ReturnType<typeof describePortMethod>;
