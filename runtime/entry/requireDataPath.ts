/** @throws Error for an empty path, which Node would take for the working directory. */
export function requireDataPath(data: string | undefined): void {
  if (data !== "") return;
  throw new Error(
    'The path of the data directory is empty, perhaps because an environment variable is. Name a directory, such as "data".',
  );
}
