/** An e-mail that a demo has kept instead of sending it, as the parts from which it would be laid out. */
import { z } from 'zod'
import { language } from '../values/contact-fields.ts'
import { instantMs } from '../values/fields.ts'

const lines = z.array(z.string()).readonly()
const amountRow = z.strictObject({
  label: z.string(),
  amount: z.string(),
  isStrong: z.boolean().exactOptional(),
})

const block = z.union([
  z.string(),
  z.strictObject({ code: z.string() }),
  z.strictObject({ button: z.string(), url: z.string() }),
  z.strictObject({ title: z.string(), url: z.string(), details: lines, picture: z.string().optional() }),
  z.strictObject({ heading: z.string(), lines }),
  z.strictObject({ amounts: z.array(amountRow).readonly() }),
])

export const demoMail = z.strictObject({
  id: z.string(),
  at: instantMs,
  to: z.string(),
  from: z.string().describe('The name of the organisation'),
  language,
  subject: z.string(),
  blocks: z.array(block).readonly().describe('Paragraphs, links and tables. Every text is plain text'),
})
export type DemoMail = z.infer<typeof demoMail>
