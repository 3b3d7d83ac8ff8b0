/**
 * Parses and writes JSON, for frames (`martillo.v1.json`) and HTTP bodies.
 *
 * Parsing never throws. An accepted value is at most `levelsMax` levels deep, so that recursing over it
 * cannot overflow the stack. Callers check the size beforehand and the fields afterwards. Source: RFC 8259,
 * spec WIRE2.
 */
import { depthMax } from '../limits.ts'

export type JsonRead =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly code: 'malformed_json' | 'too_deep'; readonly message: string }

const quote = 0x22
const backslash = 0x5c

/** Whether brackets outside strings nest deeper than `levelsMax`. The result is exact for valid JSON. */
export function isTooDeep(text: string, levelsMax: number): boolean {
  if (text.length <= levelsMax) return false
  // Most frames are one flat object.
  if (levelsMax > 0 && !text.includes('[') && !text.includes('{', 1)) return false
  let depth = 0
  let isInString = false
  for (let at = 0; at < text.length; at += 1) {
    const unit = text.charCodeAt(at)
    if (isInString) {
      if (unit === backslash) at += 1
      else if (unit === quote) isInString = false
    } else if (unit === quote) isInString = true
    else if (unit === 0x7b || unit === 0x5b) {
      depth += 1
      if (depth > levelsMax) return true
    } else if (unit === 0x7d || unit === 0x5d) depth -= 1
  }
  return false
}

/**
 * Parses JSON text. Never throws. V8's error message is not passed on, because it changes between versions.
 */
export function readJson(text: string, levelsMax: number = depthMax): JsonRead {
  if (isTooDeep(text, levelsMax))
    return {
      ok: false,
      code: 'too_deep',
      message: `at most ${levelsMax} levels of arrays and objects are allowed`,
    }
  try {
    return { ok: true, value: JSON.parse(text) as unknown }
  } catch {
    return { ok: false, code: 'malformed_json', message: 'the text is not JSON' }
  }
}

export function writeJson(value: unknown): string {
  return JSON.stringify(value)
}
