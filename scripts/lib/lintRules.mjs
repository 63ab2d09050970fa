/** The rules for plain code that Oxlint does not have. `.oxlintrc.json` loads them as the plugin `riven`. */
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

const MOST_OPERANDS = 3;

function isConnective({ type, operator }) {
  return (type === "LogicalExpression" && operator !== "??") || (type === "UnaryExpression" && operator === "!");
}

/** Counts through parentheses and negations, so that `a && !(b || c)` has three operands. */
function countOperands(node) {
  if (!isConnective(node)) return 1;
  if (node.type === "UnaryExpression") return countOperands(node.argument);
  return countOperands(node.left) + countOperands(node.right);
}

const namedConditions = {
  create(context) {
    const check = (node) => {
      if (isConnective(node.parent)) return;
      const count = countOperands(node);
      if (count <= MOST_OPERANDS) return;
      context.report({ node, message: `This condition has ${count} operands. Name its parts by what they say.` });
    };
    return { LogicalExpression: check, UnaryExpression: check };
  },
};

const EXPORTED_TYPE = /^export (?:declare )?(?:abstract )?(?:interface|type|class|enum) (\w+)/gm;
/** The extension for VS Code is a project of its own. */
const NOT_SOURCE = ["node_modules", "vscode"];

function listSources(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return NOT_SOURCE.includes(entry.name) ? [] : listSources(path);
    return path.endsWith(".ts") ? [path] : [];
  });
}

/** Maps the name of each exported type to the files that declare it. */
function indexTypes(folders) {
  const files = new Map();
  for (const file of folders.flatMap(listSources)) {
    for (const [, name] of readFileSync(file, "utf8").matchAll(EXPORTED_TYPE)) {
      files.set(name, [...(files.get(name) ?? []), file]);
    }
  }
  return files;
}

/** A rule sees one file at a time, so the first file of a run reads all the others. */
let filesByType;

const uniqueTypeNames = {
  meta: { schema: [{ type: "array", items: { type: "string" } }] },
  create(context) {
    const [folders] = context.options;
    filesByType ??= indexTypes(folders.map((folder) => join(context.cwd, folder)));
    return {
      ExportNamedDeclaration({ declaration }) {
        if (!declaration?.id || declaration.type === "FunctionDeclaration") return;
        const { name } = declaration.id;
        const others = (filesByType.get(name) ?? []).filter((file) => file !== context.filename);
        if (others.length === 0) return;
        const places = others.map((file) => relative(context.cwd, file)).join(", ");
        context.report({ node: declaration.id, message: `\`${name}\` also names a type in ${places}.` });
      },
    };
  },
};

export default {
  meta: { name: "riven" },
  rules: { "named-conditions": namedConditions, "unique-type-names": uniqueTypeNames },
};
