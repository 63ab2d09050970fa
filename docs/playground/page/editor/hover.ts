import type { Extension } from "@codemirror/state";
import { hoverTooltip } from "@codemirror/view";
import type { Engine, Files } from "../../engine/api.ts";
import { renderProse } from "./editors.ts";

/** Shows what the compiler knows of the role, handler or field under the pointer. */
export function describeOnHover(engine: Engine, name: string, currentFiles: () => Files): Extension {
  return hoverTooltip(
    async (_view, offset) => {
      const files = currentFiles();
      // The verdict reports a compiler that fails.
      const hover = await engine.hover(files, name, offset).catch(() => undefined);
      if (hover === undefined || files !== currentFiles()) return null;
      const dom = renderProse(toProse(hover.markdown));
      dom.className = "hover";
      return { pos: hover.span.start, end: hover.span.end, create: () => ({ dom }) };
    },
    { hideOnChange: true },
  );
}

/** Turns code blocks into code spans, and drops emphasis. */
function toProse(markdown: string): string {
  return markdown.replace(/```ts\n(.*?)\n```/gs, "`$1`").replace(/(`[^`]*`)|\*+/g, "$1");
}
