/**
 * Keeps retired words out of file names, code, comments and documentation.
 *
 *     node scripts/checkVocabulary.mjs [path...]
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, posix, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));

/** Maps a pattern for each retired word to its replacement. A space in a pattern matches any word separator. */
const RETIRED = {
  "findings?": '"diagnostic"',
  "choosers?": '"scheduler"',
  "obstacles?": '"blocker", or "network fault" in the simulator',
  "flaw(s|ed)?": '"mutant"',
  "remed(y|ies)|advice": '"help"',
  "travel(s|l?ed|l?ing)?": '"is captured", "is sent" or "is serializable"',
  "comebacks?": '"restart"',
  "judg(e|es|ed|ing)": '"static checker", "verifier" or "check"',
  "mend(s|ed|ing)?": '"fix"',
  "mistakes?": '"usage error" or "bug"',
  "disasters?": '"fault"',
  "doors?": '"integration"',
  "crews?": '"process group"',
  "dark|not understood": '"opaque"',
  "up closed": '"monotone"',
  "at rest": '"quiescent"',
  "under way": '"in flight"',
  "left out|unless said": '"@defaultValue" or "omitted"',
  "somebody|anybody|nobody|whoever|what stays": "a named subject",
};

/** Files that are not checked. */
const EXEMPT = [/^(package-lock\.json|scripts\/checkVocabulary\.mjs|test\/scripts\/checkVocabulary\.test\.ts)$/];

/** Text in which a retired word has another sense, with the files where that sense occurs. */
const ALLOWED = [
  // The colour scheme.
  {
    files:
      /^(test\/)?tools\/(viz|verify\/counterexample\/render)\/|^test\/docs\/playground\/|^docs\/\.vitepress\/|\.(css|svg)$/,
    text: /dark/gi,
  },
  { files: /./, text: /color-scheme: ?(light )?dark/g },
  // Some fixtures model the door of a building.
  { files: /^test\/(fixtures\/|verdicts\/seeds\.json)/, text: /doors?/gi },
  // A key in generated protocols. Changing it would change what a recorded seed generates.
  { files: /^test\/fuzz\/generate\/body\.ts$/, text: /"nobody"/g },
];

const TEXT_FILE = /\.([cm]?[jt]sx?|json|md|txt|snap|css|html|svg|vue|ya?ml)$/;

/** Separates two words of a phrase, which may continue on the next line of a comment. */
const SEPARATOR = String.raw`(?:[ _-]|\n *(?:\* |// )?)`;
const rules = Object.entries(RETIRED).map(([words, replacement]) => ({
  pattern: new RegExp(`(?<![a-z])(?:${words.replaceAll(" ", SEPARATOR)})(?![a-z])`, "gi"),
  replacement,
}));

/** Returns the retired words in `text`, including those inside camel-case identifiers. */
function findRetiredWords(path, text) {
  const words = ALLOWED.filter(({ files }) => files.test(path))
    .reduce((rest, allowed) => rest.replace(allowed.text, "~"), text)
    .replace(/([a-z])(?=[A-Z])|([A-Z])(?=[A-Z][a-z])/g, "$& ");
  return rules
    .flatMap(({ pattern, replacement }) =>
      [...words.matchAll(pattern)].map(({ 0: word, index }) => ({
        line: words.slice(0, index).split("\n").length,
        message: `"${word.replace(/[^a-z]+/gi, " ").toLowerCase()}" is retired; use ${replacement}`,
      })),
    )
    .sort((a, b) => a.line - b.line);
}

function checkFile(path) {
  const text = TEXT_FILE.test(path) ? readFileSync(join(root, path), "utf8") : "";
  return [
    ...findRetiredWords(path, path).map(({ message }) => `${path}: in the file name, ${message}`),
    ...findRetiredWords(path, text).map(({ line, message }) => `${path}:${line}: ${message}`),
  ];
}

// Reading .gitignore instead of asking git lets the check run in a source archive.
const ignoredFolders = [".git/", ...readFileSync(join(root, ".gitignore"), "utf8").split(/\r?\n/)]
  .filter((line) => line.endsWith("/"))
  .map((line) => line.replace(/^\/?/, "/"));

function listFiles(path) {
  if (statSync(join(root, path), { throwIfNoEntry: false })?.isDirectory() !== true) return [path];
  if (ignoredFolders.some((folder) => `/${path}/`.endsWith(folder))) return [];
  return readdirSync(join(root, path)).flatMap((name) => listFiles(posix.join(path, name)));
}

const paths = (process.argv.length > 2 ? process.argv.slice(2) : [root])
  .flatMap((path) => listFiles(relative(root, resolve(path)).replaceAll("\\", "/")))
  .filter((path) => !EXEMPT.some((pattern) => pattern.test(path)));
const problems = paths.flatMap(checkFile);
for (const problem of problems) console.log(problem);
if (problems.length > 0) {
  console.log(
    `\n${problems.length} problems. The current terms are in the glossaries of docs/concepts and docs/internals.`,
  );
  process.exitCode = 1;
}
