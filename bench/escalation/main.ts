/** `npm run bench -- escalation [fences] [capacity]` measures what escalation costs a sender, and the partitions. */
const selected = process.argv.slice(2);
const isSelected = (name: string): boolean => selected.length === 0 || selected.includes(name);

if (isSelected("fences")) await import("./fences.ts");
if (isSelected("capacity")) await import("./capacity.ts");

export {};
