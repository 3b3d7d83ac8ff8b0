import { expect, test } from 'vitest'
import { createLogger } from '../../lib/runtime/logger.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { ClusterError } from '../../state-cluster/index.ts'
import { warnOfFeaturesOff } from './features-off.ts'

const logger = createLogger({ level: 'silent', role: 'house' })
const failingWith = (error: Error) => ({ groups: [0 as GroupId], read: () => Promise.reject(error) })

test('a start goes on if no replica says which features are off, but not after a bug', async () => {
  const unavailable = failingWith(new ClusterError('unavailable', '2 connections closed'))
  await expect(warnOfFeaturesOff(unavailable, logger)).resolves.toBeUndefined()
  await expect(warnOfFeaturesOff(failingWith(new TypeError('a bug')), logger)).rejects.toThrow('a bug')
})
