import { render } from "preact";
import { pageStyle } from "../../../tools/viz/page/pageStyle.ts";
import { createEngine } from "../engine/client.ts";
import { App } from "./app.tsx";
import type { Example } from "./session/example.ts";
import playgroundStyle from "./style.css";

/** The bundler substitutes these. */
declare const EXAMPLES: readonly [Example, ...Example[]];

const engine = createEngine(new URL(".", import.meta.url));
document.head.appendChild(document.createElement("style")).textContent = pageStyle + playgroundStyle;
const place = document.createElement("div");
document.body.replaceChildren(place);
render(<App engine={engine} examples={EXAMPLES} />, place);
