/** The continuous backup's form. Its encryption key is created in the browser, so the server never sees the private half. */

import type { JSX } from 'preact'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { download } from '../../proofs/parts.ts'
import { tGuests } from '../../staff/house-words.ts'
import { SelectField } from '../../staff/parts.tsx'
import { type PartProps, SetupPanel, useFields } from './setup-panel.tsx'

const scheme = /^s3:\/\//

export function BackupSetup(props: PartProps<'backup'>): JSX.Element {
  const { location = '', on } = props.status
  const kind = location === '' || scheme.test(location) ? 'bucket' : 'folder'
  const { bind, clear, read, secret, text } = useFields(props.status, {
    kind,
    [kind]: location.replace(scheme, ''),
  })
  const isBucket = bind('kind').value === 'bucket'
  const hasKey = bind('recipient').value !== ''
  async function createKey(): Promise<void> {
    if (!isSecureContext)
      throw new InputError(
        t`To create a key, open this page over HTTPS, or at 127.0.0.1 on the server itself.`,
      )
    const { generateX25519Identity, identityToRecipient } = await import('age-encryption')
    const identity = await generateX25519Identity()
    const recipient = await identityToRecipient(identity)
    download('backup-key.txt', [`# public key: ${recipient}\n${identity}\n`])
    bind('recipient').value = recipient
  }
  function readBody(): object {
    const { bucket = '', folder } = read('bucket', 'folder')
    if (!isBucket) return { location: folder, ...read('recipient') }
    return {
      location: `s3://${bucket.replace(scheme, '')}`,
      ...read('endpoint', 'region', 'accessKeyId', 'secretAccessKey', 'recipient'),
    }
  }
  const destination =
    location === '' ? t`The continuous backup is set up.` : t`The backup goes to ${location}.`
  return (
    <SetupPanel
      {...props}
      part="backup"
      title={t`Backup`}
      summary={on ? destination : t`This server knows of no continuous backup.`}
      passed={t`A test file was written and read back.`}
      readBody={readBody}
      onSaved={clear}
    >
      <SelectField
        label={t`Keep the backup in`}
        name="kind"
        value={bind('kind')}
        options={[
          ['bucket', t`S3-compatible storage`],
          ['folder', t`A folder on the server, such as a USB drive`],
        ]}
      />
      {isBucket ? (
        <>
          {text('bucket', t`Bucket`, { required: true })}
          <div class="setup-fields">
            {text('endpoint', t`Endpoint`, { hint: t`Your provider’s S3 address. Leave it empty for AWS.` })}
            {text('region', t`Region`, { optional: true })}
            {text('accessKeyId', t`Access key ID`, { required: true })}
            {secret('secretAccessKey', t`Secret access key`)}
          </div>
        </>
      ) : (
        text('folder', t`Full path of the folder`, { required: true })
      )}
      {text('recipient', t`Public encryption key`, {
        optional: true,
        hint: hasKey
          ? t`Keep backup-key.txt away from the server. Without that file, nobody can restore the backup.`
          : tGuests`Without a key, anyone who gets the backup can read your guests’ details.`,
      })}
      {!hasKey && (
        <div class="actions">
          <ActionButton label={t`Create and download a key`} onPress={createKey} />
        </div>
      )}
    </SetupPanel>
  )
}
