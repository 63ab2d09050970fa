/**
 * Keeps the application's preloads out of the processes and threads that only compute for Riven, which would inherit them through
 * `NODE_OPTIONS`. A monitoring agent's timer would keep a compiler alive, and its server would find its port in use.
 *
 *     --require ./agent.cjs --max-old-space-size=4096   // becomes --max-old-space-size=4096
 */

interface Environment {
  readonly [name: string]: string | undefined;
}

interface NodeOption {
  readonly name: string;
  /** Without quotes. */
  readonly value: string | undefined;
  /** As it was written. */
  readonly text: string;
}

const PRELOADS = ["-r", "--require", "--import", "--loader", "--experimental-loader"];
/** A second process would take the debugger's port, or wait for a debugger. */
const DEBUGGERS = ["--inspect", "--inspect-brk", "--inspect-wait"];
/** Under Yarn's Plug'n'Play, no package can be found without these preloads. Yarn too knows them by their names. */
const PACKAGE_RESOLVER = /(?:^|[\\/])\.pnp\.(?:c?js|loader\.mjs)$/;

const WORD = String.raw`(?:[^\s"]|"(?:\\.|[^"\\])*")+`;
/** A word that does not begin with a dash is the value of the option before it. */
const OPTION = new RegExp(String.raw`${WORD}(?:\s+(?!"?-)${WORD})?`, "g");

function parseNodeOptions(environment: Environment): readonly NodeOption[] {
  return (environment["NODE_OPTIONS"]?.match(OPTION) ?? []).map((text) => {
    const unquoted = text.replace(/"((?:\\.|[^"\\])*)"/g, (_, quoted: string) => quoted.replace(/\\(.)/g, "$1"));
    const [, name = "", value] = /^([^\s=]*)(?:(?:=|\s+)(.*))?$/s.exec(unquoted) ?? [];
    return { name: name.replaceAll("_", "-"), value, text };
  });
}

/** Tests whether a worker would run a preload, which may be a loader. */
export function hasPreload(environment: Environment, flags: readonly string[]): boolean {
  const names = [...parseNodeOptions(environment).map(({ name }) => name), ...flags.map((flag) => flag.split("=")[0])];
  return PRELOADS.some((preload) => names.includes(preload));
}

/** The flags of a command line, without those that would run code or read `.env` files again on a worker. */
export interface SplitFlags {
  /** Each has its value after `=`, so that any of them can be omitted. */
  readonly others: readonly string[];
  readonly required: readonly string[];
  readonly imported: readonly string[];
}

/** Returns undefined if a worker can simply inherit the flags. */
export function splitPreloads(flags: readonly string[]): SplitFlags | undefined {
  const options = flags.flatMap((word, index) => {
    if (!word.startsWith("-")) return [];
    const [, name = "", own] = /^([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
    const next = flags[index + 1];
    return { name: name === "-C" ? "--conditions" : name, value: own ?? (next?.startsWith("-") ? undefined : next) };
  });
  const valuesOf = (...names: readonly string[]): readonly string[] =>
    options.flatMap(({ name, value }) => (names.includes(name) ? (value ?? []) : []));
  const isPreload = ({ name }: { readonly name: string }): boolean =>
    /^(?:-r$|--require$|--import$|--env-file)/.test(name);
  if (!options.some(isPreload)) return undefined;
  // The other short flags and `--eval` concern the main script.
  const kept = options.filter((option) => !isPreload(option) && /^--(?!eval$|print$)/.test(option.name));
  const others = kept.map(({ name, value }) => (value === undefined ? name : `${name}=${value}`));
  return { others, required: valuesOf("-r", "--require"), imported: valuesOf("--import") };
}

/** Returns the environment for a child process. */
export function withoutPreloads(environment: Environment): Environment {
  return withOptions(environment, ({ name }) => !PRELOADS.includes(name) && !DEBUGGERS.includes(name));
}

/** Creates a worker thread. `create` must pass its argument as the option `env`. */
export function startWithoutPreloads<W>(environment: Environment, create: (env: Environment) => W): W {
  try {
    return create(withoutPreloads(environment));
  } catch (error) {
    if ((error as { readonly code?: unknown }).code !== "ERR_WORKER_INVALID_EXEC_ARGV") throw error;
    // A thread refuses options of the whole process, such as `--use-openssl-ca`, and Node has no list of them.
    return create(withOptions(environment, () => false));
  }
}

function withOptions(environment: Environment, keeps: (option: NodeOption) => boolean): Environment {
  const options = parseNodeOptions(environment);
  const kept = options.filter((option) => keeps(option) || PACKAGE_RESOLVER.test(option.value ?? ""));
  if (kept.length === options.length) return { ...environment };
  return { ...environment, NODE_OPTIONS: kept.map(({ text }) => text).join(" ") };
}
