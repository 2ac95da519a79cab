import { useQuery } from '@tanstack/react-query'
import { useRef, useState } from 'react'
import type { Network } from '../../../../mgmt/api-types.ts'
import { hasSubnet } from '../../../../mgmt/src/network/type.rules.ts'
import { useProjects } from '../../api/access-queries.ts'
import { useMayEverywhere } from '../../api/can.ts'
import { projectStore } from '../../api/chosen-project.ts'
import type { Tagged } from '../../api/client.ts'
import { byId } from '../../api/current.ts'
import { fieldErrors, toFailure } from '../../api/errors.ts'
import { queries } from '../../api/queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Notice } from '../../ui/Notice.tsx'
import { NetworkForm } from './NetworkForm.tsx'
import { networkApi } from './network-api.ts'
import {
  type NetworkDraft,
  type NetworkIssues,
  networkDraft,
  networkIssues,
  networkRequest,
  privateDraft,
} from './network-form.ts'

/** Form fields by property of the API's request. */
const FIELD_OF: Record<string, keyof NetworkDraft> = {
  name: 'name',
  'config.uplink': 'uplink',
  'config.vlan': 'vlan',
  'config.trunk': 'trunk',
  'config.subnet': 'subnet',
  'config.subnet6': 'subnet6',
  'config.dhcp.rangeStart': 'rangeStart',
  'config.dhcp.rangeEnd': 'rangeEnd',
  'config.dnsServers': 'dnsServers',
  'config.domain': 'domain',
  'config.searchDomains': 'searchDomains',
  'config.bootFile': 'bootFile',
  'config.bootServer': 'bootServer',
  'config.description': 'description',
}

function refusedFields(error: unknown): NetworkIssues {
  if (error && toFailure(error).code === 'name_taken') return { name: 'A network with this name already exists.' }
  const issues: NetworkIssues = {}
  for (const [path, message] of Object.entries(fieldErrors(error))) {
    const field = FIELD_OF[path.replace(/^body\.|\.\d+$/g, '')]
    if (field) issues[field] = message
  }
  return issues
}

type Props = { existing?: Tagged<Network>; onClose: () => void }

/** Creates or edits a network. */
export function NetworkPanel({ existing, onClose }: Props) {
  const networks = useQuery(queries.networks()).data
  const isKnown = useProjects().length > 0
  // The suggested subnet depends on the existing networks, and on the project.
  return networks && isKnown && <Panel existing={existing} networks={networks} onClose={onClose} />
}

type PanelProps = { existing: Tagged<Network> | undefined; networks: readonly Network[]; onClose: () => void }

function Panel({ existing, networks, onClose }: PanelProps) {
  const isMember = !useMayEverywhere('networks:write')
  const [onlyProject] = useProjects()
  const range = (projectStore.get() ?? onlyProject)?.config.addressRange
  const [shown, setShown] = useState(existing !== undefined)
  const key = useRef(crypto.randomUUID())
  const others = networks.filter(network => network.id !== existing?.id)
  const form = useForm({
    resource: existing,
    read: byId('/networks/{id}'),
    toDraft: network => (isMember && !network ? privateDraft(range, networks) : networkDraft(network, networks)),
    create: (draft): Promise<unknown> => networkApi.create(networkRequest(draft), key.current),
    save: (draft, { current, ifMatch }) => networkApi.update(current.id, networkRequest(draft), ifMatch),
    done: (_, { name }) => (existing ? `${name} saved` : `Network ${name} created`),
    refresh: [['networks'], ['tasks']],
    onSuccess: onClose,
  })
  const { draft, change } = form
  const issues = networkIssues(draft, others)
  const refused = refusedFields(form.error)
  const submit = () => {
    setShown(true)
    if (Object.keys(issues).length > 0) return
    if (form.error) key.current = crypto.randomUUID()
    form.mutate()
  }
  const addressesChange =
    existing !== undefined &&
    hasSubnet(existing.config) &&
    existing.state.usedBy > 0 &&
    existing.config.subnet !== draft.subnet.trim()
  return (
    <FormDialog
      onClose={onClose}
      title={existing ? `Edit ${existing.name}` : 'Create network'}
      action={existing ? 'Save changes' : 'Create network'}
      submit={form}
      onSubmit={submit}
    >
      <NetworkForm
        draft={draft}
        onChange={change}
        errors={shown ? { ...issues, ...refused } : refused}
        fixedType={existing !== undefined}
      />
      {addressesChange && (
        <Notice tone="warn" title="Running VMs keep their old addresses">
          They lose their connection until they renew their DHCP lease or are restarted.
        </Notice>
      )}
    </FormDialog>
  )
}
