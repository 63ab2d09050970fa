/**
 * The door for editors that run a TypeScript server (5.9 and 6): its program is read, so nothing is parsed or checked twice.
 * Whatever goes wrong here is logged, and the server answers as it would without Riven.
 */
import { ts } from "ts-morph";
import { catalog, type Code } from "../../diagnostics/catalog.ts";
import type { Asked } from "./analyses.ts";
import { Answers, FIX } from "./answers.ts";
import { isOurs, numberOf } from "./convert.ts";

/** The versions whose trees and types the frontend can read; their numbers are taken from the server's own TypeScript. */
const SUPPORTED = /^(?:5\.9|6\.\d+)\./;

/** Services that have the plugin already: an extension may bring it to a project whose tsconfig.json names it too. */
const served = new WeakSet<ts.LanguageService>();

let isAnnounced = false;

/** What one project has of the plugin: servers ask for another one for each. */
export function createPlugin(): ts.server.PluginModule {
  let isEnabled = true;
  let project: ts.server.Project | undefined;
  if (!isAnnounced) announceFixes();
  isAnnounced = true;
  return {
    create: (info) => {
      // An editor may have switched it off before the project was opened.
      isEnabled = isEnabledBy(info.config);
      const log = (text: string): void => {
        info.project.projectService.logger.info(`[riven] ${text}`);
      };
      if (served.has(info.languageService)) return info.languageService;
      if (!SUPPORTED.test(ts.version)) {
        log(
          `TypeScript ${ts.version} is not one that the plugin can read: 5.9 and 6 are. \`riven lsp\` works with any.`,
        );
        return info.languageService;
      }
      log(`reads the program of TypeScript ${ts.version}`);
      const service = decorate(info, log, () => isEnabled);
      served.add(service);
      ({ project } = info);
      return service;
    },
    // An editor with a language server of its own for Riven switches this off.
    onConfigurationChanged: (config: unknown) => {
      const before = isEnabled;
      isEnabled = isEnabledBy(config);
      // Otherwise what is on the screen stays there until the next edit.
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
  const answers = new Answers();
  /** What Riven has to add to an answer; nothing when it fails. */
  const add = <T>(fileName: string, what: string, answer: (asked: Asked) => readonly T[]): readonly T[] => {
    const program = isEnabled() ? service.getProgram() : undefined;
    if (program === undefined) return [];
    try {
      return answer({ program, fileName, unsaved: openTexts(project, program) });
    } catch (error) {
      log(`${what} failed: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
      return [];
    }
  };
  const changed: Partial<ts.LanguageService> = {
    getSemanticDiagnostics: (fileName) => {
      const theirs = service.getSemanticDiagnostics(fileName);
      const ours = add(fileName, "The analysis", (asked) => answers.diagnostics(asked));
      return [...theirs, ...ours];
    },
    // The server asks for suggestions last, and only when nobody has typed meanwhile: the place for what takes long.
    getSuggestionDiagnostics: (fileName) => {
      const ours = add(fileName, "The check of the output", (asked) => answers.outputDiagnostics(asked));
      return [...service.getSuggestionDiagnostics(fileName), ...ours.filter(hasLocation)];
    },
    getCodeFixesAtPosition: (fileName, start, end, wanted, ...rest) => {
      // The server fails on codes that it does not know.
      const theirs = wanted.filter((code) => !isOurs(code));
      const fixes = theirs.length === 0 ? [] : service.getCodeFixesAtPosition(fileName, start, end, theirs, ...rest);
      if (!wanted.some(isOurs)) return fixes;
      return [
        ...fixes,
        ...add(fileName, "The search for fixes", (asked) => answers.fixesAt(asked, start, end, wanted)),
      ];
    },
    getCombinedCodeFix: (scope, fixId, ...rest) =>
      fixId === FIX
        ? { changes: add(scope.fileName, "Mending", (asked) => answers.fixAll(asked)) }
        : service.getCombinedCodeFix(scope, fixId, ...rest),
  };
  return new Proxy(service, {
    get: (target, name, receiver) => Reflect.get(name in changed ? changed : target, name, receiver) as unknown,
  });
}

/**
 * Editors ask once, before a project is open, for which codes there are fixes at all; then only those count that are registered
 * with TypeScript itself. It has no public way to do that; without it editors may not ask for fixes.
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

function openTexts({ projectService }: ts.server.Project, program: ts.Program): Asked["unsaved"] {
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
