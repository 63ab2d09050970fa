/**
 * Proposes a `try` around the work for each key in a recovery or a periodic handler, because any use of an isolated
 * entry may throw.
 */
import { withLineFeeds } from "../loader/lines.ts";
import type { Diagnostic, Edit, Fix } from "../diagnostics/diagnostic.ts";
import type { Region, ThrowSite } from "../model/effect.ts";
import { distinctBy } from "../model/lists.ts";
import { keyOf, overlap, type Span } from "../model/span.ts";
import { indentAt, textOf, type FixContext } from "./candidate.ts";

export function catchForEachKey({ span, related }: Diagnostic, context: FixContext): readonly Fix[] {
  const marked = [span, ...related.map((other) => other.span)];
  const isMarked = (site: ThrowSite): boolean => marked.some((other) => overlap(site.span, other));
  return context.protocol.roles
    .filter(({ isolated }) => isolated !== undefined)
    .flatMap(({ handlers }) => handlers)
    .flatMap(({ name, trigger, body }) => {
      const visitsAllKeys = trigger.kind === "recover" || trigger.kind === "every";
      if (!visitsAllKeys || body?.throws.some(isMarked) !== true) return [];
      const loops = distinctBy(throwingLoops(body.root), (loop) => keyOf(loop.span));
      const edits = loops.flatMap((loop) => catchIn(loop.span, name, context));
      return [{ title: "Catch and print the exception for each key, and go on with the next key", edits }];
    });
}

/** Lists the outermost loops that an exception may end, also those in helpers. */
function throwingLoops(region: Region): readonly Region[] {
  if (region.throws.length === 0) return [];
  return region.kind === "loop" ? [region] : region.children.flatMap(throwingLoops);
}

function catchIn(loop: Span, handler: string, context: FixContext): readonly Edit[] {
  const body = context.loopBodyAt(loop);
  if (body === undefined) return [];
  const outer = indentAt(context, loop);
  const step = outer.includes("\t") ? "\t" : "  ";
  const text = withLineFeeds(textOf(context, body));
  const [first, inner] = [outer + step, outer + step + step];
  // Indenting would change a string that spans lines.
  const indented = /`|\\\n/.test(text) ? text : text.replace(/\n(?=[^\n])/g, `\n${step}`);
  const isBlock = text.startsWith("{");
  const lines = [
    "{",
    isBlock
      ? `${first}try ${indented} catch (error) {`
      : `${first}try {\n${inner}${indented}\n${first}} catch (error) {`,
    `${inner}console.error(${JSON.stringify(`${handler} skipped a key:`)}, error);`,
    `${first}}`,
    `${outer}}`,
  ];
  return [{ span: body, newText: lines.join("\n") }];
}
