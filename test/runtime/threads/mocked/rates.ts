export function rateOf(item: string): number {
  return item.length;
}
