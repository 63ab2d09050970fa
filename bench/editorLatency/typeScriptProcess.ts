/** The child process of `plainTypeScript.ts`. It receives a file's text and replies with the number of diagnostics. */
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import ts from "typescript";

const [file = ""] = process.argv.slice(2);
const configFile = ts.findConfigFile(dirname(file), (path) => ts.sys.fileExists(path)) ?? "";
const { options } = ts.parseJsonConfigFileContent(
  ts.readConfigFile(configFile, (path) => ts.sys.readFile(path)).config,
  ts.sys,
  dirname(configFile),
);
let [text, version] = [readFileSync(file, "utf8"), 0];
const host: ts.LanguageServiceHost = {
  getCompilationSettings: () => options,
  getScriptFileNames: () => [file],
  getScriptVersion: (path) => (path === file ? String(version) : "0"),
  getScriptSnapshot: (path) => {
    const content = path === file ? text : ts.sys.readFile(path);
    return content === undefined ? undefined : ts.ScriptSnapshot.fromString(content);
  },
  getCurrentDirectory: () => dirname(configFile),
  getDefaultLibFileName: (all) => ts.getDefaultLibFilePath(all),
  fileExists: (path) => ts.sys.fileExists(path),
  readFile: (path) => ts.sys.readFile(path),
};
const service = ts.createLanguageService(host);

process.on("message", (next: string) => {
  [text, version] = [next, version + 1];
  const found = [...service.getSyntacticDiagnostics(file), ...service.getSemanticDiagnostics(file)];
  process.send?.(found.length);
});
process.send?.("ready");
