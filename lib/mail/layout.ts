/** Lays out an e-mail as plain text and as HTML. Every input is plain text, and is escaped here. */
import { darkenForText } from '../runtime/colour.ts'

export type MailLanguage = 'en' | 'es'

export type MailBlock =
  /** A paragraph. Its line breaks are kept. */
  | string
  /** A code for the reader to type, shown large. */
  | { readonly code: string }
  | { readonly button: string; readonly url: string }
  /** An entry in a list, such as a lot, with details below its linked title. `picture` is an absolute URL. */
  | {
      readonly title: string
      readonly url: string
      readonly details: readonly string[]
      readonly picture?: string | undefined
    }
  | { readonly heading: string; readonly lines: readonly string[] }
  /** A table of formatted amounts. */
  | {
      readonly amounts: readonly {
        readonly label: string
        readonly amount: string
        readonly isStrong?: boolean
      }[]
    }

export interface MailDraft {
  readonly language: MailLanguage
  /** Shown above the heading. Default: Martillo. */
  readonly organisation?: string | undefined
  /** The reader's name, for the greeting. */
  readonly name?: string | undefined
  readonly subject: string
  /** Default: the subject. */
  readonly heading?: string | undefined
  readonly blocks: readonly MailBlock[]
  /** The site's address, for a logo that is stored there. */
  readonly baseUrl?: string | undefined
  readonly unsubscribeUrl?: string | undefined
}

export interface MailLook {
  /** As `#rrggbb`. */
  readonly colour?: string | undefined
  /** A PNG file. It travels with the message, so it also shows where the server cannot be reached. */
  readonly logo?: { readonly bytes: Uint8Array; readonly width: number; readonly height: number } | undefined
  /** The logo's address, which is used if its file cannot be read. */
  readonly logoAddress?: string | undefined
}

export const logoContentId = 'logo@martillo'

export interface MailContent {
  /** The mailer lays it out again in the organisation's look. */
  readonly draft?: MailDraft
  readonly language: MailLanguage
  readonly subject: string
  readonly text: string
  readonly html: string
  readonly unsubscribeUrl?: string | undefined
}

const words = {
  en: { greeting: (name: string) => `Hello ${name},`, unsubscribe: 'Unsubscribe from these messages' },
  es: { greeting: (name: string) => `Hola, ${name}:`, unsubscribe: 'Dejar de recibir estos mensajes' },
}

export function escapeHtml(value: string): string {
  return value.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`)
}

/** Keeps a name on one line, and stops right-to-left text from reordering the sentence around it. */
export function isolate(value: string): string {
  const line = value.replace(/[\p{Cc}\s\u202a-\u202e\u2066-\u2069]+/gu, ' ').trim()
  return /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/.test(line) ? `\u2068${line}\u2069` : line
}

const titleLengthMax = 50

/**
 * The subject and heading of a message about one thing, whose body has the whole title. The subject cuts a long title
 * between words, and the heading then uses `shortName`, if there is one.
 */
export function nameMail(
  say: (name: string) => string,
  title: string,
  shortName?: string,
): Pick<MailDraft, 'subject' | 'heading'> {
  const characters = [...title]
  if (characters.length <= titleLengthMax) return { subject: say(isolate(title)) }
  const start = characters.slice(0, titleLengthMax).join('')
  const cut = start.replace(/(?<=.{20})[\s,;:]+\S*$/u, '')
  return { subject: say(isolate(`${cut}…`)), heading: shortName && say(shortName) }
}

/** For a header. Also breaks up `=?…?=`, which a mail program would decode as an encoded word. */
export function toOneLine(value: string): string {
  return value
    .replace(/[\p{Cc}\s]+/gu, ' ')
    .replaceAll('=?', '=\u200b?')
    .trim()
}

function formatLogo({ logo, logoAddress = '' }: MailLook, baseUrl = ''): string {
  const style = 'alt="" style="display:block;max-width:100%;margin:0 0 12px"'
  if (logo !== undefined) {
    const width = Math.ceil(Math.min(200, (56 * logo.width) / logo.height))
    return `<img src="cid:${logoContentId}" width="${width}" ${style}>`
  }
  const url = logoAddress.startsWith('/') ? baseUrl + logoAddress : logoAddress
  return url.startsWith('http') ? `<img src="${escapeHtml(url)}" height="48" ${style}>` : ''
}

/** The body of a message, with its greeting. */
export function listBlocks({ blocks, language, name }: MailDraft): readonly MailBlock[] {
  return name ? [words[language].greeting(isolate(name)), ...blocks] : blocks
}

export function layOutMail(draft: MailDraft, look: MailLook = {}): MailContent {
  const { language, subject, heading = subject, unsubscribeUrl } = draft
  const { unsubscribe } = words[language]
  const organisation = isolate(draft.organisation || 'Martillo')
  const blocks = listBlocks(draft)
  const text = [
    ...blocks.map(formatText),
    `-- \n${organisation}${unsubscribeUrl === undefined ? '' : `\n${unsubscribe}: ${unsubscribeUrl}`}\n`,
  ].join('\n\n')
  const footer =
    unsubscribeUrl === undefined
      ? ''
      : `<p style="margin:16px 0 0;font-size:13px;text-align:center"><a href="${escapeHtml(unsubscribeUrl)}" style="color:#57534e">${unsubscribe}</a></p>`
  const band = look.colour === undefined ? '' : `;border-top:6px solid ${escapeHtml(look.colour)}`
  const accent = darkenForText(look.colour ?? '#1c1917')
  const html = `<!doctype html>
<html lang="${language}">
<head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1"><title>${escapeHtml(subject)}</title></head>
<body style="margin:0;padding:16px;background:#f5f5f4;color:#1c1917;font:16px/1.5 system-ui,Arial,sans-serif">
<div style="max-width:520px;margin:0 auto;padding:24px;background:#fff;border-radius:8px;overflow-wrap:anywhere${band}">
${formatLogo(look, draft.baseUrl)}<p style="margin:0;color:#57534e;font-size:14px">${escapeHtml(organisation)}</p>
<h1 style="margin:4px 0 16px;font-size:${heading.length > 60 ? 18 : 22}px;line-height:1.3">${escapeHtml(heading)}</h1>
${blocks.map((block) => formatHtml(block, accent)).join('\n')}
</div>
${footer}
</body>
</html>
`
  return { draft, language, subject, text, html, unsubscribeUrl }
}

function formatText(block: MailBlock): string {
  if (typeof block === 'string') return block
  if ('code' in block) return block.code
  if ('button' in block) return `${block.button}: ${block.url}`
  if ('heading' in block) return [`${block.heading}:`, ...block.lines].join('\n')
  if ('amounts' in block) return block.amounts.map(({ label, amount }) => `${label}: ${amount}`).join('\n')
  return [block.title, ...block.details, block.url].join('\n')
}

function formatHtml(block: MailBlock, accent: string): string {
  if (typeof block === 'string') return `<p>${escapeHtml(block).replaceAll('\n', '<br>')}</p>`
  if ('code' in block)
    return `<p style="font:bold 32px monospace;letter-spacing:4px">${escapeHtml(block.code)}</p>`
  if ('heading' in block)
    return `<p><strong>${escapeHtml(block.heading)}</strong><br>${block.lines.map(escapeHtml).join('<br>')}</p>`
  if ('amounts' in block) {
    const rows = block.amounts.map(({ label, amount, isStrong }) => {
      const style = `padding:6px 0;border-top:1px solid #d6d3d1;vertical-align:top${isStrong ? ';font-weight:bold' : ''}`
      return `<tr><td style="${style}">${escapeHtml(label)}</td><td style="${style};padding-left:12px;text-align:right;white-space:nowrap">${escapeHtml(amount)}</td></tr>`
    })
    return `<table style="width:100%;margin:16px 0;border-collapse:collapse;font:inherit">\n${rows.join('\n')}\n</table>`
  }
  const href = `href="${escapeHtml(block.url)}"`
  if ('button' in block)
    return `<p style="margin:24px 0 8px"><a ${href} style="display:inline-block;padding:12px 20px;border-radius:6px;background:${accent};color:#fff;font-weight:bold;text-decoration:none">${escapeHtml(block.button)}</a></p>`
  const details = block.details.map((line) => `<br>${escapeHtml(line)}`).join('')
  const entry = `<a ${href} style="color:#1c1917;font-weight:bold">${escapeHtml(block.title)}</a>${details}`
  const frame = 'border:1px solid #d6d3d1;border-radius:6px'
  if (block.picture === undefined) return `<p style="padding:12px;${frame}">${entry}</p>`

  const picture = `<img src="${escapeHtml(block.picture)}" width="80" alt="" style="display:block;border-radius:4px">`
  return `<table role="presentation" style="width:100%;margin:16px 0;${frame};font:inherit"><tr><td width="80" style="padding:12px 0 12px 12px;vertical-align:top">${picture}</td><td style="padding:12px;vertical-align:top">${entry}</td></tr></table>`
}
