import { useQuery } from '@tanstack/react-query'
import { useRef, useState } from 'react'
import { nameFromFile } from '../../../../../automation/commands/text.ts'
import { nameProblem } from '../../../../../mgmt/src/core/api/name.rules.ts'
import { parseChecksum } from '../../../../../mgmt/src/storage/download/checksum.rules.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { freeName, takenNames } from '../../names.ts'
import { PoolField } from '../../volumes/PoolField.tsx'
import { imageApi } from '../image-api.ts'

const isWebUrl = (text: string) => /^https?:\/\/./i.test(text) && URL.canParse(text)

/** The last part of a URL, as a name for the image. */
function nameFromUrl(url: string, taken: ReadonlySet<string>): string {
  if (!isWebUrl(url)) return ''
  const file = new URL(url).pathname.split('/').findLast(part => part !== '')
  return file === undefined ? '' : freeName(nameFromFile(file), taken)
}

/** Asks for the URL of an image that the host downloads. */
export function ImportDialog({ onClose }: { onClose: () => void }) {
  const [url, setUrl] = useState('')
  const [ownName, setOwnName] = useState<string | null>(null)
  const [checksum, setChecksum] = useState('')
  const [poolId, setPoolId] = useState<string | null>(null)
  const [shown, setShown] = useState(false)
  const key = useRef(crypto.randomUUID())
  const images = useQuery(queries.images()).data ?? []
  const uploads = useQuery(queries.uploads()).data ?? []
  const taken = takenNames([...images, ...uploads])
  const name = ownName ?? nameFromUrl(url.trim(), taken)
  const issues = {
    url: isWebUrl(url.trim()) ? undefined : 'Enter a URL that begins with https:// or http://.',
    name: nameProblem(name),
    checksum:
      checksum.trim() === '' || parseChecksum(checksum)
        ? undefined
        : 'Enter a SHA-256 (64 digits) or a SHA-512 (128 digits).',
  }
  const start = useAction({
    title: `Import ${name}`,
    run: () => {
      const body = { name, url: url.trim(), ...(checksum.trim() && { checksum }), ...(poolId !== null && { poolId }) }
      return imageApi.import(body, key.current)
    },
    refresh: [['uploads'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const refused = fieldErrors(start.error)
  const errorOf = (field: keyof typeof issues) => refused[field] ?? (shown ? issues[field] : undefined)
  const submit = () => {
    setShown(true)
    if (Object.values(issues).some(Boolean)) return
    if (start.isError) key.current = crypto.randomUUID()
    start.mutate()
  }
  return (
    <FormDialog
      onClose={onClose}
      title="Import from URL"
      description="The host downloads the file. You can close this window in the meantime."
      action="Import"
      submit={start}
      onSubmit={submit}
    >
      <Field label="URL" error={errorOf('url')} required>
        <Input
          inputMode="url"
          placeholder="https://"
          value={url}
          onChange={event => setUrl(event.target.value)}
          autoComplete="off"
        />
      </Field>
      <Field label="Name" error={errorOf('name')} required>
        <Input value={name} onChange={event => setOwnName(event.target.value)} />
      </Field>
      <Field
        label="Checksum"
        error={errorOf('checksum')}
        hint="SHA-256 or SHA-512. If empty, the host looks for SHA256SUMS or SHA512SUMS next to the file. Plain HTTP needs a checksum."
      >
        <Input value={checksum} onChange={event => setChecksum(event.target.value)} autoComplete="off" />
      </Field>
      <PoolField content="images" value={poolId} onChange={setPoolId} />
    </FormDialog>
  )
}
