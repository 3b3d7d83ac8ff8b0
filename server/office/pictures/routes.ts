/**
 * Handlers that upload, serve and delete pictures.
 *
 * Invariant: an original counts against the byte budgets of its reader before the file is read, and a browser never treats it as
 * anything but an image. Source: docs/internals/spec.md PICTURE1 to PICTURE4.
 */

import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Drill } from '../../../lib/runtime/drill.ts'
import type { ReadFreeBytes } from '../../../lib/runtime/free-space.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { OutsideCalls } from '../../../lib/runtime/outside-calls.ts'
import { KeyedBuckets, TokenBucket } from '../../../lib/runtime/token-bucket.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { PictureStoredBody } from '../../../protocol/http/page-answers.ts'
import { pictureBytesMax } from '../../../protocol/limits.ts'
import { actsForHouse } from '../../engine/auth/auth.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import type { ClientLimits } from '../../engine/auth/client-limits.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { jsonAnswer, problemAnswer, rateAnswer } from '../../engine/http/answers.ts'
import { identityOf, invalid } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { bytesOnDisk } from './folder-store.ts'
import { openScaledCopies, openStore, type PictureStores } from './open-store.ts'
import { fileNamed, inspect, type PictureStore } from './picture.ts'
import { prepareUpload } from './prepare-upload.ts'
import type { ScaledCopies } from './scaled-copies.ts'

interface PictureContext {
  readonly config: ServerConfig
  readonly clientLimits: ClientLimits
  readonly clock: Clock
  readonly logger: Logger
  readonly readUrl: () => string
  readonly drill?: Drill | undefined
  readonly readFreeBytes?: ReadFreeBytes | undefined
  readonly pictureStores?: PictureStores | undefined
  readonly outside?: OutsideCalls | undefined
}

export function pictureHandlers(context: PictureContext) {
  const { clock, config, logger, readFreeBytes } = context
  const burst = config.pictureBytesPerDay
  const uploads = new KeyedBuckets({ perSecond: burst / 86_400, burst }, config.ratedKeysMax)
  const warnings = new TokenBucket({ perSecond: 0.1, burst: 1 }, 0)
  let opened: Promise<PictureStores> | undefined

  async function openStores(location: string): Promise<PictureStores> {
    if (context.pictureStores !== undefined) return context.pictureStores
    const originals = await openStore(location, config, readFreeBytes, context.outside)
    return { originals, copies: await openScaledCopies(location, originals, context) }
  }

  async function withStore(
    use: (store: PictureStore, copies: ScaledCopies) => Promise<HttpAnswer>,
  ): Promise<HttpAnswer> {
    if (config.pictures === undefined)
      return problemAnswer('not_found', { detail: 'picture uploads are not enabled: set MARTILLO_PICTURES' })
    opened ??= openStores(config.pictures)
    try {
      const { copies, originals } = await opened
      return await use(originals, copies)
    } catch (error) {
      if (warnings.take(clock.monotonicMs()) === 0) logger.warn('picture_store_failed', { error })
      return problemAnswer('unavailable', { detail: 'the picture store failed: try again later' })
    }
  }

  return {
    uploadPicture: (call, bytes) => {
      const storedBytes = bytesOnDisk(Math.min(bytes.length, pictureBytesMax))
      const waitMs = actsForHouse(call.identity)
        ? 0
        : uploads.take(subjectOf(identityOf(call)), clock.monotonicMs(), storedBytes)
      return waitMs > 0
        ? rateAnswer(waitMs)
        : withStore((store) => upload(store, bytes, findBaseUrl(context, call)))
    },
    readPicture: (call) => withStore((store, copies) => download(context, store, copies, call)),
    removePicture: (call) =>
      withStore(async (store, copies) => {
        const file = fileNamed(call.params['name'] ?? '')
        if (file === undefined) return problemAnswer('not_found')
        if (context.drill?.isOn === true && config.pictures?.startsWith('s3://') === true)
          return problemAnswer('unavailable', {
            detail: 'pictures in a bucket are not deleted in drill mode',
          })
        await store.remove(file)
        await copies.remove(file)
        return { status: 204, headers: {}, body: '' }
      }),
  } satisfies Partial<Handlers>
}

/** Without a public address, the best guess is the one that the uploader has used. */
function findBaseUrl({ config, readUrl }: PictureContext, { request }: Pick<Call, 'request'>): string {
  if (config.publicUrl !== undefined) return config.publicUrl.replace(/\/+$/, '')
  const isSecure = readUrl().startsWith('https:') || request.header('x-forwarded-proto') === 'https'
  const used = `${isSecure ? 'https' : 'http'}://${request.header('host')}`
  return URL.canParse(used) ? new URL(used).origin : readUrl()
}

async function upload(store: PictureStore, sent: Uint8Array, baseUrl: string): Promise<HttpAnswer> {
  // The header is checked first, so that no other format and no oversized picture reaches a decoder.
  const original = await inspect(sent)
  if ('fault' in original) return invalid(original.fault)
  const bytes = await prepareUpload(sent, original.file).catch(() => undefined)
  if (bytes === undefined)
    return invalid(
      `the picture could not be processed: export it again, with at most ${pictureBytesMax} bytes`,
    )

  const picture = await inspect(bytes)
  if ('fault' in picture) return invalid(picture.fault)
  const { file, height, width } = picture
  if ((await store.put(file, bytes)) === 'full')
    return problemAnswer('limit_exceeded', {
      detail: 'no space for pictures: free disk space, or raise MARTILLO_PICTURES_FOLDER_BYTES_MAX',
    })

  const url = `/pictures/uploads/${file.name}`
  return jsonAnswer(201, { url, absoluteUrl: baseUrl + url, width, height } satisfies PictureStoredBody)
}

async function download(
  { clientLimits, clock }: PictureContext,
  store: PictureStore,
  copies: ScaledCopies,
  call: Call<HttpQueryOf<'picture'>>,
): Promise<HttpAnswer> {
  const file = fileNamed(call.params['name'] ?? '')
  if (file === undefined) return problemAnswer('not_found')
  const holder = clientLimits.holder(call.identity, call.address)
  const { width } = call.query
  const copy = width === undefined ? undefined : await copies.get(file, Number(width))
  const waitMs = clientLimits.received(holder, (copy ?? file).byteLength, clock.monotonicMs())
  if (waitMs > 0) return rateAnswer(waitMs)
  if (copy !== undefined) return pictureAnswer(copy, 'image/webp')
  if (!clientLimits.heldBytes.hold(holder, file.byteLength)) return problemAnswer('overloaded')
  const body = await store.get(file).finally(() => clientLimits.heldBytes.release(holder, file.byteLength))
  return body === undefined ? problemAnswer('not_found') : pictureAnswer(body, file.mediaType)
}

function pictureAnswer(body: Uint8Array, mediaType: string): HttpAnswer {
  const headers = {
    'Content-Type': mediaType,
    'Cache-Control': 'public, max-age=31536000, immutable',
    'X-Content-Type-Options': 'nosniff',
    'Content-Security-Policy': "default-src 'none'; sandbox",
  }
  return { status: 200, headers, body }
}
