import { signal } from '@preact/signals'

/** Rises when the page shows the result of something that the reader did. Only then may a table's rows move. */
export const ownChangeCount = signal(0)

export function noteOwnChange(): void {
  ownChangeCount.value = ownChangeCount.peek() + 1
}
