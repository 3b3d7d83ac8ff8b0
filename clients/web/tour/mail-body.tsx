/** Draws an e-mail from its parts. Its own HTML has inline styles, which the page's policy forbids. */
import type { JSX } from 'preact'
import type { DemoMail } from '../../../protocol/office/demo-mail.ts'

interface Followed {
  /** Opens a page of this site. */
  readonly onFollow: (hash: string) => void
}

export function MailBody({ mail, onFollow }: Followed & { readonly mail: DemoMail }): JSX.Element {
  return (
    <div class="tour-mail-body" lang={mail.language}>
      <p class="hint">{mail.from}</p>
      {mail.blocks.map((block, place) => (
        <Block key={place} block={block} onFollow={onFollow} />
      ))}
    </div>
  )
}

function Block({ block, onFollow }: Followed & { readonly block: DemoMail['blocks'][number] }): JSX.Element {
  if (typeof block === 'string') return <p>{block}</p>
  if ('code' in block) return <code>{block.code}</code>
  if ('amounts' in block)
    return <p>{block.amounts.map(({ amount, label }) => `${label}: ${amount}`).join('\n')}</p>
  if ('button' in block)
    return <MailLink class="button button-primary" text={block.button} url={block.url} onFollow={onFollow} />

  const isEntry = 'title' in block
  return (
    <p>
      <strong>
        {isEntry ? <MailLink text={block.title} url={block.url} onFollow={onFollow} /> : block.heading}
      </strong>
      {['', ...(isEntry ? block.details : block.lines)].join('\n')}
    </p>
  )
}

interface MailLinkProps extends Followed {
  readonly class?: string
  readonly text: string
  readonly url: string
}

/** A message names the site's public address. This browser may be signed in at another, so a link to a page keeps only its hash. */
function MailLink({ class: look, onFollow, text, url }: MailLinkProps): JSX.Element {
  const [hash] = /#\/.*/.exec(url) ?? []

  function follow(event: MouseEvent): void {
    if (hash === undefined) return
    event.preventDefault()
    onFollow(hash)
  }

  return (
    <a class={look} href={hash ?? url} onClick={follow}>
      {text}
    </a>
  )
}
