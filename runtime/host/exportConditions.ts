/** Lists the application's `--conditions`, which decide the module that the name of a package stands for. */
export function exportConditions(): readonly string[] {
  const options = [...(process.env["NODE_OPTIONS"] ?? "").split(/\s+/), ...process.execArgv];
  return options.flatMap((option, index) => {
    if (option === "-C" || option === "--conditions") return options[index + 1] ?? [];
    return /^--conditions=(.+)$/.exec(option)?.[1] ?? [];
  });
}

/** Lists the application's flags that a worker must have too. Its loaders are of no use for a linked program. */
export function flagsOfWorker(): readonly string[] {
  const permissions = process.execArgv.flatMap((flag, index, all) => {
    if (!/^--(?:permission|allow-)/.test(flag)) return [];
    return /^--allow-fs-\w+$/.test(flag) ? `${flag}=${all[index + 1] ?? ""}` : flag;
  });
  return [...permissions, ...exportConditions().map((name) => `--conditions=${name}`)];
}
