/** The browser entry point. It renders the data that `riven viz` embedded in the page. */
import { render } from "preact";
import { App } from "./app.tsx";
import type { Drawing } from "./diagram/views.tsx";

const data = document.getElementById("data")?.textContent;
const place = document.getElementById("page");
if (data === undefined || place === null) throw new Error("This page has no data. Generate it with riven viz.");
render(<App {...(JSON.parse(data) as Drawing)} />, place);
