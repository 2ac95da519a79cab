import { useQuery } from '@tanstack/react-query'
import { ArrowUpRight, ChevronRight } from 'lucide-react'
import { Fragment, type MouseEvent, useMemo } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import type { Named } from '../../../actions/action.ts'
import { HOST_ACTIONS } from '../../../actions/host-actions.ts'
import { POOL_ACTIONS } from '../../../actions/pool-actions.ts'
import { useActions } from '../../../actions/useActions.ts'
import { VM, VM_ACTIONS } from '../../../actions/vm-actions.ts'
import { queries } from '../../../api/queries.ts'
import { useComputeHosts } from '../../../api/useComputeHosts.ts'
import { Link, useNavigateTo } from '../../../components/Link.tsx'
import { createStore, useStore } from '../../../stores/create-store.ts'
import { StateDot } from '../../../ui/StateBadge.tsx'
import { cx } from '../../../util/cx.ts'
import { paths } from '../../../util/paths.ts'
import { byName } from '../../../util/sort.ts'
import { stateView } from '../vm-state.ts'
import { type Dragged, putDragged } from './drag.ts'
import { TreeEntry } from './FolderRow.tsx'
import { GROUPINGS, type Grouping, vmsByGroup } from './groups.ts'

type By = Exclude<Grouping, 'folder'>
type Group = Named & { href: string; onMenu?: (event: MouseEvent) => void }

/** The expanded groups, kept while other pages are open. */
const openStore = createStore<ReadonlySet<string>>(new Set())

/** The others are in the list beside the tree. */
const MAX_VMS = 100

/** Chooses what the tree groups by, in place of its heading. */
export function GroupingSelect({ value }: { value: Grouping }) {
  const go = useNavigateTo()
  return (
    <select
      aria-label="Tree"
      value={value}
      onChange={event => go(paths.vmsBy(event.target.value))}
      className="-ml-1 h-6 rounded-xs bg-panel text-xs font-medium text-ink-2"
    >
      {GROUPINGS.map(({ value, label }) => (
        <option key={value} value={value}>
          {label}
        </option>
      ))}
    </select>
  )
}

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

function VmEntries({ vms, allHref }: { vms: readonly Vm[]; allHref: string }) {
  const { openMenu } = useActions()
  const more = vms.length - MAX_VMS
  return (
    <>
      {vms
        .toSorted(byName)
        .slice(0, MAX_VMS)
        .map(vm => (
          <TreeEntry
            key={vm.id}
            label={vm.name}
            href={paths.vm(vm.id)}
            depth={1}
            toggle={<StateDot {...stateView(vm)} />}
            onDragStart={data => putDragged(data, { vms: [vm.id] })}
            onMenu={at => openMenu(VM_ACTIONS, [vm], at)}
          />
        ))}
      {more > 0 && <TreeEntry label={`and ${more} more`} href={allHref} depth={1} />}
    </>
  )
}

/** Hosts, pools or networks with their VMs. A VM that is dropped on a host or pool is migrated or moved there. */
export function InventoryTree({ by, vms, chosen }: { by: By; vms: readonly Vm[] | undefined; chosen: string }) {
  const { perform, inventory } = useActions()
  const groups = useGroups(by).toSorted(byName)
  const volumes = useQuery({ ...queries.volumes(), enabled: by === 'pool' }).data
  const members = useMemo(() => vmsByGroup(by, vms ?? [], volumes ?? []), [by, vms, volumes])
  const opened = useStore(openStore)
  const toggle = (id: string) =>
    openStore.set(open => new Set(open.has(id) ? [...open].filter(each => each !== id) : [...open, id]))
  const canDrop = by !== 'network' && inventory.denied('vms:write') === null
  const drop = (targetId: string) => (dragged: Dragged) => {
    const ids = new Set('vms' in dragged ? dragged.vms : [])
    const moving = (vms ?? []).filter(({ id, state }) => ids.has(id) && state.hostId !== targetId)
    perform(VM_ACTIONS, by === 'host' ? VM.migrate : VM.moveDisks, moving, { targetId })
  }
  return (
    <nav aria-label="Inventory" className="flex min-h-0 w-56 shrink-0 flex-col border-t border-r max-lg:hidden">
      <div className="flex h-8 shrink-0 items-center border-b pr-2 pl-5">
        <GroupingSelect value={by} />
      </div>
      <ul className="flex min-h-0 flex-1 flex-col gap-px overflow-y-auto p-2">
        <TreeEntry label="All virtual machines" href={paths.vmsBy(by)} count={vms?.length} isCurrent={chosen === ''} />
        {groups.map(({ id, name, href, onMenu }) => {
          const own = members.get(id) ?? []
          const isOpen = opened.has(id)
          return (
            <Fragment key={id}>
              <TreeEntry
                label={name}
                href={paths.vmsBy(by, id)}
                count={vms && own.length}
                isCurrent={chosen === id}
                onDrop={canDrop ? drop(id) : undefined}
                onMenu={onMenu}
                toggle={
                  own.length > 0 && (
                    <button
                      type="button"
                      aria-expanded={isOpen}
                      aria-label={`Virtual machines of ${name}`}
                      onClick={() => toggle(id)}
                      className="flex size-6 items-center justify-center rounded-xs text-ink-3 hover:text-ink"
                    >
                      <ChevronRight
                        aria-hidden
                        className={cx('size-3.5 transition-transform', isOpen && 'rotate-90')}
                      />
                    </button>
                  )
                }
                menu={
                  <Link
                    href={href}
                    aria-label={`Open ${name}`}
                    title={`Open ${name}`}
                    className="flex size-6 items-center justify-center rounded-xs text-ink-3 not-group-hover:not-group-focus-within:sr-only hover:text-ink"
                  >
                    <ArrowUpRight aria-hidden className="size-3.5" />
                  </Link>
                }
              />
              {isOpen && <VmEntries vms={own} allHref={paths.vmsBy(by, id)} />}
            </Fragment>
          )
        })}
      </ul>
    </nav>
  )
}
