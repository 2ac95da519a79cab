import { useRef, useState } from 'react'
import type { PoolSource } from '../../../../mgmt/api-types.ts'
import { nameProblem } from '../../../../mgmt/src/core/api/name.rules.ts'
import { useSession } from '../../api/can.ts'
import { fieldErrors } from '../../api/errors.ts'
import { useComputeHosts } from '../../api/useComputeHosts.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input, TextArea } from '../../ui/Input.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { Select } from '../../ui/Select.tsx'
import { poolApi } from './pool-api.ts'
import { POOL_FORMS } from './pool-forms.ts'
import { useEncryptionFields } from './useEncryptionFields.tsx'
import { useMixedDisks } from './useMixedDisks.tsx'

/** Errors of the API about the source, by its fields. */
const ofSource = (errors: Readonly<Record<string, string>>) =>
  Object.fromEntries(
    Object.entries(errors).flatMap(([path, text]) => (path.startsWith('source.') ? [[path.slice(7), text]] : [])),
  )

/** Creates a pool: first its type, then only the fields of that type. */
export function CreatePool({ onClose }: { onClose: () => void }) {
  const hosts = useComputeHosts() ?? []
  const [type, setType] = useState<PoolSource['type']>('disk')
  const [host, setHost] = useState('')
  const [source, setSource] = useState<PoolSource | null>(null)
  const [secret, setSecret] = useState<string>()
  const [name, setName] = useState('')
  const [description, setDescription] = useState('')
  const [shown, setShown] = useState(false)
  const key = useRef(crypto.randomUUID())
  const here = useSession()?.hostName
  const hostId = host || (hosts.find(each => each.name === here) ?? hosts[0])?.id
  const nameIssue = nameProblem(name)
  const form = POOL_FORMS.find(each => each.type === type)
  const encryption = useEncryptionFields(source, hostId, shown)
  const mixing = useMixedDisks(
    source?.type === 'ceph' && source.disks && hostId
      ? [{ hostId, disks: source.disks }, ...(source.otherHosts ?? [])]
      : [],
  )
  const create = useAction({
    title: `Create ${name}`,
    run: (chosen: PoolSource) =>
      poolApi.create(
        {
          name,
          description,
          source: chosen,
          ...(hostId !== undefined && { hostId }),
          ...(secret !== undefined && { key: secret }),
          ...encryption.request,
          ...mixing.body,
        },
        key.current,
      ),
    done: `Creating ${name}`,
    refresh: [['pools'], ['hosts'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const refused = fieldErrors(create.error)
  const submit = () => {
    setShown(true)
    if (nameIssue || source === null || !encryption.isComplete) return
    if (create.isError) key.current = crypto.randomUUID()
    create.mutate(source)
  }
  return (
    <FormDialog
      onClose={onClose}
      size="lg"
      title="Create storage pool"
      action="Create pool"
      reason={mixing.reason}
      submit={create}
      onSubmit={submit}
    >
      <RadioCards
        label="Type"
        value={type}
        onChange={chosen => {
          setType(chosen)
          setSource(null)
        }}
        cards={POOL_FORMS.map(({ type: value, label, description }) => ({ value, label, description }))}
      />
      {hosts.length > 1 && type !== 'nfs' && (
        <Field label="Host">
          <Select
            options={hosts.map(each => ({ value: each.id, label: each.name }))}
            value={hostId ?? ''}
            onChange={chosen => {
              setHost(chosen)
              setSource(null)
            }}
          />
        </Field>
      )}
      {form && hostId !== undefined && (
        <form.Fields
          key={`${type} ${hostId}`}
          hostId={hostId}
          onChange={(chosen, key) => {
            setSource(chosen)
            setSecret(key)
          }}
          errors={ofSource(refused)}
        />
      )}
      {shown && source === null && (
        <p role="alert" className="text-sm text-bad">
          {form?.missing}
        </p>
      )}
      {mixing.field}
      {encryption.fields}
      <Field label="Name" error={refused.name ?? (shown ? nameIssue : undefined)} required>
        <Input value={name} onChange={event => setName(event.target.value)} />
      </Field>
      <Field label="Description">
        <TextArea rows={2} value={description} onChange={event => setDescription(event.target.value)} />
      </Field>
    </FormDialog>
  )
}
