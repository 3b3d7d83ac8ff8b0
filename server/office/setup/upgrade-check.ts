/** The readiness check that says what keeps the features of a new release off. Source: docs/internals/spec.md COMPAT16. */
import type { ReadinessCheck } from '../../../protocol/operating/readiness.ts'
import type { UpgradeWait } from '../../engine/server-options.ts'

const featuresOff = "this release's new features and fixes are off"

const texts: Readonly<Record<UpgradeWait['cause'], (detail: string) => string>> = {
  held: (release) =>
    `${featuresOff}, because HOLD_MARTILLO_UPGRADE keeps the way back to ${release}: to finish, run martillo house configure --upgrade`,
  outdated: (names) => `${featuresOff} until these processes run it too: ${names}`,
  settling: (time) => `every process runs this release, and its new features switch on at ${time}`,
  backup_failing: (message) => message,
}

export function checkUpgrade(wait: UpgradeWait | undefined): readonly ReadinessCheck[] {
  if (wait === undefined) return []
  const { cause, detail, isOverdue } = wait
  const isFault = cause === 'backup_failing' || (isOverdue && cause !== 'settling')
  const state = isFault ? 'fault' : 'warning'
  return [{ name: 'upgrade', state, code: `upgrade_${cause}`, text: texts[cause](detail), detail }]
}
