/** Runs VS Code as a local web server, from conda-forge's build of code-server. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";

const VERSION = "4.114.0";
const SETTINGS = {
  "files.autoSave": "off",
  "workbench.startupEditor": "none",
  "workbench.secondarySideBar.defaultVisibility": "hidden",
  "chat.disableAIFeatures": true,
  "git.enabled": false,
  "editor.cursorBlinking": "solid",
  "editor.minimap.enabled": false,
  "workbench.reduceMotion": "on",
  "typescript.disableAutomaticTypeAcquisition": true,
  "typescript.tsserver.useSyntaxServer": "never",
};

/** Returns the folder of the installation, which `CODE_SERVER_PREFIX` may name. It includes the Node that code-server needs. */
function install(): string {
  const prefix = process.env["CODE_SERVER_PREFIX"] ?? resolve(`node_modules/.cache/code-server-${VERSION}`);
  if (!existsSync(join(prefix, "bin/code-server"))) {
    const create = ["create", "-q", "-y", "-p", prefix, "-c", "conda-forge", `code-server=${VERSION}`];
    execFileSync("micromamba", create, { stdio: "inherit" });
  }
  return prefix;
}

/**
 * @param scratch Holds all settings and extensions, so that the user's own are not touched.
 * @param extension The path of a `.vsix` file.
 */
export async function startCodeServer(
  scratch: string,
  extension: string,
): Promise<{ readonly url: string; stop(): void }> {
  const bin = join(install(), "bin");
  const [command, data] = [join(bin, "code-server"), join(scratch, "data")];
  const PATH = `${bin}${delimiter}${process.env["PATH"] ?? ""}`;
  const env = { ...process.env, PATH, XDG_CONFIG_HOME: scratch, XDG_DATA_HOME: scratch, EXTENSIONS_GALLERY: "{}" };
  const folders = ["--user-data-dir", data, "--extensions-dir", join(scratch, "extensions")];
  mkdirSync(join(data, "User"), { recursive: true });
  writeFileSync(join(data, "User/settings.json"), JSON.stringify(SETTINGS));
  execFileSync(command, [...folders, "--install-extension", extension], { env, stdio: "inherit" });
  const disabled = ["telemetry", "update-check", "proxy", "workspace-trust"].map((name) => `--disable-${name}`);
  const server = spawn(command, [...folders, "--auth", "none", "--bind-addr", "127.0.0.1:0", ...disabled], {
    env,
    detached: true,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const listening = new Promise<string>((found) => {
    server.stdout.on("data", (text: Buffer) => {
      const [url] = /http:\/\/127\.0\.0\.1:\d+/.exec(text.toString()) ?? [];
      if (url !== undefined) found(url);
    });
  });
  const failed = once(server, "exit").then(() => undefined);
  const url = await Promise.race([listening, failed]);
  const { pid } = server;
  if (url === undefined || pid === undefined) throw new Error("code-server ended before it listened.");
  return { url, stop: () => process.kill(-pid) };
}
