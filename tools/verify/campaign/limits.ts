/** How large a system may be that is simulated: by mistake one asks for more than memory can hold. */
export const MOST_CLIENTS = 64;
export const MOST_OPERATIONS = 1000;
/** Of one component; more than any machine has processes for. */
export const MOST_PARTITIONS = 256;
