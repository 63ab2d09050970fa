/**
 * Imports a module that no bundler should look for. The package's build compiles this file by itself, because
 * `rewriteRelativeImportExtensions` would put a call between `import(` and the comments.
 */
export function importUrl(url: string): Promise<unknown> {
  return import(/* webpackIgnore: true */ /* @vite-ignore */ url);
}
