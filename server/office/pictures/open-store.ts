/** Opens the folder or bucket that holds uploaded pictures. */

import type { Clock } from '../../../lib/runtime/clock.ts'
import type { ReadFreeBytes } from '../../../lib/runtime/free-space.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { OutsideCalls } from '../../../lib/runtime/outside-calls.ts'
import { TokenBucket } from '../../../lib/runtime/token-bucket.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { folderStore } from './folder-store.ts'
import type { PictureStore } from './picture.ts'
import { ScaledCopies } from './scaled-copies.ts'

export type StoreConfig = Pick<ServerConfig, 'pictures' | 'picturesFolderBytesMax' | 'picturesS3Endpoint'>

export interface PictureStores {
  readonly originals: PictureStore
  readonly copies: ScaledCopies
}

interface ScalingParts {
  readonly config: StoreConfig
  readonly clock: Clock
  readonly logger: Logger
  readonly readFreeBytes?: ReadFreeBytes | undefined
  readonly outside?: OutsideCalls | undefined
}

/** The copies are kept below `location`, which is that of the originals. */
export async function openScaledCopies(
  location: string,
  originals: PictureStore,
  { clock, config, logger, outside, readFreeBytes }: ScalingParts,
): Promise<ScaledCopies> {
  const warnings = new TokenBucket({ perSecond: 0.1, burst: 1 }, 0)
  const scaled = await openStore(`${location}/scaled`, config, readFreeBytes, outside)
  return new ScaledCopies(originals, scaled, (error) => {
    if (warnings.take(clock.monotonicMs()) === 0) logger.warn('picture_not_scaled', { error })
  })
}

export async function openStore(
  location: string,
  config: StoreConfig,
  readFreeBytes?: ReadFreeBytes,
  outside?: OutsideCalls,
): Promise<PictureStore> {
  if (!location.startsWith('s3://'))
    return folderStore(location, config.picturesFolderBytesMax, readFreeBytes)
  const { s3Store } = await import('./s3-store.ts')
  return s3Store(location, config.picturesS3Endpoint, outside)
}
