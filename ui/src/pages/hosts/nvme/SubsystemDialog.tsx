import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { NvmeSubsystem } from '../../../../../mgmt/api-types.ts'
import { hostNqnOf } from '../../../../../mgmt/src/host/nvme/nvme.rules.ts'
import { api } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { useGuardedEdit } from '../../../api/useGuardedEdit.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'

type Config = NvmeSubsystem['config']
type Props = { hostId: string; edited?: NvmeSubsystem; onClose: () => void }

const TITLE = 'Add NVMe subsystem'

/** The last part of an NQN is usually the name that the subsystem has on the storage system. */
const draftOf = ({ nqn, portals }: Config, name = /[a-z\d][a-z\d-]*$/i.exec(nqn)?.[0] ?? '') => ({
  name,
  nqn,
  portals: portals.join(' '),
})

function Discovery({ hostId, onClose, onFound }: Props & { onFound: (found: Config[]) => void }) {
  const hosts = useQuery(queries.hosts()).data?.filter(({ state }) => state.role !== 'witness') ?? []
  const [address, setAddress] = useState('')
  const discover = useAction({
    title: 'Discover subsystems',
    quiet: true,
    run: () => api('POST', '/hosts/{id}/nvme/actions/discover', { params: { id: hostId }, body: { address } }),
    onSuccess: ({ items }) => {
      if (items.length > 0) onFound(items)
    },
  })
  return (
    <FormDialog
      title={TITLE}
      action="Discover"
      reason={address.trim() === '' ? 'Enter the address of the storage system' : null}
      secondary={<Button onClick={() => onFound([])}>Enter manually</Button>}
      submit={discover}
      onClose={onClose}
    >
      <Field
        label="Storage system"
        hint="Host name or IP address, with an optional port (default 8009 or 4420)."
        error={fieldErrors(discover.error).address}
      >
        <Input value={address} onChange={event => setAddress(event.target.value)} />
      </Field>
      <div className="text-sm">
        <p role="status">
          {discover.isSuccess && 'No subsystems are offered to this host. '}Allow these NQNs on the storage system:
        </p>
        <ul className="mt-1 flex flex-col gap-1 text-ink-2">
          {hosts.map(({ id, name }) => (
            <li key={id}>
              {name}: <CopyText text={hostNqnOf(id)} label={`NQN of ${name}`} evident />
            </li>
          ))}
        </ul>
      </div>
    </FormDialog>
  )
}

function Settings({ edited, found, onClose }: Props & { found: readonly Config[] }) {
  const [draft, setDraft] = useState(draftOf(edited?.config ?? found[0] ?? { nqn: '', portals: [] }, edited?.name))
  const portals = draft.portals.split(/[\s,;]+/).filter(Boolean)
  const edit = useGuardedEdit('nvme-subsystems', edited)
  const save = useAction({
    title: 'Save the subsystem',
    quiet: true,
    run: () => {
      const body = { name: draft.name, portals }
      return edited === undefined
        ? api('POST', '/nvme-subsystems', { body: { ...body, nqn: draft.nqn } })
        : edit(body, ifMatch => api('PATCH', '/nvme-subsystems/{id}', { params: { id: edited.id }, body, ifMatch }))
    },
    refresh: [['nvme-subsystems'], ['hosts']],
    onSuccess: onClose,
  })
  const errors = fieldErrors(save.error)
  const input = (field: keyof typeof draft) => (
    <Input value={draft[field]} onChange={event => setDraft({ ...draft, [field]: event.target.value })} />
  )
  const select = (
    <Select
      value={draft.nqn}
      options={found.map(({ nqn }) => ({ value: nqn, label: nqn }))}
      onChange={nqn => setDraft(draftOf(found.find(each => each.nqn === nqn) ?? { nqn, portals }))}
    />
  )
  return (
    <FormDialog
      title={edited ? `Edit ${edited.name}` : TITLE}
      description="All hosts connect to it, including hosts that join the cluster later."
      action={edited ? 'Save' : 'Add'}
      reason={Object.values(draft).some(value => value.trim() === '') ? 'Fill in all fields' : null}
      submit={save}
      onClose={onClose}
    >
      {edited === undefined && (
        <Field label="Subsystem NQN" error={errors.nqn}>
          {found.length > 0 ? select : input('nqn')}
        </Field>
      )}
      <Field label="Name" error={errors.name}>
        {input('name')}
      </Field>
      <Field
        label="Portals"
        hint="IP addresses, separated by spaces, each with an optional port (default 4420)."
        error={Object.entries(errors).find(([path]) => path.startsWith('portals'))?.[1]}
      >
        {input('portals')}
      </Field>
    </FormDialog>
  )
}

/** Adds a subsystem, which is discovered first, or edits one. */
export function SubsystemDialog(props: Props) {
  const [found, setFound] = useState<Config[] | undefined>(props.edited && [])
  return found ? <Settings {...props} found={found} /> : <Discovery {...props} onFound={setFound} />
}
