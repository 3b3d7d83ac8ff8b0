/** The setting with which an operator keeps the way back to the previous release. */
import { configSection, text } from '../../lib/runtime/config.ts'
import { oldestPeer } from '../../lib/wire/oldest-peer.ts'

export const upgradeSection = configSection('upgrade', {
  holdUpgrade: {
    is: text()
      .refine(
        (value) => /^\d{1,9}\.\d{1,9}\.\d{1,9}$/.test(value),
        `must be a release, such as ${oldestPeer.release}`,
      )
      .optional(),
    // The previous release must start with it too, and refuses a `MARTILLO_` variable that it does not know.
    env: 'HOLD_MARTILLO_UPGRADE',
    scope: 'machine',
    doc: 'The release to which you want to be able to go back. While any process has this, the next release leaves its new features off. A later release refuses to start on data that the named one can still open, and otherwise ignores it',
  },
})

/** A hold expires when its release is older than the oldest to which this one can go back. */
export const isHoldInForce = (release: string | undefined): release is string =>
  release !== undefined && release.localeCompare(oldestPeer.release, 'en', { numeric: true }) >= 0
