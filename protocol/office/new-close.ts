/** The close that a sale or a single item has after a long interruption, as e-mail, texts and push state it. */
import { formatTime } from '../values/local-formats.ts'
import type { NewClose } from './mail.ts'

// The Spanish avoids the accents that the cheaper encoding of texts lacks.
const words = {
  en: {
    all: (time: string) => `After an interruption, bidding now closes ${time}.`,
    first: (time: string) => `After an interruption, lots now close from ${time}.`,
    missing: (time: string) => `Bids and results since ${time} may be missing, so please check yours.`,
  },
  es: {
    all: (time: string) => `Tras un corte, las pujas cierran el ${time}.`,
    first: (time: string) => `Tras un corte, los lotes cierran a partir del ${time}.`,
    missing: (time: string) => `Pueden faltar pujas y resultados desde el ${time}. Revisa los tuyos.`,
  },
}

export function describeNewClose(close: NewClose, language: keyof typeof words): string {
  const { bidsMissingFromMs, closesAtMs, isFirst, timeZone } = close
  const { all, first, missing } = words[language]
  const format = (atMs: number): string => formatTime(atMs, timeZone, language).replace(/\s/g, ' ')

  const news = (isFirst ? first : all)(format(closesAtMs))
  return bidsMissingFromMs === undefined ? news : `${news} ${missing(format(bidsMissingFromMs))}`
}
