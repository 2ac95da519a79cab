import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { nameFromFile } from '../../../../../automation/commands/text.ts'
import { contentLabel, contentOfFile } from '../../../api/file-content.ts'
import { queries } from '../../../api/queries.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { formatBytes, plural } from '../../../util/units.ts'
import { freeName, takenNames, uploadNameProblem } from '../../names.ts'
import { PoolField } from '../../volumes/PoolField.tsx'
import { rememberedFiles } from './remembered.ts'
import { fingerprint, unfinishedFor } from './upload-items.ts'
import { type NewUpload, startUploads } from './uploader.ts'

type Props = { files: readonly File[]; onClose: () => void }
type Row = NewUpload & { label: string }
type Refused = { file: File; reason: string }

/**
 * Inspects files and asks for their names before anything is sent. Waits for the existing names, to suggest free ones.
 */
export function UploadDialog({ files, onClose }: Props) {
  const images = useQuery(queries.images()).data
  const uploads = useQuery(queries.uploads()).data
  const contents = useQuery({
    queryKey: ['file-contents', files.map(fingerprint)],
    queryFn: async () => await Promise.all(files.map(contentOfFile)),
    networkMode: 'always',
    gcTime: 0,
  }).data
  if (!images || !uploads || !contents) return null
  const taken = takenNames([...images, ...uploads])
  const remembered = rememberedFiles()
  const rows: Row[] = []
  const refused: Refused[] = []
  for (const [index, file] of files.entries()) {
    const content = contents[index]
    if (content === undefined) continue
    if ('refusal' in content) {
      refused.push({ file, reason: content.refusal })
      continue
    }
    const plain = nameFromFile(file.name)
    const continues = unfinishedFor(file, plain, uploads, remembered)
    const name = continues?.name ?? freeName(plain, taken)
    taken.add(name.toLowerCase())
    const kind = content.kind === 'iso' ? 'iso' : 'disk'
    rows.push({ file, name, kind, poolId: null, continues, label: contentLabel(content) })
  }
  return <Names initial={rows} refused={refused} taken={takenNames([...images, ...uploads])} onClose={onClose} />
}

type NamesProps = { initial: Row[]; refused: Refused[]; taken: ReadonlySet<string>; onClose: () => void }

function hintOf({ file, continues, label }: Row): string {
  const begin = continues ? `Resumes at ${formatBytes(continues.offset)} of` : `${file.name},`
  const warning = /-flat\.vmdk$/i.test(file.name)
    ? '. If its VM has snapshots, this file lacks all changes since the first one: use Import VM instead.'
    : ''
  return `${begin} ${formatBytes(file.size)}, ${label}${warning}`
}

function Names({ initial, refused, taken, onClose }: NamesProps) {
  const [rows, setRows] = useState(initial)
  const [poolId, setPoolId] = useState<string | null>(null)
  const problemOf = (row: Row) => {
    if (row.continues) return undefined
    const duplicate = rows.some(other => other !== row && other.name.toLowerCase() === row.name.toLowerCase())
    return duplicate ? 'Two files have this name.' : uploadNameProblem(row.name, taken, 'image')
  }
  const problem = rows.map(problemOf).find(Boolean) ?? null
  const rename = (index: number, name: string) =>
    setRows(current => current.map((row, at) => (at === index ? { ...row, name } : row)))
  const submit = () => {
    startUploads(rows.map(row => ({ ...row, poolId })))
    onClose()
  }
  const refusals = refused.map(({ file, reason }) => (
    <Notice key={fingerprint(file)} tone="bad" title={`${file.name} cannot be uploaded`}>
      {reason}
    </Notice>
  ))
  if (rows.length === 0)
    return (
      <Modal open onClose={onClose} title="Nothing to upload" footer={<Button onClick={onClose}>Close</Button>}>
        <div className="flex flex-col gap-4">{refusals}</div>
      </Modal>
    )
  return (
    <FormDialog
      onClose={onClose}
      title={`Upload ${plural(rows.length, 'image')}`}
      description="An upload continues while you use other pages, as long as this window is open."
      action="Upload"
      reason={problem}
      onSubmit={submit}
    >
      {refusals}
      {rows.map((row, index) => (
        <Field key={fingerprint(row.file)} label="Name" error={problemOf(row)} hint={hintOf(row)}>
          <Input
            value={row.name}
            readOnly={row.continues !== undefined}
            onChange={event => rename(index, event.target.value)}
          />
        </Field>
      ))}
      <PoolField content="images" value={poolId} onChange={setPoolId} />
    </FormDialog>
  )
}
