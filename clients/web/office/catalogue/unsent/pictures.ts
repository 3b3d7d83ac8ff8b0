/** A lot's picture is scaled and stored on the device first, so taking one needs no connection. */
import type { LotImage } from '../../../../../protocol/auctions/lot-details.ts'
import type { HouseHttp } from '../../../../core/index.ts'
import { InputError } from '../../../base/errors.ts'
import { t } from '../../../base/text.ts'
import { scalePicture, uploadScaled } from '../../picture-upload.ts'
import { putPicture, readPicture } from './store.ts'

/** Resolves with a stand-in for an entry of `item.images`. Its thumbnail is a `data:` address. */
export async function keepPicture(file: File): Promise<LotImage> {
  const picture = await scalePicture(file)
  const bytes = Array.from(picture.thumbnail, (byte) => String.fromCharCode(byte)).join('')
  return { url: await putPicture(picture), thumbnail: `data:image/jpeg;base64,${btoa(bytes)}` }
}

/** The device's storage failed to respond. The picture may still be there. */
export class PictureReadError extends InputError {}

/** The server names a picture after its bytes, so a repeated upload stores nothing more. */
export async function uploadKept(http: HouseHttp, { url }: LotImage): Promise<LotImage> {
  const picture = await readPicture(url).catch((cause: unknown) => {
    throw new PictureReadError(t`This device could not read a picture just now.`, { cause })
  })
  if (picture === undefined)
    throw new InputError(t`This device could not keep a picture. Remove it, and take it again.`)
  return await uploadScaled(http, picture)
}
