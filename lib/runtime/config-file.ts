/**
 * Parses the file of `--config`. Every line is a setting, a comment, blank, or an error that names the line.
 *
 * Values are read as Node's `--env-file` reads them. Node's parser and dotenv are not used, because both skip or merge
 * lines that they do not understand, and neither reports line numbers.
 */
import { ConfigError, findNearest } from './config.ts'

export interface FileSetting {
  readonly value: string
  /** As `martillo.env:12`. */
  readonly origin: string
}

export interface ConfigFile {
  readonly settings: ReadonlyMap<string, FileSetting>
  /** Lines that are valid but probably not what their author meant. */
  readonly warnings: readonly string[]
}

/** Variables that are read by libraries or the system, and are not declared as settings. */
const libraryVariable = /^(AWS_|OTEL_|UWS_|XDG_|PG[A-Z]+$|(TZ|TMPDIR|NO_COLOR|NODE_ENV)$)/
const assignment = /^\s*(?:export\s+)?([\w.-]+)\s*=[ \t]*(.*)$/s
/** Finds a setting that has ended up inside the value of another. */
const swallowedSetting = /(?:^|\s)#?(?:MARTILLO|AWS|OTEL|SQS)_\w+\s*=/

/**
 * `known` holds the variables of all roles. Throws ConfigError with every invalid line.
 * No message contains a value, because it may be a secret.
 */
export function parseConfigFile(bytes: Uint8Array, file: string, known: ReadonlySet<string>): ConfigFile {
  const lines = decode(bytes, file).split(/\r*\n|\r/)
  const settings = new Map<string, FileSetting>()
  const errors: string[] = []
  const warnings: string[] = []
  for (let index = 0; index < lines.length; index++) {
    const line = lines[index] as string
    if (/^\s*(#|$)/.test(line)) continue
    const origin = `${file}:${index + 1}`
    const [, name, rest = ''] = assignment.exec(line) ?? []
    if (name === undefined) {
      errors.push(`${origin}: expected NAME=value, or a comment that starts with #`)
      continue
    }
    const read = /^["'`]/.test(rest) ? readQuoted(rest, lines, index) : readUnquoted(rest)
    index += read.extraLines ?? 0
    const { value = '' } = read
    for (const { error, warning } of [checkName(name, known), read]) {
      if (error !== undefined) errors.push(`${origin}: ${name} ${error}`)
      if (warning !== undefined) warnings.push(`${origin}: ${name} ${warning}`)
    }
    if (value.includes('\uFFFD')) errors.push(`${origin}: ${name} is not UTF-8 text (save the file as UTF-8)`)
    const earlier = settings.get(name)
    if (earlier !== undefined && earlier.value !== value)
      warnings.push(`${origin}: ${name} is set again, so ${earlier.origin} is ignored`)
    settings.set(name, { value, origin })
  }
  if (errors.length > 0) throw new ConfigError(errors)
  return { settings, warnings }
}

/** Invalid bytes become U+FFFD and are no error here, because a comment may be in any encoding. */
function decode(bytes: Uint8Array, file: string): string {
  const mark = Buffer.from(bytes.subarray(0, 2)).toString('hex')
  const text = new TextDecoder({ fffe: 'utf-16le', feff: 'utf-16be' }[mark] ?? 'utf-8').decode(bytes)
  const nul = text.indexOf('\0')
  if (nul === -1) return text
  const line = text.slice(0, nul).split('\n').length
  throw new ConfigError([`${file}:${line}: not UTF-8 text (save the file as UTF-8)`])
}

/** Both messages continue a sentence that starts with the variable's name. */
interface Finding {
  readonly error?: string
  readonly warning?: string
}

interface Value extends Finding {
  readonly value?: string
  /** Following lines that belong to the value. */
  readonly extraLines?: number
}

function readUnquoted(text: string): Value {
  const [beforeComment = ''] = text.split('#', 1)
  const value = beforeComment.replace(/[ \t]+$/, '')
  if (swallowedSetting.test(value)) return { error: 'is followed by another setting: write one per line' }
  if (/^(~\/|\$[A-Z_]+(\/|$))|\$\{\w+\}/.test(value))
    return { value, warning: 'is used as written: ~ and $NAME are not expanded' }
  if (beforeComment === text || /[ \t]$/.test(beforeComment) || /^#(\s|$)/.test(text)) return { value }
  return { value, warning: 'ends at the #, which starts a comment: quote the value if the # is part of it' }
}

/** `text` starts with the quote, on the line with the given index. */
function readQuoted(text: string, lines: readonly string[], index: number): Value {
  const quote = text.charAt(0)
  const unclosed = { error: `has no closing quote (${quote})` }
  const parts = [text.slice(1)]
  while (!parts.at(-1)?.includes(quote)) {
    const next = lines[index + parts.length]
    if (next === undefined || swallowedSetting.test(next)) return unclosed
    parts.push(next)
  }
  const quoted = parts.join('\n')
  const end = quoted.indexOf(quote)
  if (!/^;?\s*(#|$)/.test(quoted.slice(end + 1)))
    return parts.length > 1
      ? unclosed
      : {
          error: 'has text after its closing quote (to include a quote, enclose the value in the other kind)',
        }
  const value = quoted.slice(0, end)
  return { value: quote === '"' ? value.replaceAll('\\n', '\n') : value, extraLines: parts.length - 1 }
}

/** A file may be shared with other programs, so a name that resembles no setting is only a warning. */
function checkName(name: string, known: ReadonlySet<string>): Finding {
  if (known.has(name) || libraryVariable.test(name)) return {}
  const usual = name.toUpperCase().replace(/[.-]/g, '_')
  const nearest = findNearest(usual, known)
  if (nearest !== undefined) return { error: `is not a setting; did you mean ${nearest}?` }
  if (name.startsWith('MARTILLO_')) return { error: 'is not a setting (martillo check-config lists them)' }
  const hint = known.has(`MARTILLO_${usual}`) ? `; did you mean MARTILLO_${usual}?` : ''
  return { warning: `is not a Martillo setting${hint}` }
}
