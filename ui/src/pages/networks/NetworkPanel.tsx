import { useQuery } from '@tanstack/react-query'
import type { Network, NetworkConfig } from '../../../../mgmt/api-types.ts'
import { whyNotChange } from '../../../../mgmt/src/network/change.rules.ts'
import { useProjects } from '../../api/access-queries.ts'
import { useMayEverywhere } from '../../api/can.ts'
import { projectStore } from '../../api/chosen-project.ts'
import type { Tagged } from '../../api/client.ts'
import { byId } from '../../api/current.ts'
import { queries } from '../../api/queries.ts'
import { useIdempotent } from '../../api/useIdempotent.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Notice } from '../../ui/Notice.tsx'
import { RefLinks } from '../UsedBy.tsx'
import { useConnectedVms } from './ConnectedVms.tsx'
import { NetworkForm } from './NetworkForm.tsx'
import { networkApi } from './network-api.ts'
import { type NetworkDraft, networkDraft, networkRequest, privateDraft, vlansOf } from './network-form.ts'

function obstacleTo({ name, config, state }: Network, draft: NetworkDraft): string | undefined {
  const wanted = networkRequest(draft).config
  // A VLAN that could not be read is still a text.
  if (wanted.type === 'bridged' && 'problem' in vlansOf(draft)) return undefined
  return whyNotChange(name, config, wanted as NetworkConfig, state.usedBy)
}

const MAX_LINKS = 10

function InTheWay({ network, title }: { network: Network; title: string }) {
  const refs = useConnectedVms(network).map(({ id, name }) => ({ kind: 'vms', id, name }))
  return (
    <Notice tone="warn" title={title}>
      <RefLinks refs={refs.slice(0, MAX_LINKS)} />
      {refs.length > MAX_LINKS && ` and ${refs.length - MAX_LINKS} more`}
    </Notice>
  )
}

type Props = { existing?: Tagged<Network>; onClose: () => void }

/** Creates or edits a network. */
export function NetworkPanel({ existing, onClose }: Props) {
  const networks = useQuery(queries.allNetworks()).data
  const isKnown = useProjects().length > 0
  // The suggested subnet depends on the existing networks, and on the project.
  return networks && isKnown && <Panel existing={existing} networks={networks} onClose={onClose} />
}

type PanelProps = { existing: Tagged<Network> | undefined; networks: readonly Network[]; onClose: () => void }

function Panel({ existing, networks, onClose }: PanelProps) {
  const isMember = !useMayEverywhere('networks:write')
  const [onlyProject] = useProjects()
  const range = (projectStore.get() ?? onlyProject)?.config.addressRange
  const idempotently = useIdempotent()
  const form = useForm({
    resource: existing,
    read: byId('/networks/{id}'),
    toDraft: network => (isMember && !network ? privateDraft(range, networks) : networkDraft(network, networks)),
    create: (draft): Promise<unknown> => idempotently(networkRequest(draft), networkApi.create),
    save: (draft, { current, ifMatch }) => networkApi.update(current.id, networkRequest(draft), ifMatch),
    done: (_, { name }) => (existing ? `${name} saved` : `Network ${name} created`),
    refresh: [['networks'], ['tasks']],
    onSuccess: onClose,
  })
  const { draft, change } = form
  const obstacle = existing && obstacleTo(existing, draft)
  return (
    <FormDialog
      onClose={onClose}
      title={existing ? `Edit ${existing.name}` : 'Create network'}
      action={existing ? 'Save changes' : 'Create network'}
      submit={form}
      reason={obstacle}
    >
      {existing && obstacle && <InTheWay network={existing} title={obstacle} />}
      <NetworkForm draft={draft} onChange={change} fixedType={existing !== undefined} />
    </FormDialog>
  )
}
