/**
 * `riven/unplugin`: an application that imports the roles of a protocol, or its `run.ts`, gets the system rewritten, built when it
 * is out of date. One plugin for Vite, Rollup, esbuild, webpack and what else unplugin knows.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createUnplugin, type SourceMapCompact, type UnpluginInstance, type UnpluginMessage } from "unplugin";
import type { Diagnostic } from "../../plugin/diagnostics/index.ts";
import { messageOf } from "../../plugin/editor/index.ts";
import { adaptationOf, TYPESCRIPT } from "./adaptationOf.ts";
import { adaptGenerated, type AdaptedModule, type RivenOptions } from "./adaptModule.ts";
import { BuiltProtocols } from "./builtProtocols.ts";
import { lowerDecorators } from "./lowerDecorators.ts";

export type { RivenOptions } from "./adaptModule.ts";

/** One for all builds of this process: for the browser and for the server, for instance. */
const protocols = new BuiltProtocols();

const riven: UnpluginInstance<RivenOptions | undefined, false> = createUnplugin((options = {}, { framework }) => {
  const dropsPlaces = framework === "webpack" || framework === "rspack";
  /** The protocols whose diagnostics this build has reported: several modules may import one. */
  const reported = new Set<string>();
  return {
    name: "riven",
    enforce: "pre",
    buildStart() {
      reported.clear();
    },
    ...((framework === "vite" || framework === "rolldown") && {
      transform: { filter: { id: TYPESCRIPT, code: "@" }, handler: lowerDecorators },
    }),
    // Not `transform`: bundlers only take a map that leads to another file from what loads a module, and only there do they
    // leave an error its place.
    load: {
      filter: { id: TYPESCRIPT },
      handler(file) {
        if (!existsSync(file)) return undefined; // another plugin's
        const text = readFileSync(file, "utf8");
        const adaptation = adaptationOf(text, file, options);
        if (adaptation === undefined) return loaded(adaptGenerated(text, file));
        const built = adaptation.folders.map((folder) => protocols.build(folder));
        for (const { folder, root, diagnostics, inputs } of built) {
          for (const input of inputs) this.addWatchFile(input);
          if (reported.has(folder)) continue;
          // Only esbuild loads all modules in every build. The others keep some, so each has to fail by itself.
          if (framework === "esbuild") reported.add(folder);
          for (const diagnostic of diagnostics)
            if (diagnostic.severity === "warning") this.warn(messageAt(diagnostic, root, dropsPlaces));
          const errors = diagnostics.filter(({ severity }) => severity === "error");
          // Rollup ends with the first error. esbuild collects them, but only from what returns a module.
          for (const error of errors) this.error(messageAt(error, root, dropsPlaces));
        }
        return loaded(adaptation.adapt(built));
      },
    },
  };
});

export default riven;

function loaded(module: AdaptedModule | undefined): { code: string; map: SourceMapCompact } | undefined {
  return module && { code: module.code, map: JSON.parse(module.map) as SourceMapCompact };
}

/** @param dropsPlaces Whether the bundler shows the text alone, as if it were about the module that is being loaded. */
function messageAt(diagnostic: Diagnostic, root: string, dropsPlaces: boolean): UnpluginMessage {
  const { file, line, column } = diagnostic.span;
  const path = join(root, file);
  const place = dropsPlaces ? `${path}:${String(line)}:${String(column)}: ` : "";
  const message = `${place}${diagnostic.code} ${messageOf(diagnostic)}`;
  return { message, id: path, loc: { file: path, line, column: column - 1 } };
}
