/** Serves the built site with the Vite that VitePress installs, because its own preview takes no middleware. */
import { join } from "node:path";
import { defineConfig } from "vite";
import { base, serveFolders } from "./folders.ts";

const outDir = join(import.meta.dirname, "dist");

export default defineConfig({
  base,
  appType: "mpa",
  build: { outDir },
  plugins: [
    {
      name: "folders",
      configurePreviewServer: ({ middlewares }) => void middlewares.use(serveFolders(outDir, "index.html")),
    },
  ],
});
