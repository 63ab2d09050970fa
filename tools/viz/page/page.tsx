/** Begins the page, with the data that the command has put into it. */
import { render } from "preact";
import { App, type Shown } from "./app.tsx";

const data = document.getElementById("data")?.textContent;
const place = document.getElementById("page");
if (data === undefined || place === null) throw new Error("This page was not made by riven viz.");
render(<App {...(JSON.parse(data) as Shown)} />, place);
