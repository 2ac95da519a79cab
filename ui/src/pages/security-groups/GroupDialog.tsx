import { useQuery } from '@tanstack/react-query'
import { X } from 'lucide-react'
import { useState } from 'react'
import type { SecurityGroup } from '../../../../mgmt/api-types.ts'
import { projectIdOf } from '../../../../mgmt/src/core/api/project-id.ts'
import { isMember } from '../../../../mgmt/src/network/security/membership.rules.ts'
import { projectOfNew } from '../../api/chosen-project.ts'
import type { Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useNavigateTo } from '../../components/Link.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Combobox } from '../../ui/Combobox.tsx'
import { Field } from '../../ui/Field.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Input } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { paths } from '../../util/paths.ts'
import { TagInput } from '../vms/TagInput.tsx'
import { securityApi } from './security-api.ts'
import { SERVICES } from './security-view.ts'

const MODES = [
  { value: 'enforce', label: 'Enforce', description: 'Blocks what no rule allows.' },
  { value: 'log', label: 'Log only', description: 'Blocks nothing, and logs what it would block.' },
] as const
const OFFERED = SERVICES.filter(({ name }) => ['SSH', 'Remote Desktop', 'HTTP and HTTPS', 'Ping'].includes(name))

const draftOf = (group: SecurityGroup | undefined) => ({
  name: group?.name ?? '',
  description: group?.config.description ?? '',
  mode: group?.config.mode ?? 'enforce',
  vmIds: group?.config.vmIds ?? [],
  tags: group?.config.tags ?? [],
})

const bodyOf = (draft: ReturnType<typeof draftOf>) => ({ ...draft, name: draft.name.trim() })

/** Creates a security group with its first rules, or changes the members and the mode of one. */
export function GroupDialog({ existing, onClose }: { existing?: Tagged<SecurityGroup>; onClose: () => void }) {
  const [allowed, setAllowed] = useState<readonly string[]>([])
  const projectId = existing ? projectIdOf(existing) : projectOfNew()
  const vms = (useQuery(queries.allVms()).data ?? []).filter(vm => projectIdOf(vm) === projectId)
  const go = useNavigateTo()

  const firstRules = [
    ...OFFERED.filter(each => allowed.includes(each.name)).map(({ protocol, ports }) => ({
      direction: 'inbound' as const,
      protocol,
      ports,
    })),
    { direction: 'outbound' as const },
  ]
  const form = useForm({
    resource: existing,
    read: securityApi.read,
    toDraft: draftOf,
    create: draft => securityApi.create({ ...bodyOf(draft), rules: firstRules }),
    save: (draft, { current, ifMatch }) => securityApi.update(current, bodyOf(draft), ifMatch),
    done: group => `${group.name} ${existing ? 'saved' : 'created'}`,
    refresh: [['security-groups']],
    onSuccess: group => (existing ? onClose() : go(paths.securityGroup(group.id))),
  })
  const { name, mode, vmIds, tags } = form.draft
  const members = vms.filter(({ id, config }) => isMember({ vmIds, tags }, { vmId: id, tags: config.tags }))
  const running = members.filter(({ state }) => state.power === 'running').length
  return (
    <FormDialog
      title={existing ? `Edit ${existing.name}` : 'Create security group'}
      action={existing ? 'Save' : 'Create'}
      reason={name.trim() === '' ? 'Enter a name' : null}
      submit={form}
      onClose={onClose}
    >
      <Field label="Name" required>
        <Input {...form.text('name')} />
      </Field>
      <Field label="Description">
        <Input {...form.text('description')} />
      </Field>
      <Field label="VMs with these tags" hint="They join and leave the group with their tags.">
        <TagInput value={tags} onChange={next => form.change({ tags: [...next] })} />
      </Field>
      <Field label="Further VMs">
        <Combobox
          items={vms.filter(({ id }) => !vmIds.includes(id)).map(({ id, name: label }) => ({ value: id, label }))}
          value={null}
          onChange={id => id && form.change({ vmIds: [...vmIds, id] })}
          placeholder="Add a VM"
          clearOnSelect
        />
      </Field>
      <ul className="-mt-2 flex flex-wrap gap-1 empty:hidden">
        {vms
          .filter(({ id }) => vmIds.includes(id))
          .map(vm => (
            <li key={vm.id} className="flex items-center rounded-xs bg-hover pl-1.5 text-xs">
              {vm.name}
              <IconButton
                size="sm"
                label={`Remove ${vm.name}`}
                icon={<X />}
                onClick={() => form.change({ vmIds: vmIds.filter(id => id !== vm.id) })}
              />
            </li>
          ))}
      </ul>
      {!existing && (
        <fieldset>
          <legend className="mb-1.5 font-medium">Allow inbound from anywhere</legend>
          <div className="flex flex-wrap gap-x-5 gap-y-2">
            {OFFERED.map(({ name: service }) => (
              <Checkbox
                key={service}
                label={service}
                checked={allowed.includes(service)}
                onChange={isOn => setAllowed(isOn ? [...allowed, service] : allowed.filter(each => each !== service))}
              />
            ))}
          </div>
          <p className="mt-1.5 text-xs text-ink-2">
            All outbound traffic is allowed. You can change the rules afterwards.
          </p>
        </fieldset>
      )}
      <RadioCards label="Mode" cards={MODES} {...form.field('mode')} />
      {mode === 'enforce' && running > 0 && (
        <Notice tone="warn" title={`This applies to ${running} running ${running === 1 ? 'VM' : 'VMs'} at once`}>
          Connections that no rule allows end. To try the rules first, choose Log only.
        </Notice>
      )}
    </FormDialog>
  )
}
