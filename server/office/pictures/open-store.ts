/** Opens the folder or bucket that holds uploaded pictures. */
import type { ReadFreeBytes } from '../../../lib/runtime/free-space.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { folderStore } from './folder-store.ts'
import type { PictureStore } from './picture.ts'

export type StoreConfig = Pick<ServerConfig, 'pictures' | 'picturesFolderBytesMax' | 'picturesS3Endpoint'>

export async function openStore(
  location: string,
  config: StoreConfig,
  readFreeBytes?: ReadFreeBytes,
): Promise<PictureStore> {
  if (!location.startsWith('s3://'))
    return folderStore(location, config.picturesFolderBytesMax, readFreeBytes)
  const { s3Store } = await import('./s3-store.ts')
  return s3Store(location, config.picturesS3Endpoint)
}
