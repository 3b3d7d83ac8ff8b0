/** Gives a message about an independent seller's sale the house's subject, and names the seller. Source: docs/internals/spec.md SHARE1. */
import { isolate, layOutMail, type MailContent } from '../../../lib/mail/layout.ts'
import type { NoticeSeller } from '../../../protocol/office/mail.ts'
import type { MailKind } from '../../../protocol/office/mail-kinds.ts'
import type { News } from './news.ts'

/** The kind of the news that was found, or for a letter the kind of its notice. */
type Topic = MailKind | News['kind']

interface Wording {
  readonly subjects: Partial<Record<Topic, string>>
  readonly otherSubject: string
  readonly introduce: (seller: string, subject: string) => string
}

const english: Wording = {
  subjects: {
    OUTBID: 'You have been outbid',
    CLOSING_SOON: 'Bidding closes soon',
    SALE_STARTED: 'A live sale has started',
    LOT_COMING_UP: 'A lot is coming up',
    LOT_CALLED: 'A lot is being sold now',
    WON_AUCTION: 'You won a lot',
    PADDLE_APPROVED: 'Your paddle is approved',
    INVOICE: 'An invoice for your purchase',
    RECEIPT: 'A receipt for your payment',
    REMINDER: 'A reminder from a seller',
    OFFER: 'An offer from a seller',
    STATEMENT: 'Your statement',
  },
  otherSubject: 'News about a sale that you joined',
  introduce: (seller, subject) =>
    `This message is about a sale by “${seller}”, an independent seller, who wrote its titles and notes.\nTopic: ${subject}`,
}

const spanish: Wording = {
  subjects: {
    OUTBID: 'Han superado tu puja',
    CLOSING_SOON: 'Las pujas cierran pronto',
    SALE_STARTED: 'Ha empezado una subasta en vivo',
    LOT_COMING_UP: 'Un lote está a punto de salir',
    LOT_CALLED: 'Se está subastando un lote',
    WON_AUCTION: 'Has ganado un lote',
    PADDLE_APPROVED: 'Tu paleta está aprobada',
    INVOICE: 'Una factura de tu compra',
    RECEIPT: 'Un recibo de tu pago',
    REMINDER: 'Un recordatorio de un vendedor',
    OFFER: 'Una oferta de un vendedor',
    STATEMENT: 'Tu liquidación',
  },
  otherSubject: 'Novedades de una venta en la que participas',
  introduce: (seller, subject) =>
    `Este mensaje trata de una venta de «${seller}», un vendedor independiente, que ha escrito sus títulos y notas.\nAsunto: ${subject}`,
}

/** A seller chooses their name too, so it stays out of the subject. */
export function attributeToSeller<Content extends MailContent>(
  content: Content,
  topic: Topic,
  seller: NoticeSeller | undefined,
): Content {
  const { draft, language } = content
  if (seller === undefined || draft === undefined) return content

  const words = language === 'es' ? spanish : english
  const subject = words.subjects[topic] ?? words.otherSubject
  const introduction = words.introduce(isolate(seller.name), isolate(draft.subject))
  return {
    ...content,
    ...layOutMail({ ...draft, subject, heading: subject, blocks: [introduction, ...draft.blocks] }),
  }
}
