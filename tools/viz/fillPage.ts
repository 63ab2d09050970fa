/** The page with its data: one file that needs nothing else. */
import type { Layouts } from "./layout/layout.ts";
import type { Picture } from "./picture/picture.ts";

export function fillPage(page: string, picture: Picture, layouts: Layouts): string {
  // Functions, because `$&` in a text would mean something to `replace`.
  return page
    .replace("<!--title-->", () => `${escapeText(picture.name)} · Riven`)
    .replace("<!--data-->", () => embeddable(JSON.stringify({ picture, layouts })));
}

/** JSON within a script element: `</script>` and `<!--` would end or change it, and some readers take U+2028 for a new line. */
function embeddable(json: string): string {
  return json.replace(/[<\u2028\u2029]/g, (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

function escapeText(text: string): string {
  return text.replace(/[&<>]/g, (sign) => `&#${String(sign.charCodeAt(0))};`);
}
