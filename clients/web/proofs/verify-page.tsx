/**
 * Checks a receipt, a bundle or a checkpoint in the browser.
 *
 * The file is not uploaded, and the check needs no connection. Source: docs/internals/spec.md LEDGER9.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { readPolicy } from '../../../protocol/ledger/checkpoint.ts'
import { requireText } from '../../../protocol/ledger/promised.ts'
import { verifyText } from '../../../protocol/ledger/verify.ts'
import { callRoute } from '../../core/api/call.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton, Field, TextField } from '../base/ui/form.tsx'
import { readPricing } from './entry-words.ts'
import { browserCrypto, faultSentence, trustedKeys } from './parts.ts'
import { Statement } from './statement.tsx'
import { PromisedTexts, ProofPage, Timeline } from './timeline.tsx'

const fileBytesMax = 2 ** 24

interface Verdict {
  readonly text: string
  readonly isBad?: boolean
  readonly proof?: Awaited<ReturnType<typeof verifyText>> | undefined
}

async function checkFile(file: File | undefined, keys: string, claim: string): Promise<Verdict> {
  if (file === undefined) return { text: t`Choose a file first.`, isBad: true }
  if (keys.trim() === '')
    return { text: t`Enter trusted keys, or press “Use the auction house’s keys”.`, isBad: true }
  if (file.size > fileBytesMax)
    return {
      text: t`This file is too large to check in a browser. Ask the auction house for its verification tool.`,
      isBad: true,
    }
  let proof: Verdict['proof']
  try {
    proof = await verifyText(browserCrypto, readPolicy(browserCrypto.sha256, keys), await file.text())
    const signers = new Set(proof.checkpoints.flatMap((one) => one.signers.map(({ name }) => name)))
    const verified = t`Verified. Signed by ${[...signers].join(', ')}.`
    if (claim === '') return { text: verified, proof }
    requireText(proof.promised, 'lot', claim)
    return { text: `${verified} ${t`The description matches.`}`, proof }
  } catch (error) {
    // If only the description differs, the proven text is shown for comparison.
    return { text: faultSentence(error), isBad: true, proof }
  }
}

export function VerifyPage(): JSX.Element {
  const { http } = useApp()
  const fileInput = useRef<HTMLInputElement>(null)
  const keys = useSignal(trustedKeys.read() ?? '')
  const description = useSignal('')
  const verdict = useSignal<Verdict>({ text: '' })

  /** A verdict applies only to the file and keys that were checked, so any edit clears it. */
  function clear(): void {
    verdict.value = { text: '' }
  }
  async function check(event: Event): Promise<void> {
    event.preventDefault()
    const pending = { text: t`Checking…` }
    verdict.value = pending
    const result = await checkFile(fileInput.current?.files?.[0], keys.value, description.value.trim())
    if (verdict.value === pending) verdict.value = result
  }
  async function fetchKeys(): Promise<void> {
    keys.value = (await callRoute(http, 'GET /ledger')).policy
    clear()
  }

  const { text, isBad, proof } = verdict.value
  return (
    <ProofPage title={t`Check a proof`}>
      <form class="panel form" onInput={clear} onSubmit={(event) => void check(event)}>
        <Field
          label={t`Receipt or bundle`}
          name="proof"
          hint={`${t`The file is checked in your browser and is not uploaded.`} ${t`It can also be the proof of a consignor’s statement.`}`}
        >
          {(control) => <input {...control} type="file" ref={fileInput} />}
        </Field>
        <Field
          label={t`Trusted keys`}
          name="keys"
          hint={`${t`Ideally, use keys that you saved before the sale. This browser will remember them.`} ${t`Empty the field to forget them.`}`}
        >
          {(control) => (
            <textarea
              {...control}
              class="proof-keys"
              rows={5}
              spellcheck={false}
              value={keys.value}
              onInput={({ currentTarget }) => {
                keys.value = currentTarget.value
                trustedKeys.write(keys.value)
              }}
            />
          )}
        </Field>
        <TextField
          label={t`Description to compare (optional)`}
          name="description"
          value={description}
          rows={3}
          hint={t`Paste the whole description to check that it is what the lot said when the bid was placed.`}
        />
        <div class="form-end">
          <button type="submit" class="button button-primary">{t`Check the proof`}</button>
          <ActionButton label={t`Use the auction house’s keys`} onPress={fetchKeys} />
        </div>
      </form>
      <p role="status" class={isBad ? 'proof-failed' : undefined}>
        {text}
      </p>
      <div class="proof-result">
        {proof?.statement && <Statement statement={proof.statement} />}
        {proof !== undefined && proof.entries.length > 0 && (
          <>
            <Timeline lines={proof.entries} lot={readPricing(proof.promised?.lot?.event)} />
            <PromisedTexts {...proof.promised} />
          </>
        )}
      </div>
    </ProofPage>
  )
}
