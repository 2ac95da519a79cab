import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { NvmeSubsystem } from '../../../../../mgmt/api-types.ts'
import { hostNqnOf } from '../../../../../mgmt/src/storage/nvme/nvme.rules.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { useForm } from '../../../forms/useForm.ts'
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

const portalsIn = (text: string) => text.split(/[\s,;]+/).filter(Boolean)

function Settings({ edited, found, onClose }: Props & { found: readonly Config[] }) {
  const form = useForm({
    resource: edited,
    read: byId('/nvme-subsystems/{id}'),
    toDraft: edited => draftOf(edited?.config ?? found[0] ?? { nqn: '', portals: [] }, edited?.name),
    create: draft => api('POST', '/nvme-subsystems', { body: { ...draft, portals: portalsIn(draft.portals) } }),
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/nvme-subsystems/{id}', {
        params: { id: current.id },
        body: { name: draft.name, portals: portalsIn(draft.portals) },
        ifMatch,
      }),
    refresh: [['nvme-subsystems'], ['hosts']],
    onSuccess: onClose,
  })
  const { draft, change } = form
  const { errors } = form
  const input = (field: keyof typeof draft) => <Input {...form.text(field)} />
  const select = (
    <Select
      value={draft.nqn}
      options={found.map(({ nqn }) => ({ value: nqn, label: nqn }))}
      onChange={nqn => change(draftOf(found.find(each => each.nqn === nqn) ?? { nqn, portals: [] }))}
    />
  )
  return (
    <FormDialog
      title={edited ? `Edit ${edited.name}` : TITLE}
      description="All hosts connect to it, including hosts that join the cluster later."
      action={edited ? 'Save' : 'Add'}
      reason={Object.values(draft).some(value => value.trim() === '') ? 'Fill in all fields' : null}
      submit={form}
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
