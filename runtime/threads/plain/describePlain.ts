/**
 * Derives from the proof what the application and the threads of a plain service must agree on: the numbers of its
 * methods, and the formats of their arguments and replies.
 */
import { EventEmitter } from "node:events";
import type { AnyClass } from "../../../decorators/binding.ts";
import { SERVICE_CLIENT } from "../../../decorators/conventions.ts";
import type { PlainMethod, PlainService } from "../../../decorators/plainService.ts";
import type { HandlerSchema, ProtocolSchema, RoleSchema } from "../../../decorators/schema.ts";
import { handlesOf } from "../../../decorators/schemaTests.ts";
import type { ModuleConstant } from "../../state/constants/moduleConstant.ts";
import { errorClassesOf } from "../../system/errors.ts";
import { Packing } from "../../system/packing.ts";
import type { ReplyFormat } from "../../system/replies.ts";
import { senderRulesOf, type SenderRules } from "../../system/senderRules.ts";
import type { NodeClass } from "../../system/system.ts";
import { MessageCodec } from "../../wire/codec/messageCodec.ts";
import { classTestsOf } from "../../wire/codec/payloadRules.ts";
import { digest } from "../../wire/routing/tableVersion.ts";
import { declaredDeadline, nameOfService } from "../serviceMethods.ts";
import { KeyInputs } from "./keyInputs.ts";

export interface DescribedMethod extends PlainMethod {
  readonly name: string;
  readonly index: number;
  /** Those of the parameters, which are the properties of the payload. */
  readonly names: readonly string[];
  /** In milliseconds. */
  readonly deadline: number;
  readonly spansKeys: boolean;
  readonly codec: MessageCodec;
  readonly reply: ReplyFormat;
}

/** A method of a handle or of the emitter, with the codec for its list of arguments. */
export interface KnownPath {
  readonly path: readonly string[];
  readonly index: number;
  readonly codec: MessageCodec;
}

export interface PlainDescription {
  readonly service: PlainService;
  readonly role: NodeClass;
  readonly name: string;
  /** A digest of the methods. */
  readonly version: string;
  readonly schema: ProtocolSchema;
  readonly roleSchema: RoleSchema;
  readonly constants: readonly ModuleConstant[];
  readonly packing: Packing;
  readonly rules: SenderRules;
  readonly methods: readonly DescribedMethod[];
  readonly keyInputs: KeyInputs;
  /** The fields whose order of insertion a method can see. */
  readonly orderedFields: readonly string[];
  /** True if the application must merge the events of a sweep. */
  readonly ordersEvents: boolean;
  /** True if the service uses an object of the application. Only then does a call pay for its async context. */
  readonly callsBack: boolean;
  readonly paths: readonly KnownPath[];
  /** The codec for all other uses of the application's objects. */
  readonly uses: MessageCodec;
  /** The format of the replies of handles and ports. */
  readonly answer: ReplyFormat;
}

export function describePlain(service: PlainService): PlainDescription {
  const role = service.role as NodeClass;
  const name = nameOfService(role);
  const roleSchema = roleSchemaOf(service);
  const schema = schemaOf(name, roleSchema, service);
  const tests = classTestsOf(schema);
  const [packing, rules] = [
    new Packing(service.classes, schema, { namesArrays: service.namesArrays, readsClasses: service.readsClasses }),
    senderRulesOf(tests),
  ];
  const common = { packing, errors: errorClassesOf([], []), hides: tests.hides };
  const formatOf = (message: string, isOfPort: boolean): ReplyFormat => {
    const own = isOfPort ? rules.answer : rules.server;
    const threadRules = { ...own, attaches: true };
    return { ...common, message, isOfPort, rules: own, threadRules, codec: new MessageCodec([]) };
  };
  const methods = Object.entries(service.methods).map(([method, described], index): DescribedMethod => ({
    ...described,
    name: method,
    index,
    names: described.parameters.map((parameter) => parameter.name),
    deadline: declaredDeadline(role, method) ?? Infinity,
    spansKeys: described.route.kind !== "key" && described.route.kind !== "any",
    codec: new MessageCodec([]),
    reply: formatOf(method, false),
  }));
  const handles = handlesOf(roleSchema);
  const called = new Set(["emit", ...handles.flatMap(({ handle }) => Object.keys(handle))]);
  const callsBack =
    role.prototype instanceof EventEmitter || [...handles, ...service.sinks, ...service.ports].length > 0;
  return {
    service,
    role,
    name,
    version: digest([service.methods, service.parameters]),
    schema,
    roleSchema,
    constants: service.constants.map((constant) => ({ ...constant, isFinalAfterLoad: true })),
    packing,
    rules,
    methods,
    keyInputs: new KeyInputs(service, packing),
    orderedFields: methods.flatMap((method) => orderedBy(method, service)),
    ordersEvents: callsBack && methods.some(({ route }) => route.kind === "each" && route.isOrdered === true),
    callsBack,
    paths: [...called].map((last, index) => ({ path: last === "" ? [] : [last], index, codec: new MessageCodec([]) })),
    uses: new MessageCodec([]),
    answer: formatOf("a call", true),
  };
}

function orderedBy({ route }: PlainMethod, { keyed }: PlainService): readonly string[] {
  if (route.kind === "each") return route.isOrdered === true && route.split === undefined ? keyed : [];
  if (route.kind !== "gather") return route.kind === "concatenate" ? [route.field] : [];
  const isNamed = (field: string): boolean => route.only !== undefined && Object.hasOwn(route.only, field);
  return Object.keys(route.fields).filter((field) => route.fields[field] !== "size" && !isNamed(field));
}

function roleSchemaOf({ methods, parameters }: PlainService): RoleSchema {
  const handlerOf = (method: PlainMethod): HandlerSchema => ({
    payload: { kind: "object", properties: method.parameters },
    senders: [SERVICE_CLIENT],
  });
  const handlers = Object.fromEntries(Object.entries(methods).map(([name, method]) => [name, handlerOf(method)]));
  return { external: false, parameters, durable: {}, handlers };
}

function schemaOf(name: string, role: RoleSchema, { definitions, records }: PlainService): ProtocolSchema {
  const { imported = [], ...classes } = records ?? {};
  const importedClasses = (): readonly AnyClass[] => imported as readonly AnyClass[];
  return { roles: { [name]: role }, definitions, ...classes, importedClasses };
}
