import { bookEntryRules } from './book-entries.ts'
import { limitRules } from './limits.ts'

/**
 * The rules that the last release breaks, and that hold only once a newer feature is on.
 * A story that starts before the upgrade is excused from them until then.
 * Fallback for release 0.13.0: empty this list when the next release is recorded.
 */
export const newRules: readonly string[] = [bookEntryRules.named, limitRules.total]
