import { useQuery } from '@tanstack/react-query'
import { ArrowUpRight } from 'lucide-react'
import { type MouseEvent, useMemo } from 'react'
import type { Named } from '../actions/action.ts'
import { HOST_ACTIONS } from '../actions/host-actions.ts'
import { POOL_ACTIONS } from '../actions/pool-actions.ts'
import { useActions } from '../actions/useActions.ts'
import { VM, VM_ACTIONS } from '../actions/vm-actions.ts'
import { queries } from '../api/queries.ts'
import { useComputeHosts } from '../api/useComputeHosts.ts'
import { Link } from '../components/Link.tsx'
import { useSearchParam } from '../components/page.ts'
import type { Dragged } from '../pages/vms/folders/drag.ts'
import { paths } from '../util/paths.ts'
import { byName } from '../util/sort.ts'
import type { Branch } from './branches.ts'
import { type Grouping, vmsByGroup } from './groups.ts'
import { Tree } from './Tree.tsx'
import { useOpenPage, useSortedVms } from './useInventory.ts'

type By = Exclude<Grouping, 'folder'>
type Group = Named & { href: string; onMenu?: (event: MouseEvent) => void }

function useGroups(by: By): Group[] {
  const { openMenu } = useActions()
  const hosts = useComputeHosts() ?? []
  const pools = useQuery(queries.pools()).data ?? []
  const networks = useQuery({ ...queries.networks(), enabled: by === 'network' }).data ?? []
  if (by === 'network') return networks.map(({ id, name }) => ({ id, name, href: paths.network(id) }))
  if (by === 'host')
    return hosts.map(host => ({ ...host, href: paths.host(host.id), onMenu: at => openMenu(HOST_ACTIONS, [host], at) }))
  return pools
    .filter(({ state }) => state.content.includes('volumes'))
    .map(pool => ({ ...pool, href: paths.pool(pool.id), onMenu: at => openMenu(POOL_ACTIONS, [pool], at) }))
}

/** Hosts, pools or networks with their VMs. A VM that is dropped on a host or pool is migrated or moved there. */
export function GroupTree({ by }: { by: By }) {
  const vms = useSortedVms()
  const page = useOpenPage()
  const [chosen] = useSearchParam(by, '')
  const { perform, inventory } = useActions()
  const groups = useGroups(by).toSorted(byName)
  const volumes = useQuery({ ...queries.volumes(), enabled: by === 'pool' }).data
  const members = useMemo(() => vmsByGroup(by, vms ?? [], volumes ?? []), [by, vms, volumes])
  const canDrop = by !== 'network' && inventory.denied('vms:write') === null
  const drop = (targetId: string) => (dragged: Dragged) => {
    const ids = new Set('vms' in dragged ? dragged.vms : [])
    const moving = (vms ?? []).filter(({ id, state }) => ids.has(id) && state.hostId !== targetId)
    perform(VM_ACTIONS, by === 'host' ? VM.migrate : VM.moveDisks, moving, { targetId })
  }
  const branchOf = ({ id, name, href, onMenu }: Group): Branch => {
    const own = members.get(id) ?? []
    const branch = {
      id,
      label: name,
      vms: own,
      count: vms && own.length,
      onMenu,
      onDrop: canDrop ? drop(id) : undefined,
    }
    if (!page.isVmList) return { ...branch, href: page.withTab(href), isCurrent: page.id === id }
    // Beside the list of VMs, an entry narrows that list, and has a second link to its own page.
    const menu = (tabIndex: number) => (
      <Link
        href={href}
        tabIndex={tabIndex}
        aria-label={`Open ${name}`}
        title={`Open ${name}`}
        className="flex size-6 items-center justify-center rounded-xs text-ink-3 hover:text-ink"
      >
        <ArrowUpRight aria-hidden className="size-3.5" />
      </Link>
    )
    return { ...branch, href: paths.vmsBy(by, id), isCurrent: chosen === id, menu }
  }
  const all = { id: '', label: 'All virtual machines', href: paths.vmsBy(by), vms: [], count: vms?.length }
  return <Tree branches={[{ ...all, isCurrent: page.isVmList && chosen === '' }, ...groups.map(branchOf)]} />
}
