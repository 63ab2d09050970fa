/** Embeds the data in the page template, producing a self-contained HTML file. */
import type { Layouts } from "./layout/layout.ts";
import type { Picture } from "./picture/picture.ts";

export function fillPage(page: string, picture: Picture, layouts: Layouts): string {
  // Replacer functions prevent `replace` from interpreting `$&` in the data.
  return page
    .replace("<!--title-->", () => `${escapeText(picture.name)} · Riven`)
    .replace("<!--data-->", () => embeddable(JSON.stringify({ picture, layouts })));
}

/**
 * Escapes JSON for a script element, where `</script>` and `<!--` affect parsing. Some parsers also treat U+2028 as a
 * line break.
 */
function embeddable(json: string): string {
  return json.replace(/[<\u2028\u2029]/g, (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

function escapeText(text: string): string {
  return text.replace(/[&<>]/g, (sign) => `&#${String(sign.charCodeAt(0))};`);
}
