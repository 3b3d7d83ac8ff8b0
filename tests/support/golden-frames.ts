/**
 * Reads the golden frames in `protocol/socket/testdata`, in file order: reference WebSocket frames, as text and as
 * bytes.
 *
 * Tests check the codecs and clients against them, and the published API documents use them as examples.
 * Source: docs/internals/spec.md WIRE11.
 */
import { readFileSync } from 'node:fs'

export interface GoldenFrame {
  readonly text: string
  readonly hex: string
  readonly type: string
}

export function goldenFrames(side: 'client' | 'server'): readonly GoldenFrame[] {
  const file = readFileSync(
    new URL(`../../protocol/socket/testdata/${side}-frames.txt`, import.meta.url),
    'utf8',
  )
  const lines = file.split('\n').filter((line) => line !== '' && !line.startsWith('#'))
  const frames: GoldenFrame[] = []
  for (let at = 0; at < lines.length; at += 2) {
    const text = lines[at] as string
    frames.push({ text, hex: lines[at + 1] as string, type: (JSON.parse(text) as { type: string }).type })
  }
  return frames
}
