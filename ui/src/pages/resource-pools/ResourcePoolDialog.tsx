import { useQuery } from '@tanstack/react-query'
import type { ResourcePool } from '../../../../mgmt/api-types.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { api, type Tagged } from '../../api/client.ts'
import { byId } from '../../api/current.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { AmountFields, amountsOf, amountTexts, whyNotAmounts } from '../../forms/amounts.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { poolOptions } from './resource-pools.ts'

const MEMORY = { suffix: 'GiB', scale: 1024 }
const FIELDS = {
  cpuReservation: { label: 'CPU reservation', suffix: 'CPUs', empty: 'None', hint: 'Guaranteed on busy hosts.' },
  cpuLimit: { label: 'CPU limit', suffix: 'CPUs', empty: 'No limit', hint: 'Also on idle hosts.' },
  memoryReservationMiB: { label: 'Memory reservation', ...MEMORY, empty: 'None', hint: 'Kept free for its VMs.' },
  memoryLimitMiB: { label: 'Memory limit', ...MEMORY, empty: 'No limit', hint: 'For all its VMs, running or not.' },
  cpuShares: { label: 'CPU shares', empty: '100', isWhole: true, hint: 'A single VM has 100.' },
}

type Props = { pools: readonly ResourcePool[]; existing?: Tagged<ResourcePool>; onClose: () => void }

const draftOf = (pool: ResourcePool | undefined) => ({
  name: pool?.name ?? '',
  description: pool?.config.description ?? '',
  parentId: '',
  projectIds: pool?.config.projectIds ?? [],
  ...amountTexts(FIELDS, pool?.config),
})

function bodyOf({ name, description, projectIds, ...texts }: ReturnType<typeof draftOf>) {
  const values = amountsOf(FIELDS, texts)
  return {
    ...values,
    name: name.trim(),
    description,
    projectIds,
    cpuShares: values.cpuShares ?? 100,
    cpuReservation: values.cpuReservation ?? 0,
    memoryReservationMiB: values.memoryReservationMiB ?? 0,
  }
}

export function ResourcePoolDialog({ pools, existing, onClose }: Props) {
  const projects = useQuery(accessQueries.projects()).data ?? []
  const form = useForm({
    resource: existing,
    read: byId('/resource-pools/{id}'),
    toDraft: draftOf,
    create: draft => api('POST', '/resource-pools', { body: { ...bodyOf(draft), parentId: draft.parentId || null } }),
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/resource-pools/{id}', { params: { id: current.id }, body: bodyOf(draft), ifMatch }),
    done: ({ name }) => `${name} ${existing ? 'saved' : 'created'}`,
    refresh: [['resource-pools']],
    onSuccess: onClose,
  })
  const { name, projectIds } = form.draft
  return (
    <FormDialog
      title={existing ? `Edit ${existing.name}` : 'Create resource pool'}
      action={existing ? 'Save' : 'Create'}
      reason={name.trim() === '' ? 'Enter a name' : whyNotAmounts(FIELDS, form.draft)}
      submit={form}
      onClose={onClose}
    >
      <Field label="Name" required>
        <Input {...form.text('name')} />
      </Field>
      <Field label="Description">
        <Input {...form.text('description')} />
      </Field>
      {!existing && pools.length > 0 && (
        <Field label="Parent" hint="It cannot be changed later.">
          <Select options={poolOptions(pools, 'None')} {...form.field('parentId')} />
        </Field>
      )}
      <AmountFields fields={FIELDS} value={form.draft} onChange={form.change} />
      <fieldset>
        <legend className="mb-1.5 font-medium">Projects</legend>
        <div className="flex flex-wrap gap-x-5 gap-y-2">
          {projects.map(({ id, name: label }) => (
            <Checkbox
              key={id}
              label={label}
              checked={projectIds.includes(id)}
              onChange={isOn =>
                form.change({ projectIds: isOn ? [...projectIds, id] : projectIds.filter(each => each !== id) })
              }
            />
          ))}
        </div>
        <p className="mt-1.5 text-xs text-ink-2">Their VMs get these CPU settings at their next start.</p>
      </fieldset>
    </FormDialog>
  )
}
