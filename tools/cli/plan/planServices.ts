/** `riven plan` for a folder of services. Their options are in their decorators, so it writes no file. */
import { basename } from "node:path";
import { catalog, wrap } from "../../../plugin/diagnostics/index.ts";
import {
  type CompileOptions,
  type CompileResult,
  type OpenProject,
  compileForThreads,
  compileProject,
  provedAmong,
  withClusters,
  withoutServices,
} from "../../../plugin/internal.ts";
import { availableCores } from "../../../runtime/index.ts";
import { askForPredictors } from "../../performance/optimizer/askForPredictors.ts";
import { caveatsOf, profiledRoles } from "../../performance/optimizer/optimize.ts";
import { predictService, type ServicePrediction } from "../../performance/optimizer/predictService.ts";
import { profile, programOf } from "../../performance/optimizer/profile.ts";
import type { Context } from "../context.ts";
import type { Io } from "../io.ts";
import type { Outcome } from "../outcome.ts";
import { requireComponents } from "../plainServices.ts";
import { describeWorkload, renderService } from "./renderThreads.ts";

export interface ServicePlanOptions {
  /** The number of cores. @defaultValue Those of this machine. */
  readonly machines?: number;
  readonly clients: number;
  readonly cache: boolean;
  /** Makes the command fail if a service has less than this share of the best gain. */
  readonly leastShare: number | undefined;
  readonly signal: AbortSignal;
}

const METHOD = "The gain is priced from a profile, and needs many calls in flight; riven bench measures it.";

/** A profile needs the model of a role, so a service that runs on threads only is omitted. */
export function analyseForPlanning(
  open: OpenProject,
  options: CompileOptions,
  io: Io,
): { readonly project: OpenProject; readonly planned: CompileResult } {
  const checked = withClusters(open, compileForThreads(open, options), options);
  if (checked.services === undefined) return { project: open, planned: checked };
  const threadsOnly = provedAmong(checked.services).filter((service) => service.threadsOnly !== undefined);
  if (threadsOnly.length > 0) requireComponents(checked, io);
  const project = withoutServices(open, threadsOnly);
  return { project, planned: compileProject(project, options) };
}

export async function planServices(
  open: OpenProject,
  compiled: CompileResult,
  { machines: cores = availableCores(), clients, cache, leastShare = 0, signal }: ServicePlanOptions,
  { io, progress, colours }: Context,
): Promise<Outcome> {
  const { root, protocol, diagnostics } = compiled;
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  // Other options can repair only a refused partitioning.
  if (errors.some(({ code }) => catalog[code].group !== "partitioning"))
    return { diagnostics, root, text: "", result: null };

  progress("profiling the service ...");
  const program = { ...programOf(open, protocol, clients), signal };
  const measured = await profile({ ...program, open, protocol, version: io.version, usesCache: cache });
  const roles = profiledRoles(protocol, measured, { oneAddress: false, isUnordered: false });
  const services = roles.map((role) => predictService(role, compiled, measured, cores));
  const workload = measured.hasGeneratedClients ? null : basename(program.workload.systemModule ?? "");
  const caveats = [...caveatsOf(roles, measured, program.workload.generated?.spec.rare)];
  const lacksKey = (_: unknown, i: number): boolean =>
    typeof (services[i]?.better ?? services[i]?.existing)?.by !== "string";
  caveats.push(...roles.filter(lacksKey).flatMap(askForPredictors));
  const notes = [`${describeWorkload(workload)} ${METHOD}`, ...caveats].map((line) => colours.dim(wrap(line)));
  const text = [...services.map((service) => renderService(service, cores, colours)), notes.join("\n")].join("\n\n");
  const isBehind = ({ existing, better }: ServicePrediction): boolean =>
    existing === null || existing.gain < leastShare * (better?.gain ?? 0);
  return {
    ...(errors.length > 0 && { diagnostics, root }),
    text,
    result: { cores, workload, services, caveats, calibration: measured.calibration },
    failed: services.some(isBehind),
  };
}
