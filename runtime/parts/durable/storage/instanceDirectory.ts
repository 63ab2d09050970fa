import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { InstanceAddress } from "../../../wire/address.ts";
import { MANIFEST_FILE } from "./logManifest.ts";

/** Returns the directory of an instance's log. */
export function instanceDirectory(data: string, address: InstanceAddress): string {
  return join(data, logPath(address));
}

/** Returns `Role/id/component.partition`, the directory of an instance's log relative to the data directory. */
export function logPath({ role, id, component, partition }: InstanceAddress): string {
  return [role, id, `${component}.${String(partition)}`].map(fileName).join("/");
}

/** Inverts {@link logPath}. */
export function addressOfLog(path: string): InstanceAddress {
  const [role = "", id = "", instance = ""] = path.split("/").map(decodeURIComponent);
  const dot = instance.lastIndexOf(".");
  return { role, id, component: instance.slice(0, dot), partition: Number(instance.slice(dot + 1)) };
}

/**
 * Lists the logs in a data directory, as {@link logPath} names them. Logs in backups are one level deeper, and are
 * skipped.
 */
export function findLogs(data: string): readonly string[] {
  const below = (path: string): readonly string[] => namesIn(join(data, path)).map((name) => `${path}/${name}`);
  return namesIn(data)
    .flatMap(below)
    .flatMap(below)
    .filter((path) => namesIn(join(data, path)).some((name) => name === MANIFEST_FILE || name.endsWith(".log")));
}

/** Returns no names for a file, or for an unreadable directory such as `lost+found`. */
function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

/** Encodes arbitrary text as one path segment, so that an id such as `..` cannot escape the directory. */
function fileName(text: string): string {
  return encodeURIComponent(text).replaceAll(/^\.+$/g, (dots) => "%2E".repeat(dots.length));
}

/** The names that the runtime uses at the top of a data directory. No class declaration can have one. */
const RESERVED_NAME = /^(?:layout\.json|process\.json|exchange\.|backup-\d)/i;

/**
 * Checks that every instance gets a distinct directory, even on a case-insensitive file system.
 *
 * @throws Error when a name is empty or reserved, or differs from another only in case.
 */
export function checkLogPaths(instances: readonly InstanceAddress[]): void {
  const pathsByLowerCase = new Map<string, string>();
  for (const instance of instances) {
    const segments = logPath(instance).split("/");
    if (segments.includes("") || RESERVED_NAME.test(instance.role)) {
      throw new Error(`${segments.join("/")} cannot be the path of a log: a name is empty or reserved. Rename it.`);
    }
    for (const path of segments.map((_, index) => segments.slice(0, index + 1).join("/"))) {
      const other = pathsByLowerCase.get(path.toLowerCase()) ?? path;
      if (other !== path) {
        throw new Error(`${other} and ${path} would share a directory on a case-insensitive file system. Rename one.`);
      }
      pathsByLowerCase.set(path.toLowerCase(), path);
    }
  }
}
