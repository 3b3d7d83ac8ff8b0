/**
 * Parses the subset of Markdown that a seller's text may use. lot/description.tsx renders the result.
 *
 * The subset is paragraphs, headings, lists, `*emphasis*`, `**strong**`, `[links](https://…)` and `\*`.
 * Everything else, including HTML, is plain text. Links must be https, markup does not nest, and parsing
 * takes linear time.
 * Source: https://spec.commonmark.org/0.31.2/; docs/internals/spec.md SALE11.
 */

export type Span =
  | string
  | { readonly form: 'em' | 'strong'; readonly text: string }
  | { readonly form: 'link'; readonly text: string; readonly url: string }

export type Block =
  | { readonly form: 'heading' | 'paragraph'; readonly spans: readonly Span[] }
  | { readonly form: 'list'; readonly isNumbered: boolean; readonly items: readonly (readonly Span[])[] }

/**
 * Matches an escaped character, emphasis or a link. Each part stops at its next delimiter, so no text is
 * scanned twice.
 */
const forms =
  /\\([!-/:-@[-`{-~])|(\*{1,2})(?=[^\s*])([^*]*[^\s*])\2(?!\*)|\[([^[\]]{1,200})\]\((https:\/\/[^\s()<>"\\]{1,1000})\)/g

const unescaped = (text: string): string => text.replace(/\\([!-/:-@[-`{-~])/g, '$1')

export function spansOf(text: string): Span[] {
  const spans: Span[] = []
  let plain = ''
  let from = 0
  const add = (span: Span): void => {
    if (plain !== '') spans.push(plain)
    plain = ''
    spans.push(span)
  }
  forms.lastIndex = 0
  for (let found = forms.exec(text); found !== null; found = forms.exec(text)) {
    const [whole, escaped, asterisks, stressed = '', label = '', url] = found
    // Emphasis never starts after an asterisk. A lookbehind would say so too, but needs iOS 16.4.
    if (asterisks !== undefined && text[found.index - 1] === '*') {
      forms.lastIndex = found.index + 1
      continue
    }
    plain += text.slice(from, found.index)
    from = found.index + whole.length
    if (escaped !== undefined) plain += escaped
    else if (url !== undefined) add({ form: 'link', text: unescaped(label), url })
    else add({ form: asterisks === '*' ? 'em' : 'strong', text: unescaped(stressed) })
  }
  plain += text.slice(from)
  if (plain !== '') spans.push(plain)
  return spans
}

interface Lines {
  readonly form: 'heading' | 'paragraph' | 'bullets' | 'numbers'
  /** One text per list item, or a single text for a heading or paragraph. */
  readonly texts: string[]
}

/**
 * Returns the block that a line starts, if any. A numbered list must start at 1, so that a paragraph can
 * start with a year.
 */
function begunBy(line: string, last: Lines | undefined): Lines | undefined {
  const heading = /^#{1,6}\s+(.+)$/.exec(line)?.[1]
  if (heading !== undefined) return { form: 'heading', texts: [heading] }
  const bullet = /^[-*+]\s+(.+)$/.exec(line)?.[1]
  if (bullet !== undefined) return { form: 'bullets', texts: [bullet] }
  const [, number, item] = /^(\d{1,3})[.)]\s+(.+)$/.exec(line) ?? []
  const isNext = number === '1' || last?.form === 'numbers'
  return item !== undefined && isNext ? { form: 'numbers', texts: [item] } : undefined
}

export function markdownOf(text: string): readonly Block[] {
  const blocks: Lines[] = []
  let isOpen = false
  for (const line of text.split(/\r\n?|\n/).map((one) => one.trim())) {
    const last = blocks.at(-1)
    const begun = line === '' ? undefined : begunBy(line, last)
    const isList = begun?.form === 'bullets' || begun?.form === 'numbers'
    if (line === '') isOpen = false
    else if (begun !== undefined && isList && last?.form === begun.form) last.texts.push(...begun.texts)
    else if (begun !== undefined) blocks.push(begun)
    else if (isOpen && last !== undefined && last.form !== 'heading')
      last.texts.push(`${last.texts.pop()} ${line}`)
    else blocks.push({ form: 'paragraph', texts: [line] })
    if (line !== '') isOpen = true
  }
  return blocks.map(({ form, texts }) =>
    form === 'heading' || form === 'paragraph'
      ? { form, spans: spansOf(texts[0] ?? '') }
      : { form: 'list', isNumbered: form === 'numbers', items: texts.map(spansOf) },
  )
}
