/** A backup could not be made or read. The message is for the operator. */
export class BackupError extends Error {
  readonly code = 'backup_failed'
  readonly retryable = true
}

/** The destination could not be reached or read, which says nothing about the objects in it. */
export class StoreUnavailableError extends BackupError {}

/** The backup is intact, but this version fails on it. Restoring less would silently drop acknowledged commands. */
export class VersionError extends BackupError {
  /** Releases up to 0.5.0 did not record `writtenBy`. */
  constructor(writtenBy: string | undefined, cause: unknown) {
    const version = writtenBy ?? '0.5.0 or earlier'
    super(
      `the backup is intact, but this version fails on it (${describeError(cause)}). Nothing was restored: ` +
        `use Martillo ${version}, which wrote it, and please report this bug`,
      { cause },
    )
  }
}

/** Prefers the cause of a `TypeError`, because `fetch` puts the reason for a network failure there. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  const { cause, message, name } = error
  return error instanceof TypeError && cause instanceof Error ? describeError(cause) : message || name
}
