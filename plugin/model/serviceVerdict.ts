/** How each service of a folder runs. */
import type { CopiedState, PlainService } from "../../decorators/plainService.ts";
import type { ModuleExport } from "./plainVerdict.ts";
import type { Role } from "./protocol.ts";
import type { Span } from "./span.ts";

interface DeclaredService {
  readonly name: string;
  /** That of the class. */
  readonly span: Span;
  readonly nameSpan: Span;
}

export interface ProvedService extends DeclaredService {
  readonly plain: PlainService<ModuleExport>;
  /** The absolute paths of the modules on which the proof depends. */
  readonly inputs: readonly string[];
  /** Those of the application on which it depends too. */
  readonly searched: readonly string[];
  /** The uses that its `isolated` covers. */
  readonly promised: readonly string[];
  readonly computedAhead: Role["computedAhead"];
  /** Why no cluster can run it. Only a build asks that. */
  readonly threadsOnly?: string;
}

export interface HostedService extends DeclaredService {
  readonly plain?: never;
  /** The declaration that makes it hosted. */
  readonly reason: string;
  readonly state?: CopiedState;
  /** The exported classes and constants that its copies may hold. */
  readonly sent?: readonly ModuleExport[] | undefined;
}

/** It does not say that it is hosted, and cannot run plain. */
export interface RefusedService extends DeclaredService {
  readonly plain?: never;
  readonly reason?: never;
  readonly state?: never;
  readonly sent?: never;
  readonly decorator: Span;
  /** The place of each refusal, and the method in which that lies. */
  readonly refusals: readonly { readonly span: Span; readonly method: string | undefined }[];
}

export type ServiceVerdict = ProvedService | HostedService | RefusedService;

export function provedAmong(services: readonly ServiceVerdict[] = []): readonly ProvedService[] {
  return services.filter((service) => service.plain !== undefined);
}
