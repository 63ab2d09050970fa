/** Lists the application's `--conditions`, which decide the module that the name of a package stands for. */
export function exportConditions(): readonly string[] {
  const options = [...(process.env["NODE_OPTIONS"] ?? "").split(/\s+/), ...process.execArgv];
  return options.flatMap((option, index) => {
    if (option === "-C" || option === "--conditions") return options[index + 1] ?? [];
    return /^--conditions=(.+)$/.exec(option)?.[1] ?? [];
  });
}
