import { spawn } from "node:child_process";
import { once } from "node:events";

/** Opens a file in the system's default application. Resolves to false if the opener cannot be started. */
export async function openFile(file: string): Promise<boolean> {
  const [command, ...args] = openerFor(process.platform);
  const child = spawn(command, [...args, file], { detached: true, stdio: "ignore" });
  child.unref();
  return once(child, "spawn").then(
    () => true,
    () => false,
  );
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
