import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { type InProject, projectIdOf } from '../../../../mgmt/src/core/api/project-id.ts'
import { useProjects } from '../../api/access-queries.ts'
import { api } from '../../api/client.ts'
import { securityQueries } from '../../api/security-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { MultiPicker } from '../../ui/MultiPicker.tsx'
import { Select } from '../../ui/Select.tsx'

const KINDS = {
  vms: {
    plural: 'VMs',
    description:
      'A VM keeps running, and takes its volumes and snapshots along. It leaves the load balancers of the former project. Existing backups stay there.',
  },
  volumes: { plural: 'volumes', description: 'The data stays in its pool.' },
  images: { plural: 'images', description: 'An image takes its copies along, and stays shared with other projects.' },
  networks: {
    plural: 'networks',
    description: 'Its VMs must be in the new project, or in one that it is shared with.',
  },
}

type Item = InProject & { id: string; name: string }

export interface Transfer {
  kind: keyof typeof KINDS
  items: readonly Item[]
  onDone?: () => void
}
type Props = Transfer & { onClose: () => void }

export const TransferVms = (props: Omit<Props, 'kind'>) => <TransferDialog kind="vms" {...props} />
export const TransferVolumes = (props: Omit<Props, 'kind'>) => <TransferDialog kind="volumes" {...props} />

export function TransferDialog({ kind, items, onClose, onDone }: Props) {
  const { plural, description } = KINDS[kind]
  const [projectId, setProjectId] = useState('')
  const [keepGrants, setKeepGrants] = useState(false)
  const [allowLinkedClones, setAllowLinkedClones] = useState(false)
  const [chosenGroupIds, setGroupIds] = useState<string[]>([])
  const groups = (useQuery({ ...securityQueries.allGroups(), enabled: kind === 'vms' }).data ?? [])
    .filter(group => projectIdOf(group) === projectId && !group.config.mandatory)
    .map(({ id, name }) => ({ value: id, label: name }))
  const securityGroupIds = chosenGroupIds.filter(id => groups.some(({ value }) => value === id))
  const body = {
    projectId,
    keepGrants,
    allowLinkedClones,
    allowInsertedImages: false,
    ...(securityGroupIds.length > 0 && { securityGroupIds }),
  }
  const options = useProjects()
    .filter(({ id }) => items.some(item => projectIdOf(item) !== id))
    .map(({ id, name }) => ({ value: id, label: name }))
  const title = `Transfer ${items.length === 1 ? items[0]?.name : `${items.length} ${plural}`}`
  const transfer = ({ id }: Item) => api('POST', `/${kind}/{id}/actions/transfer`, { params: { id }, body })
  const save = useAction({
    title,
    quiet: true,
    // Repeating it after a failure changes nothing for those that were transferred.
    async run() {
      for (const item of items) await transfer(item)
    },
    refresh: kind === 'vms' ? [['vms'], ['volumes']] : [[kind]],
    onSuccess() {
      onDone?.()
      onClose()
    },
  })
  return (
    <FormDialog
      size="sm"
      title={title}
      description={description}
      action="Transfer"
      reason={projectId ? null : 'Choose a project'}
      submit={save}
      requests={() => items.map(transfer)}
      onClose={onClose}
    >
      <Field label="Project">
        <Select options={options} placeholder="Choose a project" value={projectId} onChange={setProjectId} />
      </Field>
      {kind === 'vms' && groups.length > 0 && (
        <MultiPicker
          label="Security groups"
          hint="A VM leaves the groups of its former project, and joins these at the same moment."
          nouns={['a security group', 'security groups']}
          items={groups}
          value={securityGroupIds}
          onChange={setGroupIds}
        />
      )}
      {kind === 'vms' && (
        <Checkbox
          label="Keep grants"
          hint="Those with a grant on the VM itself keep their access, and see the networks and images that it can use."
          checked={keepGrants}
          onChange={setKeepGrants}
        />
      )}
      {(kind === 'vms' || kind === 'volumes') && (
        <Checkbox
          label="Allow linked clones"
          hint="Needed to transfer linked clones and their source one after the other."
          checked={allowLinkedClones}
          onChange={setAllowLinkedClones}
        />
      )}
    </FormDialog>
  )
}
