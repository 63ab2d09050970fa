/**
 * The tsserver plugin. It runs on the thread that also serves completions, so it loads no compiler and never waits: it
 * passes edits to the analysis process, and answers from the last results. If the plugin itself fails, it logs the
 * error and the server responds as it would without Riven.
 */
import type { ts } from "ts-morph";
import { typeScriptPath } from "../../diagnostics/typeScriptPath.ts";
import { catalog, type Code } from "../../diagnostics/catalog.ts";
import { AnalysisClient } from "./analysisClient.ts";
import { diagnosticsFor, FIX, fixAllFor, fixesFor, isOurs, numberOf, type EditorQuery } from "./responses.ts";

/** The state that all projects of a server share. */
interface Shared {
  readonly client: AnalysisClient;
  /** The projects that have the plugin, and whether it is enabled in each. */
  readonly projects: Map<ts.server.Project, boolean>;
}

/** An internal method, with which the server first checks the visible part of a long file. */
interface RegionChecks {
  getRegionSemanticDiagnostics(
    fileName: string,
    ranges: readonly ts.TextRange[],
  ): { readonly diagnostics: readonly ts.Diagnostic[]; readonly spans: readonly ts.TextSpan[] } | undefined;
}

let shared: Shared | undefined;

/** Creates the plugin instance for one project. The server calls this again whenever it reloads the project. */
export function createPlugin({ typescript }: { readonly typescript: object }): ts.server.PluginModule {
  let project: ts.server.Project | undefined;
  return {
    create: (info) => {
      ({ project } = info);
      shared ??= start(info, typescript);
      const isDecorated = shared.projects.has(project);
      // The editor may have disabled the plugin before the project was opened.
      setEnabled(shared, project, isEnabledBy(info.config));
      return isDecorated ? info.languageService : decorate(info, shared);
    },
    // An editor that runs `riven lsp` disables the plugin through this hook.
    onConfigurationChanged: (config: unknown) => {
      if (shared === undefined || project === undefined || shared.projects.get(project) === isEnabledBy(config)) return;
      setEnabled(shared, project, isEnabledBy(config));
      // Without a refresh, the old diagnostics remain until the next edit.
      project.refreshDiagnostics();
    },
  };
}

function start({ project: { projectService }, session }: ts.server.PluginCreateInfo, typescript: object): Shared {
  const projects: Shared["projects"] = new Map();
  const client = new AnalysisClient(projectService, logTo(projectService), () => {
    // Any project refreshes all open files.
    const [project] = projects.keys();
    project?.refreshDiagnostics();
  });
  announceFixes(typescript);
  // A client that is not interactive sends this after a request for diagnostics, and then repeats that request.
  session?.addProtocolHandler("rivenSettled", ({ seq, command }) => {
    client.whenSettled(() => {
      const response: ts.server.protocol.Response = {
        seq: 0,
        type: "response",
        request_seq: seq,
        command,
        success: true,
      };
      session.send(response);
    });
    return { responseRequired: false };
  });
  return { client, projects };
}

/** @param isEnabled Undefined if the project was closed. */
function setEnabled({ client, projects }: Shared, project: ts.server.Project, isEnabled: boolean | undefined): void {
  if (isEnabled === undefined) projects.delete(project);
  else projects.set(project, isEnabled);
  if (![...projects.values()].includes(true)) client.stop();
}

function isEnabledBy(config: unknown): boolean {
  if (typeof config !== "object" || config === null) return true;
  return !("enabled" in config) || config.enabled !== false;
}

function decorate(
  { languageService: service, project }: ts.server.PluginCreateInfo,
  state: Shared,
): ts.LanguageService {
  const { client, projects } = state;
  /**
   * Passes the latest edits on, and computes Riven's additions to a response. Logs a failure and returns no additions.
   */
  const add = <T>(fileName: string, answer: (query: EditorQuery) => readonly T[]): readonly T[] => {
    const program = projects.get(project) === true ? service.getProgram() : undefined;
    if (program === undefined) return [];
    try {
      const file = typeScriptPath(fileName);
      client.update(project, program, file);
      return answer({ program, file, results: client.results, files: client.files, failure: client.failureIn(file) });
    } catch (error) {
      const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
      logTo(project.projectService)(`The plugin failed: ${reason}`);
      return [];
    }
  };
  const changed: Partial<ts.LanguageService> & RegionChecks = {
    getSemanticDiagnostics: (fileName) => {
      // Ours come first, so that the analysis of an edit runs while TypeScript checks it.
      const ours = add(fileName, diagnosticsFor);
      return [...service.getSemanticDiagnostics(fileName), ...ours];
    },
    // The response replaces all diagnostics in its spans, so ours would vanish until the whole file is checked.
    getRegionSemanticDiagnostics: (fileName, ranges) => {
      const ours = add(fileName, diagnosticsFor);
      const theirs = (service as ts.LanguageService & RegionChecks).getRegionSemanticDiagnostics(fileName, ranges);
      if (theirs === undefined) return undefined;
      const isReplaced = ({ start: from = 0, length = 0 }: ts.Diagnostic): boolean =>
        theirs.spans.some((span) => span.start <= from + length && from <= span.start + span.length);
      return { ...theirs, diagnostics: [...theirs.diagnostics, ...ours.filter(isReplaced)] };
    },
    getCompletionsAtPosition: (fileName, ...rest) => {
      const completions = service.getCompletionsAtPosition(fileName, ...rest);
      // Editors ask for diagnostics only after a delay, during which obsolete work would continue.
      add(fileName, () => []);
      return completions;
    },
    getCodeFixesAtPosition: (fileName, from, to, codes, ...rest) => {
      // The server throws on unknown codes.
      const theirs = codes.filter((code) => !isOurs(code));
      const fixes = theirs.length === 0 ? [] : service.getCodeFixesAtPosition(fileName, from, to, theirs, ...rest);
      return [...fixes, ...add(fileName, (query) => fixesFor(query, from, to, codes))];
    },
    getCombinedCodeFix: (scope, fixId, ...rest) =>
      fixId === FIX ? { changes: add(scope.fileName, fixAllFor) } : service.getCombinedCodeFix(scope, fixId, ...rest),
    dispose: () => {
      setEnabled(state, project, undefined);
      service.dispose();
    },
  };
  return new Proxy(service, {
    get: (target, name, receiver) => Reflect.get(name in changed ? changed : target, name, receiver) as unknown,
  });
}

function logTo({ logger }: ts.server.ProjectService): (text: string) => void {
  return (text) => {
    logger.info(`[riven] ${text}`);
  };
}

/**
 * Registers Riven's codes as fixable. Editors query the fixable codes once, before any project is open, so only codes
 * registered with TypeScript itself count. This uses an internal API, because there is no public one.
 */
function announceFixes(typescript: object): void {
  const registry: unknown = Reflect.get(typescript, "codefix");
  const register: unknown =
    typeof registry === "object" && registry !== null ? Reflect.get(registry, "registerCodeFix") : undefined;
  if (typeof register !== "function") return;
  const errorCodes = Object.keys(catalog).map((code) => numberOf(code as Code));
  const nothing = (): undefined => undefined;
  Reflect.apply(register, registry, [
    { errorCodes, fixIds: [FIX], getCodeActions: nothing, getAllCodeActions: nothing },
  ]);
}
