/**
 * The tsserver plugin for TypeScript 5.9 and 6. It reads the server's program, so no file is parsed or checked twice.
 * If the plugin fails, it logs the error and the server responds as it would without Riven.
 */
import { ts } from "ts-morph";
import { catalog, type Code } from "../../diagnostics/catalog.ts";
import type { Query } from "./analyses.ts";
import { Responder, FIX } from "./responder.ts";
import { isOurs, numberOf } from "./convert.ts";

/** The TypeScript versions whose syntax trees and types the frontend can read. */
const SUPPORTED = /^(?:5\.9|6\.\d+)\./;

/** The services that already have the plugin. An extension and tsconfig.json may both load it for one project. */
const served = new WeakSet<ts.LanguageService>();

let isAnnounced = false;

/** Creates the plugin instance for one project. */
export function createPlugin(): ts.server.PluginModule {
  let isEnabled = true;
  let project: ts.server.Project | undefined;
  if (!isAnnounced) announceFixes();
  isAnnounced = true;
  return {
    create: (info) => {
      // The editor may have disabled the plugin before the project was opened.
      isEnabled = isEnabledBy(info.config);
      const log = (text: string): void => {
        info.project.projectService.logger.info(`[riven] ${text}`);
      };
      if (served.has(info.languageService)) return info.languageService;
      if (!SUPPORTED.test(ts.version)) {
        log(
          `TypeScript ${ts.version} is not supported; the plugin requires 5.9 or 6. \`riven lsp\` works with any version.`,
        );
        return info.languageService;
      }
      log(`Loaded for TypeScript ${ts.version}`);
      const service = decorate(info, log, () => isEnabled);
      served.add(service);
      ({ project } = info);
      return service;
    },
    // An editor that runs `riven lsp` disables the plugin through this hook.
    onConfigurationChanged: (config: unknown) => {
      const before = isEnabled;
      isEnabled = isEnabledBy(config);
      // Without a refresh, the old diagnostics remain until the next edit.
      if (isEnabled !== before) project?.refreshDiagnostics();
    },
  };
}

function isEnabledBy(config: unknown): boolean {
  return !(typeof config === "object" && config !== null && "enabled" in config && config.enabled === false);
}

function decorate(
  { languageService: service, project }: ts.server.PluginCreateInfo,
  log: (text: string) => void,
  isEnabled: () => boolean,
): ts.LanguageService {
  const responder = new Responder();
  /** Computes Riven's additions to a response. Logs a failure and returns no additions. */
  const add = <T>(fileName: string, activity: string, answer: (query: Query) => readonly T[]): readonly T[] => {
    const program = isEnabled() ? service.getProgram() : undefined;
    if (program === undefined) return [];
    try {
      return answer({ program, fileName, unsaved: openTexts(project, program) });
    } catch (error) {
      log(`${activity} failed: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
      return [];
    }
  };
  const changed: Partial<ts.LanguageService> = {
    getSemanticDiagnostics: (fileName) => {
      const theirs = service.getSemanticDiagnostics(fileName);
      const ours = add(fileName, "The analysis", (query) => responder.diagnostics(query));
      return [...theirs, ...ours];
    },
    // The server requests suggestions last, and only if typing has paused, so the slow check belongs here.
    getSuggestionDiagnostics: (fileName) => {
      const ours = add(fileName, "The check of the output", (query) => responder.outputDiagnostics(query));
      return [...service.getSuggestionDiagnostics(fileName), ...ours.filter(hasLocation)];
    },
    getCodeFixesAtPosition: (fileName, start, end, codes, ...rest) => {
      // The server throws on unknown codes.
      const theirs = codes.filter((code) => !isOurs(code));
      const fixes = theirs.length === 0 ? [] : service.getCodeFixesAtPosition(fileName, start, end, theirs, ...rest);
      if (!codes.some(isOurs)) return fixes;
      return [
        ...fixes,
        ...add(fileName, "The search for fixes", (query) => responder.fixesAt(query, start, end, codes)),
      ];
    },
    getCombinedCodeFix: (scope, fixId, ...rest) =>
      fixId === FIX
        ? { changes: add(scope.fileName, "Applying all fixes", (query) => responder.fixAll(query)) }
        : service.getCombinedCodeFix(scope, fixId, ...rest),
  };
  return new Proxy(service, {
    get: (target, name, receiver) => Reflect.get(name in changed ? changed : target, name, receiver) as unknown,
  });
}

/**
 * Registers Riven's codes as fixable. Editors query the fixable codes once, before any project is open, so only codes
 * registered with TypeScript itself count. This uses an internal API, because there is no public one.
 */
function announceFixes(): void {
  const registry: unknown = Reflect.get(ts, "codefix");
  const register: unknown =
    typeof registry === "object" && registry !== null ? Reflect.get(registry, "registerCodeFix") : undefined;
  if (typeof register !== "function") return;
  const errorCodes = Object.keys(catalog).map((code) => numberOf(code as Code));
  const nothing = (): undefined => undefined;
  Reflect.apply(register, registry, [
    { errorCodes, fixIds: [FIX], getCodeActions: nothing, getAllCodeActions: nothing },
  ]);
}

function openTexts({ projectService }: ts.server.Project, program: ts.Program): Query["unsaved"] {
  const names = [...projectService.openFiles.keys()].map(
    (path) => projectService.getScriptInfo(path)?.fileName ?? path,
  );
  return new Map(
    names.flatMap((name) => {
      const file = program.getSourceFile(name);
      return file === undefined ? [] : [[name, file.text]];
    }),
  );
}

function hasLocation(diagnostic: ts.Diagnostic): diagnostic is ts.DiagnosticWithLocation {
  return diagnostic.file !== undefined && diagnostic.start !== undefined && diagnostic.length !== undefined;
}
