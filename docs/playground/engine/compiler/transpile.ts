/** Compiles a module for the sandbox in the steps of `bundleModules`, with TypeScript in the place of esbuild. */
import * as parser from "@babel/parser";
import * as mapping from "@jridgewell/trace-mapping";
import { ts } from "ts-morph";
import { bindModule } from "../../../../plugin/loader/bindModule.ts";
import { requirable } from "../node/builtins.ts";

requirable.set("@babel/parser", parser).set("@jridgewell/trace-mapping", mapping);

/** Returns the body of a function of `exports`, `require` and `$importMeta`. */
export function transpile(text: string, path: string): string {
  const { outputText: plain } = ts.transpileModule(text, {
    compilerOptions: { target: ts.ScriptTarget.ESNext, module: ts.ModuleKind.ESNext, removeComments: true },
  });
  return ts.transpileModule(bindModule(plain, path)?.code ?? plain, {
    fileName: "module.js",
    compilerOptions: { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.CommonJS },
    transformers: { after: [withoutImportMeta] },
  }).outputText;
}

const withoutImportMeta: ts.TransformerFactory<ts.SourceFile> = (context) => {
  const visit = (node: ts.Node): ts.Node =>
    ts.isMetaProperty(node) && node.keywordToken === ts.SyntaxKind.ImportKeyword
      ? context.factory.createIdentifier("$importMeta")
      : ts.visitEachChild(node, visit, context);
  return (file) => ts.visitEachChild(file, visit, context);
};
