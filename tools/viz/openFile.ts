import { spawn } from "node:child_process";

/** Opens a file in the system's default application. Resolves to false if the opener cannot be started. */
export function openFile(file: string): Promise<boolean> {
  const [command, ...args] = openerFor(process.platform);
  return new Promise((resolve) => {
    const child = spawn(command, [...args, file], { detached: true, stdio: "ignore" });
    child.once("error", () => resolve(false));
    child.once("spawn", () => {
      child.unref();
      resolve(true);
    });
  });
}

function openerFor(platform: NodeJS.Platform): readonly [string, ...string[]] {
  switch (platform) {
    case "darwin":
      return ["open"];
    case "win32":
      return ["explorer"];
    default:
      return ["xdg-open"];
  }
}
