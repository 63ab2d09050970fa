/** Fits the recorded tests of a folder to the types that its classes have now. */
import type { PlainParameter, PlainService } from "../../decorators/plainService.ts";
import type { Definitions, Json, NamedSchema, ProtocolSchema, RecordedWorkload } from "../../decorators/schema.ts";
import { createDiagnostic, type Diagnostic, isDisabled } from "../../plugin/diagnostics/index.ts";
import { type CompileResult, provedAmong } from "../../plugin/internal.ts";
import { type Handler, messageOf, type Protocol } from "../../plugin/model/index.ts";
import {
  decodeValue,
  encodeValue,
  findMisfit,
  type RecordedCall,
  type RecordedSignatures,
  type TestRecording,
} from "../../runtime/recording/index.ts";
import { abbreviate, LONGEST_SENTENCE } from "../verify/abbreviate.ts";
import type { ServiceRecording } from "../verify/threads/job.ts";
import { readRecordingFile, RECORDING_FILE } from "./recordingFile.ts";

/** The constructor of a role or a service, and the methods that its clients may call. */
export interface Signatures extends RecordedSignatures {
  readonly definitions: Definitions;
}

export type SignaturesByRole = ReadonlyMap<string, Signatures>;

export function signaturesIn({ protocol, schema, services }: CompileResult): SignaturesByRole {
  const plain = provedAmong(services).map(({ name, plain }) => [name, ofPlainService(plain)] as const);
  return new Map([...(schema === undefined ? [] : ofRoles(protocol, schema)), ...plain]);
}

function ofPlainService({ parameters, methods, definitions }: PlainService): Signatures {
  const entries = Object.entries(methods).map(([name, method]) => [name, method.parameters] as const);
  return { parameters, methods: Object.fromEntries(entries), definitions };
}

function ofRoles(protocol: Protocol, { roles, definitions }: ProtocolSchema): SignaturesByRole {
  const internal = Object.entries(roles).filter(([, { external }]) => !external);
  return new Map(
    internal.map(([role, { parameters, handlers }]) => {
      const methods = Object.entries(handlers)
        .filter(([, { senders }]) => senders.some((sender) => roles[sender]?.external === true))
        .map(([name, { payload }]): readonly [string, readonly NamedSchema[]] => {
          const listed = listedParameters(protocol, role, name);
          if (listed === undefined) return [name, payload === undefined ? [] : [{ name: "payload", schema: payload }]];
          const properties = payload?.kind === "object" ? payload.properties : [];
          return [name, listed.flatMap((parameter) => properties.filter((property) => property.name === parameter))];
        });
      return [role, { parameters, methods: Object.fromEntries(methods), definitions }];
    }),
  );
}

/** Returns undefined unless a handler takes the properties of its payload as separate arguments. */
function listedParameters({ roles }: Protocol, role: string, message: string): readonly string[] | undefined {
  const handlers: readonly Handler[] = roles.find(({ name }) => name === role)?.handlers ?? [];
  return handlers.find((handler) => messageOf(handler) === message)?.payload?.parameters;
}

/** Removes the calls that no client could make, and says why for each. */
export function fitTests(
  tests: readonly TestRecording[],
  signatures: SignaturesByRole,
): { readonly tests: readonly TestRecording[]; readonly misfits: readonly string[] } {
  const misfits: string[] = [];
  const fitted = tests.map(({ instances, calls }) => {
    const fits = ({ instance, method, args }: RecordedCall): boolean => {
      const role = instances[instance]?.role ?? "";
      const { methods = {}, definitions = {} } = signatures.get(role) ?? {};
      const parameters: readonly PlainParameter[] | undefined = Object.hasOwn(methods, method)
        ? methods[method]
        : undefined;
      const misfit = parameters === undefined ? "no client can call it" : findMisfit(args, parameters, definitions);
      if (misfit !== undefined) misfits.push(`\`${role}.${method}\`: ${misfit}.`);
      return misfit === undefined;
    };
    return { instances, calls: calls.filter(fits) };
  });
  return { tests: fitted.filter(({ calls }) => calls.length > 0), misfits };
}

const MISFITS_SHOWN = 3;

/** Warns if the recording is damaged, or has calls that no longer fit. */
export function diagnoseRecording(compiled: CompileResult): readonly Diagnostic[] {
  const span = compiled.services?.[0]?.nameSpan ?? compiled.plans[0]?.span;
  if (span === undefined || compiled.files.length === 0) return [];
  const { tests, damage } = readRecordingFile(compiled.folder);
  const signatures = signaturesIn(compiled);
  const { misfits } = fitTests(tests, signatures);
  const notes = damage === undefined ? [...new Set(misfits)].slice(0, MISFITS_SHOWN) : [damage];
  if (notes.length === 0) return [];
  const problem = damage === undefined ? "has calls that no longer fit the types" : "is damaged";
  const warning = createDiagnostic("RVN435", `\`${RECORDING_FILE}\` ${problem}`, span, {
    label: damage === undefined ? "this is tested without those calls" : "this is tested without the recorded calls",
    scenario: notes.map((note) => abbreviate(note, LONGEST_SENTENCE)),
    help: "record your tests again with `riven verify -- npm test`, or delete the file.",
  });
  return isDisabled(warning, compiled.comments) ? [] : [warning];
}

/** Returns the life of each recorded instance of a plain service. */
export function recordingsOfService(folder: string, name: string, service: PlainService): readonly ServiceRecording[] {
  const { tests } = fitTests(readRecordingFile(folder).tests, new Map([[name, ofPlainService(service)]]));
  return tests.flatMap(({ instances, calls }) =>
    instances
      .map(({ args, answers }, index) => ({ args, answers, calls: calls.filter(({ instance }) => instance === index) }))
      .filter((recording) => recording.calls.length > 0),
  );
}

/** In a simulation, a number names each handle. */
const SIMULATED_HANDLE = 1;

/** Converts each recorded test of the roles in `schema` to messages. */
export function recordedWorkloads(
  folder: string,
  protocol: Protocol,
  schema: ProtocolSchema,
): readonly RecordedWorkload[] {
  const signatures = ofRoles(protocol, schema);
  const payloadOf = (role: string, { method, args }: RecordedCall): Json => {
    const values = (signatures.get(role)?.methods[method] ?? []).map(({ name, handle }, index) => {
      const value = index < args.length ? decodeValue(args[index] ?? null) : undefined;
      return [name, handle === undefined ? value : SIMULATED_HANDLE] as const;
    });
    if (listedParameters(protocol, role, method) === undefined) return encodeValue(values[0]?.[1]);
    return encodeValue(Object.fromEntries(values.filter(([, value]) => value !== undefined)));
  };
  return fitTests(readRecordingFile(folder).tests, signatures).tests.map(({ instances, calls }) => ({
    nodes: instances.map(({ role, args }) => ({ role, args })),
    messages: calls.map((call) => {
      const { instance, method, sender, ids } = call;
      const role = instances[instance]?.role ?? "";
      const node = instances.slice(0, instance).filter((earlier) => earlier.role === role).length;
      return { role, node, handler: method, payload: payloadOf(role, call), sender, ids };
    }),
  }));
}
