/**
 * Limits the garbage that a server keeps.
 *
 * A crowd's requests and subscriptions live just long enough to reach V8's old generation. On a large machine, V8 lets
 * that grow to four times its live size before it collects, so most of a full room's memory would be garbage.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8'

/** Under a lower limit, V8 itself lets the heap grow to twice its live size at most. */
const largeHeapBytes = 2 * 2 ** 30

/** Makes V8 collect when the heap has grown by 60%. It affects only speed and memory. */
export function limitHeapGrowth(): void {
  if (getHeapStatistics().heap_size_limit >= largeHeapBytes) setFlagsFromString('--heap-growing-percent=60')
}
