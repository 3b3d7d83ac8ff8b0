/** Redraws a logo as a small PNG and uploads it. PNG keeps transparency, and redrawing makes an SVG file safe to serve. */
import type { HouseHttp } from '../../../core/index.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'

/** The longer side, in pixels. */
const logoSide = 320

/** The Content-Security-Policy allows pictures from `data:` addresses, but not from `blob:` addresses. */
function readAsAddress(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(String(reader.result))
    reader.onerror = reject
    reader.readAsDataURL(file)
  })
}

/** Resolves with the logo's address. */
export async function uploadLogo(http: HouseHttp, file: File): Promise<string> {
  const image = new Image()
  try {
    image.src = await readAsAddress(file)
    await image.decode()
  } catch {
    throw new InputError(t`${file.name} cannot be read as a picture. Save it as JPEG and try again.`)
  }
  // An SVG file may have no size of its own.
  const width = image.naturalWidth || logoSide
  const height = image.naturalHeight || logoSide
  const pixels = (length: number): number => Math.ceil((length * logoSide) / Math.max(width, height))
  const canvas = new OffscreenCanvas(pixels(width), pixels(height))
  const context = canvas.getContext('2d') as OffscreenCanvasRenderingContext2D
  context.imageSmoothingQuality = 'high'
  context.drawImage(image, 0, 0, canvas.width, canvas.height)
  const blob = await canvas.convertToBlob({ type: 'image/png' })
  return (await http.uploadPicture(new Uint8Array(await blob.arrayBuffer()), blob.type)).url
}
