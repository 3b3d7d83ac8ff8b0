/**
 * An auction's description: text, named facts and provenance.
 *
 * Text is never treated as HTML (see markdown.ts). A malformed detail is shown as a plain fact or left out.
 * Source: docs/reference/protocol.md, "What a lot is"; docs/internals/spec.md SALE10, SALE11.
 */
import type { ComponentChildren, JSX } from 'preact'
import { detailsOf, type LotDetails } from '../../../protocol/auctions/lot-details.ts'
import { type Block, markdownOf, type Span } from '../base/markdown.ts'
import { locale, t } from '../base/text.ts'
import { Terms } from '../base/ui/terms.tsx'
import { byPreference, factsOf, languageName, seen, writtenIn } from './lot-description.ts'
import { Pictures } from './pictures.tsx'
import './description.css'

interface DescriptionProps {
  readonly item: unknown
  readonly currency: string
  /** Leaves out the pictures and the estimate, which the lot's page shows elsewhere. */
  readonly isTextOnly?: boolean
}

/** Its element is empty if there is nothing to show. */
export function Description({ item, currency, isTextOnly = false }: DescriptionProps): JSX.Element {
  const { description = writtenIn(item), images = [], provenance = [] } = detailsOf(item)
  const facts = factsOf({ currency, item }).filter(([name]) => !(isTextOnly && name === t`Estimate`))
  return (
    <div class="lot-description">
      {!isTextOnly && images.length > 0 && <Pictures item={item} />}
      {renderTexts(description)}
      {facts.length > 0 && <Terms rows={facts} />}
      {provenance.length > 0 && (
        <>
          <h2>{t`Provenance`}</h2>
          <ul class="lot-provenance">
            {provenance.map((one, at) => (
              <li key={at}>{seen(one)}</li>
            ))}
          </ul>
        </>
      )}
    </div>
  )
}

/** Shows the text in the reader's language, with the other languages collapsed. */
function renderTexts(description: NonNullable<LotDetails['description']>): ComponentChildren {
  if (typeof description === 'string') return renderMarkdown(description)
  return byPreference(description, [locale ?? [], navigator.languages].flat()).map(([language, text], at) =>
    at === 0 ? (
      <div key={language} lang={language}>
        {renderMarkdown(text)}
      </div>
    ) : (
      <details key={language} lang={language}>
        <summary>{languageName(language)}</summary>
        {renderMarkdown(text)}
      </details>
    ),
  )
}

const renderMarkdown = (text: string): ComponentChildren => markdownOf(seen(text)).map(renderBlock)

function renderBlock(block: Block): JSX.Element {
  if (block.form !== 'list') {
    const Text = block.form === 'heading' ? 'h2' : 'p'
    return <Text>{block.spans.map(renderSpan)}</Text>
  }
  const List = block.isNumbered ? 'ol' : 'ul'
  return (
    <List>
      {block.items.map((spans, at) => (
        <li key={at}>{spans.map(renderSpan)}</li>
      ))}
    </List>
  )
}

function renderSpan(span: Span): ComponentChildren {
  if (typeof span === 'string') return span
  if (span.form !== 'link') return <span.form>{span.text}</span.form>
  return (
    <a href={span.url} target="_blank" rel="noopener noreferrer nofollow">
      {span.text}
    </a>
  )
}
