/**
 * The options of an `LRUCache` that holds at most this many entries, and grows as it fills.
 *
 * Use it for a large limit. The option `max` allocates room for all entries at once, about 28 bytes each, even in a cache that stays empty.
 */
export const limitEntries = (count: number): { maxSize: number; sizeCalculation: () => number } => ({
  maxSize: count,
  sizeCalculation: () => 1,
})
