/** Relates a refusal of code in a helper to the handler that reaches it. */
import type { Diagnostic, Related } from "../diagnostics/diagnostic.ts";
import type { Region } from "../model/effect.ts";
import type { Handler, Protocol } from "../model/protocol.ts";
import { contains, isSameSpan, type Span } from "../model/span.ts";

/** Points at the handler's statement that leads to a span in a helper. */
export function withCallSite(protocol: Protocol, diagnostic: Diagnostic): Diagnostic {
  return { ...diagnostic, related: [...callSiteOf(protocol, diagnostic), ...diagnostic.related] };
}

function callSiteOf({ roles }: Protocol, diagnostic: Diagnostic): readonly Related[] {
  const handlers = roles.flatMap((role) => role.handlers);
  if (handlers.some((handler) => contains(handler.span, diagnostic.span))) return [];
  // The steps between the ends of a path show the calls that matter, for every handler that makes them.
  if (diagnostic.related.filter(({ step }) => step !== undefined).length > 1) return [];
  const found = siteOf(handlers, diagnostic);
  // A site of several lines, or one that is marked already, would only clutter the excerpt.
  if (
    found === undefined ||
    found.site.line !== found.site.endLine ||
    diagnostic.related.some((note) => contains(found.site, note.span))
  )
    return [];
  return [{ message: `\`${found.name}\` reaches that code from here`, span: found.site }];
}

/**
 * Finds a handler and its statement that lead to a diagnostic's span. A handler that the diagnostic names is preferred.
 */
export function siteOf(
  handlers: readonly Handler[],
  { span, message, label = "", scenario, related }: Diagnostic,
): { readonly name: string; readonly site: Span } | undefined {
  const reaches = (region: Region): boolean =>
    contains(region.span, span) ||
    region.reads.some((read) => isSameSpan(read.span, span)) ||
    region.children.some(reaches);
  const sites = handlers.flatMap(({ name, span: whole, body }) => {
    const innermost = (region: Region): Region => {
      const inner = region.children.find((child) => contains(whole, child.span) && reaches(child));
      return inner === undefined ? region : innermost(inner);
    };
    const site = body === undefined ? undefined : innermost(body.root);
    return site === undefined || site === body?.root ? [] : [{ name, site: site.span }];
  });
  const text = [label, message, ...scenario].join();
  const namedIn = (words: string): (typeof sites)[number] | undefined =>
    sites.find(({ name }) => words.includes(`\`${name}\``));
  // A timer of the constructor has no statement of its own, and another handler that shares its code is not to blame.
  const isNamed = handlers.some(({ name }) => message.includes(`\`${name}\``));
  return (
    namedIn(label) ??
    namedIn(text) ??
    namedIn(related.map((note) => note.message).join()) ??
    (isNamed ? undefined : sites[0])
  );
}
