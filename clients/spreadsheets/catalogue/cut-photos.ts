/**
 * Recognises a photo whose copy or download was interrupted. Many decoders accept one, and draw the missing part grey.
 *
 * The file's parts are followed to the picture's end, because its last bytes prove nothing: phones append videos and
 * previews, and a JPEG's thumbnail has an end marker of its own.
 * Sources: ITU T.81 annex B, the PNG specification and the WebP container specification.
 */

const hasText = (bytes: Uint8Array, text: string, at = 0): boolean =>
  String.fromCharCode(...bytes.subarray(at, at + text.length)) === text

/** Returns false for a file that is not JPEG, PNG or WebP. */
export function isCutShort(content: ArrayBuffer): boolean {
  const bytes = new Uint8Array(content)
  const view = new DataView(content)

  if (hasText(bytes, '\xff\xd8\xff')) return !hasJpegEnd(bytes, view)
  if (hasText(bytes, '\x89PNG\r\n\x1a\n')) return !hasPngEnd(bytes, view)
  return hasText(bytes, 'RIFF') && hasText(bytes, 'WEBP', 8) && 8 + view.getUint32(4, true) > bytes.length
}

function hasJpegEnd(bytes: Uint8Array, view: DataView): boolean {
  for (let at = 2; at >= 0; at = bytes.indexOf(0xff, at + 1)) {
    const marker = bytes[at + 1] ?? 0
    if (marker === 0xd9) return true

    // Padding, escaped 0xFF bytes and restart markers have no length.
    const isSegment = marker >= 0xc0 && marker !== 0xff && (marker < 0xd0 || marker > 0xd8)
    if (isSegment && at + 4 <= bytes.length) at += 1 + view.getUint16(at + 2)
  }
  return false
}

function hasPngEnd(bytes: Uint8Array, view: DataView): boolean {
  for (let at = 8; at + 12 <= bytes.length; at += 12 + view.getUint32(at))
    if (hasText(bytes, 'IEND', at + 4)) return true
  return false
}
