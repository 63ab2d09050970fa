/** The file in a data directory that names the only build which may start after a migration. */

/** Names the only build that may make the first start on migrated data, whose types may still suit the old one. */
export const BUILD_FILE = "required.build";
