/** Emits `manifest.json`, against which runtime/system/requireCurrent.ts compares the disk. */
import { existsSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import {
  digestOfText,
  folderWith,
  MANIFEST_FILE,
  type BuildManifest,
  type Manifest,
} from "../../decorators/manifest.ts";
import type { BuiltSources, ProtocolSchema } from "../../decorators/schema.ts";
import { VERSION } from "../../decorators/version.ts";
import { nearestConfig } from "../frontend/config/nearestConfig.ts";
import { modulesReached } from "../frontend/project/modulesReached.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { isProjectImport } from "../frontend/syntax/source/isProjectImport.ts";
import { relativePath } from "../frontend/syntax/source/relativePath.ts";
import { withBaseConfigs } from "../link/configurations.ts";
import type { Protocol } from "../model/protocol.ts";
import type { ProvedService } from "../model/serviceVerdict.ts";
import { digestCompiled } from "./digestCompiled.ts";
import type { EmittedFile } from "./text/emittedFile.ts";

export interface BuildInputs {
  readonly manifest: Manifest;
  /** The reference to the manifest that `schema.ts` holds. */
  readonly sources: BuiltSources;
  /** The names of the plain services. */
  readonly plain: readonly string[];
}

/**
 * Returns undefined for a project in memory, which has no files to compare.
 *
 * @param folder The output folder, whose files cannot contain their own digests.
 */
export function identifyInputs(
  open: OpenProject,
  { roles }: Protocol,
  folder: string,
  parts: BuildManifest["parts"],
  plain: readonly ProvedService[] = [],
): BuildInputs | undefined {
  if (!existsSync(open.folder)) return undefined;
  const pathOf = (file: string): string => relativePath(posix.join(open.root, folder), file);
  const declaring = [...roles, ...plain.map(({ span }) => span)].map(({ file }) => posix.join(open.root, file));
  const sources = [...declaring, ...plain.flatMap(({ inputs }) => inputs)].flatMap((path) => open.fileAt(path) ?? []);
  const follows = (specifier: string, file: string): boolean =>
    isProjectImport(specifier, file) && !relativePath(open.root, file).startsWith(`${folder}/`);
  const modules = [...modulesReached({ ...open, sources }, follows).keys()];
  const configs = [
    ...withBaseConfigs(nearestConfig(open.folder)),
    ...plain.flatMap(({ searched }) => searched).filter(existsSync),
  ];
  const manifest = {
    riven: VERSION,
    inputs: Object.fromEntries(modules.map(({ fileName, text }) => [pathOf(fileName), digestOfText(text)])),
    configuration: Object.fromEntries(configs.map((file) => [pathOf(file), digestOfText(readFileSync(file, "utf8"))])),
  };
  const module = relativePath(open.root, modules[0]?.fileName ?? open.folder);
  const hasService = plain.length > 0 || roles.some(({ isService }) => isService);
  // Another package of a workspace has its own settings, and its compiled files lie elsewhere.
  const own = folderWith("package.json", open.folder);
  const isOnePackage = modules.every(({ fileName }) => folderWith("package.json", fileName) === own);
  const compiled = hasService && isOnePackage ? { compiled: digestCompiled(open, modules) } : {};
  return {
    manifest,
    sources: { riven: VERSION, module, folder, digest: digestOfText(JSON.stringify(manifest)), parts, ...compiled },
    plain: plain.map(({ name }) => name),
  };
}

export function emitManifest(
  { manifest, sources, plain }: BuildInputs,
  files: readonly EmittedFile[],
  isOpen: boolean,
): EmittedFile {
  const outputs = files.map(({ path }) => posix.basename(path)).sort();
  const whole: BuildManifest = {
    digest: sources.digest,
    ...manifest,
    parts: sources.parts,
    ...(isOpen && { runsUnlistedCode: true }),
    ...(plain.length > 0 && { plain }),
    outputs,
  };
  return { path: `${sources.folder}/${MANIFEST_FILE}`, text: `${JSON.stringify(whole, undefined, 2)}\n` };
}

/** Opaque code may call back into the application, and an argument may be an instance of one of its subclasses. */
export function runsUnlistedCode({ roles }: Protocol, schema: ProtocolSchema): boolean {
  const seen = new Set<unknown>();
  const hasClass = (part: unknown): boolean => {
    if (typeof part !== "object" || part === null || seen.has(part)) return false;
    seen.add(part);
    const { kind, name = "", isOfPackage } = part as { kind?: string; name?: string; isOfPackage?: true };
    if (kind === "opaque") return isOfPackage !== true;
    if (kind === "reference") return hasClass(schema.definitions[name]);
    return "class" in part || Object.values(part).some(hasClass);
  };
  return roles.some(({ name, external, isService, opaque, omitted, handlers }) => {
    if (external) return false;
    const { parameters, rest } = schema.roles[name] ?? {};
    const isOpaque = opaque.length > 0 || handlers.some(({ body }) => body?.opaque.length !== 0);
    // The arguments of a service are copied to its threads.
    const takesCode = !isService && (omitted !== undefined || hasClass([parameters, rest]));
    return isOpaque || takesCode;
  });
}
