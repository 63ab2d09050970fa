/** How large a system may be that is simulated: by mistake one asks for more than memory can hold. */
export const MAX_CLIENTS = 64;
export const MAX_OPERATIONS = 1000;
/** Of one component; more than any machine has processes for. */
export const MAX_PARTITIONS = 256;
