import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Cluster, ClusterMember, VmRecoveryPreview } from '../../../../mgmt/api-types.ts'
import { runsVms } from '../../../../mgmt/src/model/members/role.rules.ts'
import { api } from '../../api/client.ts'
import { toFailure } from '../../api/errors.ts'
import { vmRecoveryPreview } from '../../api/failover-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Select } from '../../ui/Select.tsx'
import { TypedPhrase } from '../../ui/TypedPhrase.tsx'
import { plural } from '../../util/units.ts'

type Item = VmRecoveryPreview['vms'][number]
type Props = { cluster: Cluster; member: ClusterMember; onClose: () => void }

const AUTOMATIC = 'automatic'

function outcomeOf({ reason, template, mayBeRunning, targetName, changes }: Item): string {
  if (reason !== null) return `Cannot be recovered. ${reason}`
  const status = template ? 'Template.' : mayBeRunning ? 'May still be running.' : 'Off.'
  return [status, `New host: ${targetName}.`, ...changes].join(' ')
}

/** Gives the virtual machines and templates of a failed host to other hosts, with a preview. */
export function RecoverVmsDialog({ cluster, member, onClose }: Props) {
  const { id, name } = member
  const [target, setTarget] = useState(AUTOMATIC)
  const [start, setStart] = useState(false)
  const [choices, setChoices] = useState<Record<string, boolean>>({})
  const [typed, setTyped] = useState('')
  const where = target === AUTOMATIC ? {} : { targetId: target }
  const { data, error, isPlaceholderData } = useQuery(vmRecoveryPreview(id, where, start))
  const isChosen = (vm: Item) => vm.reason === null && (choices[vm.id] ?? !(vm.mayBeRunning || vm.losesDevices))
  const chosen = data?.vms.filter(isChosen) ?? []
  const isRisky = chosen.some(({ mayBeRunning }) => mayBeRunning)
  const recover = useAction({
    title: `Recover the VMs of ${name}`,
    run: () =>
      api('POST', '/cluster/members/{id}/actions/recover-vms', {
        params: { id },
        body: { vmIds: chosen.map(vm => vm.id), start, ...where, ...(isRisky && { confirmName: typed }) },
      }),
    refresh: [['members'], ['tasks'], ['vms']],
    onSuccess: onClose,
    quiet: true,
  })
  const whyNot = () => {
    if (data === undefined || isPlaceholderData) return 'The preview is not available yet'
    if (chosen.length === 0) return 'Select at least one virtual machine'
    return data.problem ?? (isRisky && typed !== name ? `Type ${name} to confirm` : null)
  }
  const hosts = cluster.members.filter(runsVms).filter(({ status }) => status === 'online')
  return (
    <FormDialog
      onClose={onClose}
      title={`Recover the VMs of ${name}`}
      description={`Virtual machines and templates with disks in shared pools are assigned to other hosts. When ${name} returns, it discards its own copies.`}
      action={chosen.length === 0 ? 'Recover' : `Recover ${plural(chosen.length, 'VM')}`}
      danger={isRisky}
      reason={whyNot()}
      submit={recover}
    >
      <Field label="New host">
        <Select
          options={[
            { value: AUTOMATIC, label: 'Automatic' },
            ...hosts.map(host => ({ value: host.id, label: host.name })),
          ]}
          value={target}
          onChange={setTarget}
        />
      </Field>
      {error && (
        <Notice tone="bad" title="The preview failed">
          {toFailure(error).message}
        </Notice>
      )}
      {data === undefined && !error && <p role="status">Checking which virtual machines can be recovered…</p>}
      {data?.problem && <Notice tone="warn">{data.problem}</Notice>}
      {data?.vms.length === 0 && <p role="status">{name} has no virtual machines or templates.</p>}
      {data !== undefined && data.vms.length > 0 && (
        <ul aria-label={`Virtual machines of ${name}`} className="flex flex-col gap-2">
          {data.vms.map(vm => (
            <li key={vm.id}>
              <Checkbox
                label={vm.name}
                hint={outcomeOf(vm)}
                checked={isChosen(vm)}
                disabled={vm.reason !== null}
                onChange={checked => setChoices({ ...choices, [vm.id]: checked })}
              />
            </li>
          ))}
        </ul>
      )}
      {(isRisky || start) && (
        <Checkbox
          label="Start the VMs that were running"
          hint="Without high availability, that is not known, and all selected VMs start."
          checked={start}
          onChange={setStart}
        />
      )}
      {isRisky && (
        <>
          <Notice tone="warn" title={`Make sure that ${name} is powered off`}>
            If it has only lost its network, its unprotected VMs are still running. Starting one of them a second time
            corrupts its disks.
          </Notice>
          <TypedPhrase ref={null} phrase={name} typed={typed} onChange={setTyped} />
        </>
      )}
    </FormDialog>
  )
}
