/** The defaults that `riven` and every bundle have in common. */

/** The default of {@link RelayOptions.clients}. */
export const RELAY_CLIENTS = 16;
